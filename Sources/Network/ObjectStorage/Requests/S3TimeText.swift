internal import Foundation

/// Times as S3 and STS write them; numbers are milliseconds since the Unix epoch.
enum S3TimeText {
    /// Formats a time as `20260115T120000Z`.
    static func stamp(_ milliseconds: Int64) -> String {
        let date = Date(timeIntervalSince1970: Double(milliseconds / 1000))
        return Date.ISO8601FormatStyle(dateSeparator: .omitted, timeSeparator: .omitted).format(
            date
        )
    }

    /// Reads `2026-01-15T12:00:00Z`, and drops fractions of a second.
    static func milliseconds(of text: String) -> Int64? {
        let whole = text.trimmed.replacing(/\.[0-9]+/, with: "")
        guard let seconds = try? Date.ISO8601FormatStyle().parse(whole).timeIntervalSince1970,
            abs(seconds) < 1e12
        else { return nil }
        return Int64(seconds) * 1000
    }

    /// Reads `Thu, 15 Jan 2026 12:00:00 GMT`.
    static func milliseconds(ofHeader text: String) -> Int64? {
        let words = text.split(separator: " ")
        let months = "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec".split(separator: " ")
        guard words.count == 6, let index = months.firstIndex(of: words[2]) else { return nil }
        let month = "0\(index + 1)".suffix(2)
        return milliseconds(of: "\(words[3])-\(month)-\(words[1])T\(words[4])Z")
    }
}
