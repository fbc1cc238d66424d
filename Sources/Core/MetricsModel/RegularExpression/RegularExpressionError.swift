/// Why a pattern is not a valid regular expression.
public struct RegularExpressionError: Error, Equatable {
    /// RE2's error codes; raw values are RE2's own.
    public enum Code: Int32, Sendable {
        case internalError = 1
        case badEscape
        case badCharacterClass
        case badCharacterRange
        case missingBracket
        case missingParenthesis
        case unexpectedParenthesis
        case trailingBackslash
        case repeatArgument
        case repeatSize
        case repeatOperator
        case badPerlOperator
        case badUTF8
        case badNamedCapture
        case patternTooLarge
    }

    public let code: Code
    /// The part of the pattern that is invalid.
    public let argument: String
}

extension RegularExpressionError: CustomStringConvertible {
    /// The message that Prometheus gives for this error.
    public var description: String {
        let reason =
            switch code {
            case .internalError: "regexp/syntax: internal error"
            case .badEscape: "invalid escape sequence"
            case .badCharacterClass: "invalid character class"
            case .badCharacterRange: "invalid character class range"
            case .missingBracket: "missing closing ]"
            case .missingParenthesis: "missing closing )"
            case .unexpectedParenthesis: "unexpected )"
            case .trailingBackslash: "trailing backslash at end of expression"
            case .repeatArgument: "missing argument to repetition operator"
            case .repeatSize: "invalid repeat count"
            case .repeatOperator: "invalid nested repetition operator"
            case .badPerlOperator: "invalid or unsupported Perl syntax"
            case .badUTF8: "invalid UTF-8"
            case .badNamedCapture: "invalid named capture"
            case .patternTooLarge: "expression too large"
            }
        return "error parsing regexp: \(reason): `\(argument)`"
    }
}
