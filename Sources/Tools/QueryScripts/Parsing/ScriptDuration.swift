internal import PromQL

/// Durations as scripts write them: `1h30m`.
enum ScriptDuration {
    static let unitLetters = "ywdhms"

    /// Reads a duration as queries have them, or a bare `0`; nil if it is neither.
    static func milliseconds(_ text: Substring) -> Int64? {
        text == "0" ? 0 : DurationLiteral.milliseconds(String(text))
    }
}
