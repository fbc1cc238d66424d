internal import Glibc
internal import JSONCoding
internal import MetricsModel

/// A sentence that keeps its parties and times as separate parts, so that the web UI can show parties as links and
/// times in the UI's time zone.
struct Sentence: ExpressibleByStringInterpolation, StringInterpolationProtocol, JSONConvertible {
    private var parts: [JSON] = []

    init(literalCapacity: Int, interpolationCount: Int) {}

    init(stringLiteral text: String) { appendLiteral(text) }

    init(stringInterpolation: Sentence) { self = stringInterpolation }

    var json: JSON { .array(parts) }

    static func += (left: inout Sentence, right: Sentence) { left.parts += right.parts }

    mutating func appendLiteral(_ text: String) { if !text.isEmpty { parts.append(.string(text)) } }

    mutating func appendInterpolation(_ text: String) { appendLiteral(text) }

    mutating func appendInterpolation(part: Sentence) { parts += part.parts }

    mutating func appendInterpolation(_ party: Party) {
        parts.append(party.kind == .unknown ? .string(party.name) : ["party": party.json])
    }

    mutating func appendInterpolation(code: String) { parts.append(["code": code]) }

    mutating func appendInterpolation(time: Int64) { parts.append(["time": JSON(time: time)]) }
}

/// Formats numbers for display, with three significant digits by default.
package enum TrafficText {
    /// Formats a share as a percentage, without rounding a nearby value to 0 % or 100 %.
    package static func share(_ share: Double) -> String {
        if share > 0.9999, share < 1 - 1e-12 { return "> 99.99 %" }
        if share < 0.0001 { return share > 1e-12 ? "< 0.01 %" : "0 %" }
        return number(100 * share, digits: share > 0.99 ? 4 : 3) + " %"
    }

    package static func duration(_ seconds: Double) -> String {
        seconds < 1 ? number(1000 * seconds) + " ms" : number(seconds) + " s"
    }

    /// Rounds to `digits` significant digits, but keeps all digits before the decimal point.
    package static func number(_ value: Double, digits: Double = 3) -> String {
        FloatText.plain(value.rounded(digits: digits))
    }

    static func count(_ count: Int, _ noun: String) -> String {
        "\(count) \(noun)\(count == 1 ? "" : "s")"
    }
}

extension Double {
    fileprivate func rounded(digits: Double) -> Double {
        guard self > 1e-100, isFinite else { return 0 }
        let scale = pow(10, Swift.max(0, digits - 1 - log10(self).rounded(.down)))
        return (self * scale).rounded() / scale
    }
}

extension JSON {
    /// Converts a time in milliseconds to a number of seconds since the Unix epoch.
    init(time: Int64) {
        self = time.isMultiple(of: 1000) ? .integer(time / 1000) : .number(Double(time) / 1000)
    }

    /// Creates a number with `digits` significant digits; null if `value` is nil or not finite.
    ///
    /// All digits before the decimal point are kept, and a negative value becomes 0.
    init(_ value: Double?, digits: Double = 12) {
        guard let value, value.isFinite else {
            self = .null
            return
        }
        let rounded = value.rounded(digits: digits)
        self = Int64(exactly: rounded).map(JSON.integer) ?? .number(rounded)
    }
}

extension [String] {
    /// Joins the non-empty strings into the note that is shown below a name.
    var joinedAsNote: String { filter { !$0.isEmpty }.joined(separator: " · ") }
}
