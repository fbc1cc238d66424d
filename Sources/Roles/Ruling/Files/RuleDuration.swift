internal import PromQL

/// Durations of rule files, such as `1h30m`; they have no sign.
enum RuleDuration {
    static func milliseconds(_ text: String) throws(RuleDurationError) -> Int64 {
        guard !text.isEmpty else { throw RuleDurationError(reason: "empty duration string") }
        guard text != "0" else { return 0 }
        do throws(DurationTextError) {
            return try DurationText.nanoseconds(text) / 1_000_000
        } catch {
            throw RuleDurationError(reason: error.description)
        }
    }
}

struct RuleDurationError: Error {
    var reason: String
}
