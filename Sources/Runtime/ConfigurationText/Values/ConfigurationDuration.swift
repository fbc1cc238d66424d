internal import ClusterInterface
internal import PromQL

/// Durations as operators write them: `24h`, `1h30m`, `15s`, `100ms`, `1y`, `0`.
package enum ConfigurationDuration {
    /// Reads a duration; nil if the text is malformed or the duration is longer than 292 years.
    ///
    /// It is written as in queries: whole numbers with units, the largest unit first. `0` needs no unit.
    package static func parse(_ text: String) -> Duration? {
        if text == "0" { return .zero }
        return DurationLiteral.milliseconds(text).map { .milliseconds($0) }
    }

    /// Formats a duration in the syntax that ``parse(_:)`` reads.
    ///
    /// Fractions of a millisecond are cut off. The unit `d` is used only if the duration is a whole number of days and
    /// at least two days, so one day is `24h`.
    package static func format(_ duration: Duration) -> String {
        var left = duration.milliseconds
        guard left > 0 else { return "0" }
        if left >= 172_800_000, left.isMultiple(of: 86_400_000) { return "\(left / 86_400_000)d" }
        let units: [(String, Int64)] = [("h", 3_600_000), ("m", 60_000), ("s", 1000), ("ms", 1)]
        var text = ""
        for (name, size) in units where left >= size {
            text += "\(left / size)\(name)"
            left %= size
        }
        return text
    }
}
