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
}
