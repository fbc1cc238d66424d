import Glibc
import TestSupport

/// Repeats the condition until it is true.
///
/// - Parameters:
///   - seconds: The timeout. It does not test the speed of the product, so it must be long enough for a busy machine.
///   - pause: Seconds between attempts. By default the pause grows, so that a long wait costs little CPU time.
/// - Throws: If the condition throws, or is still false after the timeout.
package func eventually(
    within seconds: Double,
    _ what: @autoclosure () -> String,
    every pause: Double? = nil,
    _ condition: () throws -> Bool
) throws {
    let start = ContinuousClock.now
    while try !condition() {
        let waited = (ContinuousClock.now - start) / .seconds(1)
        guard waited < seconds else { throw TestSupportError("no \(what()) within \(seconds) s") }
        sleepSeconds(pause ?? min(0.01 + waited / 5, 0.5))
    }
}

/// Lets other threads run for some seconds.
package func sleepSeconds(_ seconds: Double) { usleep(UInt32(seconds * 1_000_000)) }
