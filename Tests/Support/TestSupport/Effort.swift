import Foundation

/// How much work seeded and exhaustive tests do.
package enum Effort {
    /// Whether `ENGRAM_TEST_THOROUGH` is 1, as in `make nightly`.
    package static let isThorough =
        ProcessInfo.processInfo.environment["ENGRAM_TEST_THOROUGH"] == "1"

    /// Chooses a number of rounds, a size, or a list of seeds.
    package static func quick<Value>(_ usual: Value, thorough: Value) -> Value {
        isThorough ? thorough : usual
    }

    /// The first fifth of the seeds, rounded up, or all of them in a thorough run.
    package static func seeds<Seed>(_ all: some Collection<Seed>) -> [Seed] {
        Array(all.prefix(quick((all.count + 4) / 5, thorough: all.count)))
    }

    /// Evenly spaced cases from the first on, or all of them in a thorough run.
    package static func sample<Case>(_ all: some Sequence<Case>, every step: Int) -> [Case] {
        all.enumerated().filter { isThorough || $0.offset.isMultiple(of: step) }.map(\.element)
    }
}
