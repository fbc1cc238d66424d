internal import Logging
internal import MetricsModel

/// Makes the fields of log lines in the text format easier for people to read.
///
/// JSON lines are not rewritten, so that their fields stay as programs expect them.
package enum ReadableLog {
    typealias Field = (key: String, value: Logger.MetadataValue)

    /// The keys that identify the subject of a line, and so come first.
    private static let first = ["tenant", "namespace", "group", "rule", "caller", "peer", "path"]
    /// The keys whose values may be long, and so come last.
    private static let last = ["query", "warning", "error"]
    /// The keys whose values come from users, and so are never rewritten.
    private static let verbatim = Set(first + ["query", "user_agent", "dashboard", "panel", "url"])

    /// - Parameter sorted: The fields, sorted by name.
    static func fields(_ sorted: [Field]) -> [Field] {
        func named(_ names: [String]) -> [Field] {
            names.compactMap { name in sorted.first { $0.key == name } }
        }
        let others = sorted.filter { !first.contains($0.key) && !last.contains($0.key) }
        return (named(first) + others + named(last)).map(readable)
    }

    private static func readable(_ field: Field) -> Field {
        guard case .string(let text) = field.value, !verbatim.contains(field.key) else {
            return field
        }
        if field.key == "day", let day = Int32(text) {
            let time = CalendarDate.text(milliseconds: Int64(day) * 86_400_000)
            return (field.key, .string(String(time.prefix { $0 != "T" })))
        }
        if field.key == "seconds", let duration = duration(seconds: text[...]) {
            return ("duration", .string(duration))
        }
        // Swift describes a `Duration` as a number followed by " seconds".
        if text.hasSuffix(" seconds"), let duration = duration(seconds: text.dropLast(8)) {
            return (field.key, .string(duration))
        }
        return (field.key, .string(plain(error: text)))
    }

    /// Formats seconds as `0.4ms`, `7ms`, `1.07s`, `2m5s` or `3d4h`; nil unless the text is a number in `0..<1e12`.
    static func duration(seconds text: Substring) -> String? {
        guard let seconds = Double(text), seconds >= 0, seconds < 1e12 else { return nil }
        func rounded(_ value: Double, to parts: Double) -> String {
            PrometheusText.number((value * parts).rounded() / parts)
        }
        switch seconds {
        case 0: return "0s"
        case ..<0.001: return rounded(seconds * 1000, to: 1000) + "ms"
        case ..<0.9995: return rounded(seconds * 1000, to: 1) + "ms"
        case ..<59.995: return rounded(seconds, to: 100) + "s"
        default: break
        }
        var (left, result) = (Int(seconds.rounded()), "")
        for (unit, size) in [("d", 86_400), ("h", 3600), ("m", 60), ("s", 1)] where left >= size {
            result += "\(left / size)\(unit)"
            left %= size
        }
        return result
    }

    /// Reduces SwiftNIO's errors for failed system calls to the `errno` description, such as `connection refused`.
    package static func plain(error text: String) -> String {
        guard text.utf8.count <= 4 * LogLine.maxValueSize, text.contains("(errno: ") else {
            return text
        }
        let call =
            #/(?:connection reset \(error set\)|\b\w+\([\w:]*\)): ([A-Z][\w /-]*)\)? \(errno: \d+\)/#
        let attempt = #/SingleConnectionFailure\(target: [^/,]*/([^,]+), error: ([^()]*)\)/#
        return text.replacing(call) { $0.1.prefix(1).lowercased() + $0.1.dropFirst() }
            .replacing(attempt) { "\($0.1): \($0.2)" }
    }
}
