internal import MetricsModel
internal import PromQL

/// Parses the template language of alerts: Go's `text/template` with the functions of Prometheus.
struct TemplateParser {
    static let keywords: Set = [
        "if", "else", "end", "range", "with", "define", "template", "block", "break", "continue",
        "nil", "true", "false",
    ]

    /// The variables that every template has.
    static let variables = ["$", "$labels", "$externalLabels", "$externalURL", "$value"]

    /// The maximum number of actions and parentheses that can be open at one position.
    static let maximumNesting = 100

    /// The named templates from `define` and `block`.
    private(set) var named: [ByteString: [TemplateNode]] = [:]
    private let tokens: [(token: TemplateToken, line: Int)]
    var position = 0
    var variables = TemplateScope(Self.variables)
    private var loops = 0
    var nesting = 0

    init(_ text: String) {
        tokens = TemplateLexer.tokens(of: text)
    }

    mutating func parse() throws(TemplateError) -> [TemplateNode] {
        let (nodes, end) = try parseNodes(isTop: true)
        guard end == .end else { throw fault("unexpected {{\(end.word)}}") }
        return nodes
    }

    // MARK: Nodes

    /// What ended a list of nodes.
    private enum Ending: Equatable {
        case end
        case endAction
        case elseAction

        var word: String { self == .elseAction ? "else" : "end" }
    }

    private mutating func parseNodes(
        isTop: Bool = false
    ) throws(TemplateError) -> ([TemplateNode], Ending) {
        nesting += 1
        defer { nesting -= 1 }
        guard nesting <= Self.maximumNesting else { throw fault("too many nested actions") }
        var nodes: [TemplateNode] = []
        while true {
            switch next() {
            case .text(let text): nodes.append(.text(text))
            case .end: return (nodes, .end)
            case .invalid(let reason): throw fault(reason)
            default:
                skipSpace()
                if take(.word("end")) {
                    try requireClosing(in: "end")
                    return (nodes, .endAction)
                }
                if take(.word("else")) { return (nodes, .elseAction) }
                if let node = try parseAction(isTop: isTop) { nodes.append(node) }
            }
        }
    }

    /// Parses the rest of an action, including its body up to `end` if it has one.
    private mutating func parseAction(isTop: Bool) throws(TemplateError) -> TemplateNode? {
        guard case .word(let word) = peek, Self.keywords.contains(word) else {
            return .output(try parsePipeline("command"))
        }
        switch word {
        case "if": return .condition(try parseBranch(word))
        case "with": return .with(try parseBranch(word))
        case "range": return .range(try parseBranch(word))
        case "template": return try parseTemplateCall()
        case "block": return try parseBlock()
        case "define":
            guard isTop else { throw fault("unexpected {{define}}") }
            try parseDefinition()
            return nil
        case "break", "continue":
            position += 1
            try requireClosing(in: "{{\(word)}}")
            guard loops > 0 else { throw fault("{{\(word)}} outside {{range}}") }
            return word == "break" ? .leaveLoop : .nextElement
        default: return .output(try parsePipeline("command"))
        }
    }

    private mutating func parseBranch(_ word: String) throws(TemplateError) -> TemplateBranch {
        position += 1
        let outer = variables.count
        defer { variables.keep(outer) }
        let pipeline = try parsePipeline(word)
        if word == "range" { loops += 1 }
        let (body, ending) = try parseNodes()
        if word == "range" { loops -= 1 }
        guard ending != .end else { throw fault("unexpected EOF") }
        var branch = TemplateBranch(pipeline: pipeline, body: body, alternative: [])
        guard ending == .elseAction else { return branch }
        skipSpace()
        if word != "range", take(.word(word), advancing: false) {
            // `else if` needs no `end` of its own.
            nesting += 1
            defer { nesting -= 1 }
            guard nesting <= Self.maximumNesting else { throw fault("too many nested actions") }
            let inner = try parseBranch(word)
            branch.alternative = [word == "if" ? .condition(inner) : .with(inner)]
            return branch
        }
        try requireClosing(in: "else")
        let (alternative, last) = try parseNodes()
        guard last == .endAction else {
            throw fault(last == .end ? "unexpected EOF" : "expected end; found {{else}}")
        }
        branch.alternative = alternative
        return branch
    }

    private mutating func parseTemplateCall() throws(TemplateError) -> TemplateNode {
        position += 1
        let name = try parseName(in: "template clause")
        skipSpace()
        if take(.close) { return .template(name, nil) }
        return .template(name, try parsePipeline("template clause"))
    }

    private mutating func parseBlock() throws(TemplateError) -> TemplateNode {
        position += 1
        let name = try parseName(in: "block clause")
        let pipeline = try parsePipeline("block clause")
        try parseBody(of: name)
        return .template(name, pipeline)
    }

    private mutating func parseDefinition() throws(TemplateError) {
        position += 1
        let name = try parseName(in: "define clause")
        try requireClosing(in: "define clause")
        try parseBody(of: name)
    }

    /// Parses the body of a named template, in which only the variable `$` is predefined.
    private mutating func parseBody(of name: String) throws(TemplateError) {
        let (outer, outerLoops) = (variables, loops)
        (variables, loops) = (TemplateScope(["$"]), 0)
        defer { (variables, loops) = (outer, outerLoops) }
        let (nodes, ending) = try parseNodes()
        guard ending == .endAction else {
            throw fault(ending == .end ? "unexpected EOF" : "unexpected {{else}}")
        }
        named[bytesOf: name] = nodes
    }

    private mutating func parseName(in context: String) throws(TemplateError) -> String {
        skipSpace()
        let token = next()
        guard case .string(let name) = token else { throw unexpected(token, in: context) }
        return name
    }

    // MARK: Tokens

    /// The next token; at the end of the input, it keeps returning the last token.
    var peek: TemplateToken { tokens[min(position, tokens.count - 1)].token }

    mutating func next() -> TemplateToken {
        defer { position += 1 }
        return peek
    }

    mutating func take(_ token: TemplateToken, advancing: Bool = true) -> Bool {
        guard peek == token else { return false }
        if advancing { position += 1 }
        return true
    }

    mutating func skipSpace() {
        while peek == .space { position += 1 }
    }

    private mutating func requireClosing(in context: String) throws(TemplateError) {
        skipSpace()
        let token = next()
        guard token == .close else { throw unexpected(token, in: context) }
    }

    func fault(_ reason: String) -> TemplateError {
        let last = tokens[min(max(position - 1, 0), tokens.count - 1)]
        return TemplateError(line: last.line, reason: Template.shortened(reason))
    }

    func unexpected(_ token: TemplateToken, in context: String) -> TemplateError {
        if case .invalid(let reason) = token { return fault(reason) }
        return fault("unexpected \(token.shown) in \(context)")
    }
}
