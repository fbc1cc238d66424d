internal import MetricsModel

/// Times in log lines.
package enum LogTimestamp {
    /// RFC 3339 with milliseconds in UTC: `2026-01-02T03:04:05.678Z`.
    package static func text(milliseconds: Int64) -> String {
        let fraction = "\((milliseconds % 1000 + 1000) % 1000)"
        return CalendarDate.text(milliseconds: milliseconds).dropLast() + "."
            + String(repeating: "0", count: 3 - fraction.count) + fraction + "Z"
    }
}
