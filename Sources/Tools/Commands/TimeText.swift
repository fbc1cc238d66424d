internal import ArgumentParser
internal import BlockInspection
internal import ConfigurationText
internal import Machine

/// Parses the time and duration arguments of all commands.
enum TimeText {
    /// A description of the accepted time formats, for help texts.
    static let explanation = """
        A time is now, -1h or now-1h, a date such as 2026-01-31, a date with a time such as \
        2026-01-31T12:00:00Z, or seconds since 1970.
        """

    /// Reads a time, for the `transform` of an option.
    static func time(_ text: String) throws -> Int64 {
        guard let time = milliseconds(text, now: SystemClock.now()) else {
            throw ValidationError("expected a time such as \(examples)")
        }
        return time
    }

    /// The time that is a duration before now, for the `transform` of `--since`.
    static func ago(_ text: String) throws -> Int64 {
        guard let length = duration(text) else {
            throw ValidationError("expected a duration such as 1h")
        }
        return SystemClock.now() - length
    }

    static let examples = "-1h, 2026-01-31T12:00:00Z or seconds since 1970"

    /// Parses a time and returns milliseconds since the Unix epoch; nil if the text is not a time.
    static func milliseconds(_ text: String, now: Int64) -> Int64? {
        if text == "now" { return now }
        let offset = text.trimmingPrefix("now")
        // A negative number without a unit is a Unix time before 1970, not an offset from now.
        guard offset.hasPrefix("-"), Double(text) == nil else { return UTCTime.milliseconds(text) }
        return duration(String(offset.dropFirst())).map { now - $0 }
    }

    /// Parses a duration in PromQL syntax and returns milliseconds; nil if the text is not such a duration.
    static func duration(_ text: String) -> Int64? {
        ConfigurationDuration.parse(text).map { Int64($0 / .milliseconds(1)) }
    }
}
