internal import PromQL

/// The smallest part of a template: text between actions, or a word of an action.
enum TemplateToken: Equatable {
    case text(String)
    case open
    case close
    case space
    /// A function or keyword.
    case word(String)
    /// A variable, including its dollar sign.
    case variable(String)
    /// A field name, without its dot.
    case field(String)
    case dot
    case string(String)
    case number(String)
    /// A character in single quotes, as its code point.
    case character(Int)
    case declare
    case assign
    case pipe
    case comma
    case leftParenthesis
    case rightParenthesis
    /// A character that has no meaning in the template syntax.
    case other(String)
    /// The lexer found an error, which is reported when the parser reaches this token.
    case invalid(String)
    case end

    /// The token as it is shown in error messages.
    var shown: String {
        switch self {
        case .text(let text), .string(let text): QuotedText.quote(text)
        case .open: "\"{{\""
        case .close: "\"}}\""
        case .space: "\" \""
        case .word(let word): TemplateParser.keywords.contains(word) ? "<\(word)>" : "\"\(word)\""
        case .variable(let name): "\"\(name)\""
        case .field(let name): "\".\(name)\""
        case .dot: "<.>"
        case .number(let text), .other(let text): "\"\(text)\""
        case .character(let code): "\"\(code)\""
        case .declare: "\":=\""
        case .assign: "\"=\""
        case .pipe: "\"|\""
        case .comma: "\",\""
        case .leftParenthesis: "\"(\""
        case .rightParenthesis: "\")\""
        case .invalid(let reason): reason
        case .end: "EOF"
        }
    }
}
