import Foundation
import Glibc
import TestSupport

/// Repeats the condition until it is true.
///
/// - Throws: If it is still false after the given time, or if the condition throws.
package func eventually(
    within seconds: Double,
    _ what: @autoclosure () -> String,
    every pause: Double = 0.02,
    _ condition: () throws -> Bool
) throws {
    let deadline = ContinuousClock.now + .seconds(seconds)
    while try !condition() {
        guard ContinuousClock.now < deadline else {
            throw TestSupportError("no \(what()) within \(seconds) s")
        }
        breathe(pause)
    }
}

/// Lets other threads run for some seconds.
package func breathe(_ seconds: Double) { usleep(UInt32(seconds * 1_000_000)) }
