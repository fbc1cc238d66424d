internal import MetricsModel

/// The text of an error or annotation that a script expects.
enum TextRule: CustomStringConvertible {
    case any
    case equal(String)
    /// A part of the text matches the expression.
    case matches(pattern: String, RegularExpression)

    /// Parses the text that follows a directive such as `expect warn`: `msg: …`, `regex: …` or nothing.
    init(_ text: String) throws(SyntaxFault) {
        if text.isEmpty {
            self = .any
        } else if text.hasPrefix("msg:") {
            self = .equal(ScriptParser.trimmed(text.dropFirst("msg:".count)))
        } else if text.hasPrefix("regex:") {
            try self.init(pattern: ScriptParser.trimmed(text.dropFirst("regex:".count)))
        } else {
            throw SyntaxFault(reason: "expected msg: or regex:, got \"\(text)\"")
        }
    }

    init(pattern: String) throws(SyntaxFault) {
        do throws(RegularExpressionError) {
            // Compile the pattern alone first, so that an unbalanced parenthesis cannot pair with the parentheses that
            // are wrapped around the pattern below.
            _ = try RegularExpression(pattern)
            self = .matches(pattern: pattern, try RegularExpression(".*(?:\(pattern)).*"))
        } catch {
            throw SyntaxFault(reason: "bad regular expression \"\(pattern)\": \(error)")
        }
    }

    func accepts(_ text: String) -> Bool {
        switch self {
        case .any: true
        case .equal(let wanted): text.hasSameBytes(as: wanted)
        case .matches(_, let expression): expression.matches(text)
        }
    }

    var description: String {
        switch self {
        case .any: "any"
        case .equal(let text): text
        case .matches(let pattern, _): "a match of \(pattern)"
        }
    }
}
