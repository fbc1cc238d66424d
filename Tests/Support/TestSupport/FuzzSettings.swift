import Foundation

/// How long random tests run and from which seed: `ENGRAM_FUZZ_SECONDS` and `ENGRAM_FUZZ_SEED`.
package struct FuzzSettings: Sendable {
    package var seed: UInt64
    /// How long to run; nil to run a fixed number of cases.
    package var seconds: Double?

    /// - Parameter seed: The seed to use if the environment does not set one.
    package static func current(seed: UInt64) -> FuzzSettings {
        let environment = ProcessInfo.processInfo.environment
        return FuzzSettings(
            seed: environment["ENGRAM_FUZZ_SEED"].flatMap { UInt64($0) } ?? seed,
            seconds: environment["ENGRAM_FUZZ_SECONDS"].flatMap { Double($0) }
        )
    }

    /// Runs `body` with the number of each case, until the cases or the seconds are used up or it returns false.
    ///
    /// - Parameter cases: The number of cases in a thorough run; other runs have a tenth of that. It is ignored if
    ///   ``seconds`` is set.
    /// - Returns: how many were run.
    @discardableResult
    package func run(
        _ name: String,
        cases: Int,
        _ body: (Int) throws -> Bool
    ) rethrows -> Int {
        let cases = Effort.quick((cases + 9) / 10, thorough: cases)
        let start = ContinuousClock.now
        var reported = start
        var number = 0
        while true {
            if let seconds {
                guard ContinuousClock.now - start < .seconds(seconds) else { break }
            } else if number >= cases {
                break
            }
            guard try body(number) else { return number + 1 }
            number += 1
            if seconds != nil, ContinuousClock.now - reported > .seconds(10) {
                reported = .now
                print("\(name), seed \(seed): \(number) cases")
            }
        }
        if seconds != nil { print("\(name), seed \(seed): \(number) cases, done") }
        return number
    }
}
