internal import Foundation

/// Reads and writes times in the forms that operators use.
package enum UTCTime {
    /// The years 1 to 9999, which are formatted as dates; other times are written as milliseconds.
    private static let shown: ClosedRange<Int64> = -62_135_596_800_000...253_402_300_799_999

    /// A text such as `2026-01-31T12:00:00Z`, with milliseconds unless they are 0.
    package static func text(_ milliseconds: Int64) -> String {
        guard shown.contains(milliseconds) else { return "\(milliseconds) ms" }
        let fraction = (milliseconds % 1000 + 1000) % 1000
        let date = Date(timeIntervalSince1970: Double((milliseconds - fraction) / 1000))
        let text = date.formatted(Date.ISO8601FormatStyle())
        guard fraction > 0 else { return text }
        let digits = "\(fraction)"
        return text.dropLast() + "." + String(repeating: "0", count: 3 - digits.count) + digits
            + "Z"
    }

    /// Parses Unix seconds, a date, or a date with a time, and returns milliseconds since the Unix epoch.
    ///
    /// A time without a zone is in UTC. The result is nil for a day or an hour that does not exist.
    package static func milliseconds(_ text: String) -> Int64? {
        if let seconds = Double(text) {
            guard seconds.magnitude < 9e15 else { return nil }
            return Int64((seconds * 1000).rounded())
        }
        let form =
            /(\d{4})-(\d\d?)-(\d\d?)(?:[Tt ](\d\d?):(\d\d)(?::(\d\d)(\.\d+)?)?([Zz+\-].*)?)?/
        guard text.allSatisfy(\.isASCII), let match = text.wholeMatch(of: form) else { return nil }
        let (_, year, month, day, hour, minute, second, fraction, zone) = match.output
        func padded(_ digits: Substring?) -> String {
            String(("00" + String(digits ?? "")).suffix(2))
        }
        let whole =
            "\(year)-\(padded(month))-\(padded(day))T\(padded(hour)):\(padded(minute)):\(padded(second))Z"
        // Foundation parses 30 February as a day in March, so reject dates that do not format back to the same text.
        let style = Date.ISO8601FormatStyle()
        guard let date = try? Date(whole, strategy: style), date.formatted(style) == whole,
            let ahead = offset(ofZone: String(zone ?? "Z"))
        else { return nil }
        let part = Double("0" + String(fraction ?? "")) ?? 0
        return Int64(((date.timeIntervalSince1970 - ahead + part) * 1000).rounded())
    }

    /// The seconds by which a zone such as `Z`, `+01:00` or `-0530` is ahead of UTC.
    private static func offset(ofZone text: String) -> Double? {
        if text.uppercased() == "Z" { return 0 }
        guard let match = text.wholeMatch(of: /([+\-])([01]\d|2[0-3])(?::?([0-5]\d))?/),
            let hours = Double(String(match.2)), let minutes = Double(String(match.3 ?? "0"))
        else { return nil }
        return (match.1 == "-" ? -60 : 60) * (hours * 60 + minutes)
    }
}
