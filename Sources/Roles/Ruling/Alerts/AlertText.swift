internal import MetricsModel

/// Formats the times and values of alerts for API responses.
package enum AlertText {
    /// RFC 3339 with milliseconds: `2026-12-18T22:12:24.969Z`.
    ///
    /// - Parameter time: Milliseconds since the Unix epoch; nil is the year 1, which stands for never.
    package static func time(_ time: Int64?) -> String {
        time.map { TimeLayout.text($0, "2006-01-02T15:04:05.000Z") } ?? "0001-01-01T00:00:00Z"
    }

    /// Formats a value in exponent notation with the fewest digits: `3.5e+01`, `NaN`.
    package static func value(_ value: Double) -> String {
        guard value.isFinite else { return FloatText.general(value) }
        // Count the significant digits of `description`, which has the fewest digits that parse back to the same value.
        var digits = value.magnitude.description.prefix { $0 != "e" }.filter { $0 != "." }
        while digits.hasPrefix("0") { digits.removeFirst() }
        while digits.hasSuffix("0") { digits.removeLast() }
        return FloatFormat.formatted("%.\(max(0, digits.count - 1))e", value)
    }
}
