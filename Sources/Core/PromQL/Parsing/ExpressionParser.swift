/// A recursive descent parser for one query, with one token of lookahead.
///
/// The lookahead is read as late as possible, so that errors are found in the order of the text.
struct ExpressionParser {
    let bytes: [UInt8]
    let features: LanguageFeatures
    /// The end of the last token that was read.
    private(set) var lastEnd = 0
    /// The part of the grammar that is being parsed, which is named in the error message for an unexpected token.
    var context = SyntaxContext.query
    /// The vector matching clauses, such as `on (job)`, of operations whose operands are not both vectors.
    ///
    /// These clauses are not stored in the tree. They are kept here so that the type checker can report errors about
    /// them.
    var inapplicableMatchings: [SourceRange: VectorMatching] = [:]
    private var lexer: Lexer
    private var lookahead: Token?
    private var nesting = 0
    /// Bytes of the compiled regular expressions so far.
    var programSize = 0
    /// The limits and options for the query's evaluation, or nil if there are none.
    ///
    /// The parser charges the syntax tree and the query's regular expressions to the memory account of `control`.
    /// `control` can also stop the parser.
    let control: EvaluationControl?
    /// The reason why `control` has stopped the parser.
    ///
    /// If it is set, callers report it in place of the ``ParseError`` that the parser throws.
    private(set) var interruption: EvaluationError?
    private var tokenCount = 0

    /// The memory for the tree is charged in batches of `tokenCount` tokens, at `tokenSize` bytes per token.
    private static let charge = (tokenCount: 256, tokenSize: 128)

    init(
        _ text: String,
        features: LanguageFeatures,
        control: EvaluationControl? = nil
    ) throws(ParseError) {
        self.control = control
        guard text.utf8.count <= Parser.maximumLength else {
            throw ParseError(
                message: "query is longer than \(Parser.maximumLength) bytes",
                line: 1,
                column: 1
            )
        }
        bytes = Array(text.utf8)
        self.features = features
        lexer = Lexer(bytes)
    }

    /// A subtree and its depth, which must not exceed ``Parser/maximumDepth``.
    struct Node {
        var expression: Expression
        var depth: Int
    }

    mutating func parseQuery() throws(ParseError) -> Expression {
        if try peek().kind == .endOfInput {
            throw ParseError("no expression found in input", at: 0, in: bytes)
        }
        let node = try parseExpression(above: 0)
        try expect(.endOfInput)
        return node.expression
    }

    /// Runs a closure that ``control`` may interrupt, and records the closure's error in ``interruption``.
    mutating func controlled<Value>(
        _ step: () throws(EvaluationError) -> Value
    ) throws(ParseError) -> Value {
        do {
            return try step()
        } catch {
            interruption = error
            throw ParseError(error.message, at: lastEnd, in: bytes)
        }
    }

    mutating func charge(_ size: Int) throws(ParseError) {
        guard let memory = control?.memory else { return }
        try controlled { () throws(EvaluationError) in
            do throws(MemoryLimitExceeded) { try memory.charge(size) } catch {
                throw .outOfMemory(error)
            }
        }
    }

    // MARK: Tokens

    mutating func peek() throws(ParseError) -> Token {
        if let lookahead { return lookahead }
        let token = try lexer.next()
        tokenCount += 1
        if tokenCount.isMultiple(of: Self.charge.tokenCount) {
            try charge(Self.charge.tokenCount * Self.charge.tokenSize)
        }
        lookahead = token
        return token
    }

    @discardableResult
    mutating func take() throws(ParseError) -> Token {
        let token = try peek()
        lookahead = nil
        lastEnd = token.end
        return token
    }

    /// Reads the next token if it is of this kind.
    mutating func accept(_ kind: Token.Kind) throws(ParseError) -> Token? {
        guard try peek().kind == kind else { return nil }
        return try take()
    }

    @discardableResult
    mutating func expect(_ kind: Token.Kind) throws(ParseError) -> Token {
        let token = try peek()
        guard token.kind == kind else { throw unexpected(token) }
        return try take()
    }

    func text(_ token: Token) -> String { lexer.text(token) }

    // MARK: Errors

    func error(_ message: String, at range: SourceRange) -> ParseError {
        ParseError(message, at: range.start, in: bytes)
    }

    func unexpected(_ token: Token) -> ParseError {
        error(
            "unexpected \(token.kind.description(text: text(token)))\(context.description)",
            at: token.sourceRange
        )
    }

    // MARK: Depth

    /// Begins a level of recursion.
    ///
    /// Unless it throws, ``leave()`` must follow.
    mutating func enter() throws(ParseError) {
        guard nesting < Parser.maximumNesting else { throw tooDeep(Parser.maximumNesting) }
        nesting += 1
    }

    mutating func leave() {
        nesting -= 1
    }

    /// - Throws: An error at the last token if a tree of this depth is too deep.
    func checkDepth(_ depth: Int) throws(ParseError) {
        guard depth <= Parser.maximumDepth else { throw tooDeep(Parser.maximumDepth) }
    }

    private func tooDeep(_ limit: Int) -> ParseError {
        ParseError("expression is nested deeper than \(limit) levels", at: lastEnd, in: bytes)
    }

    /// Creates a node whose deepest child has the given depth.
    func node(_ expression: Expression, above depth: Int = 0) throws(ParseError) -> Node {
        try checkDepth(depth + 1)
        return Node(expression: expression, depth: depth + 1)
    }
}
