import MetricsModel

extension ExpressionParser {
    /// Parses a text that consists of a single selector.
    mutating func parseSelector() throws(ParseError) -> VectorSelector {
        let token = try peek()
        let selector: VectorSelector
        if token.kind == .leftBrace {
            selector = try parseVectorSelector()
        } else {
            guard token.kind.canNameMetric else { throw unexpected(token) }
            try take()
            selector = try parseVectorSelector(named: token)
        }
        try expect(.endOfInput)
        return selector
    }

    /// Parses the matchers of a selector.
    ///
    /// Its name, if there is one, has already been read.
    mutating func parseVectorSelector(
        named name: Token? = nil
    ) throws(ParseError)
        -> VectorSelector
    {
        let start = if let name { name.start } else { try peek().start }
        var matchers: [LabelMatcher] = []
        if try peek().kind == .leftBrace { matchers = try parseMatchers() }
        let name = name.map(text) ?? ""
        if !name.isEmpty { matchers.append(LabelMatcher(name: Self.nameLabel, equals: name)) }
        return VectorSelector(
            name: name,
            matchers: matchers,
            sourceRange: SourceRange(start: start, end: lastEnd)
        )
    }

    private mutating func parseMatchers() throws(ParseError) -> [LabelMatcher] {
        let outer = context
        defer { context = outer }
        try expect(.leftBrace)
        var matchers: [LabelMatcher] = []
        context = .matcherStart
        while try accept(.rightBrace) == nil {
            context = .matcherStart
            matchers.append(try parseMatcher())
            context = .matcherEnd
            if try accept(.comma) == nil {
                try expect(.rightBrace)
                break
            }
            context = .matcherStart
        }
        return matchers
    }

    private mutating func parseMatcher() throws(ParseError) -> LabelMatcher {
        let label = try peek()
        let name: StringLiteral
        switch label.kind {
        case .identifier:
            try take()
            name = StringLiteral(value: text(label), sourceRange: label.sourceRange)
        case .string:
            try take()
            name = stringLiteral(label)
            if try peek().kind.matcherOperation == nil {
                guard name.invalidBytes == nil else {
                    return try constantMatcher(Self.nameLabel, passes: false, at: label)
                }
                return LabelMatcher(name: Self.nameLabel, equals: name.value)
            }
        default: throw unexpected(label)
        }
        context = .matcherOperator
        guard let operation = try peek().kind.matcherOperation else {
            throw unexpected(try peek())
        }
        try take()
        context = .matcherValue
        let value = stringLiteral(try expect(.string))
        // No series has a label whose name or value is invalid UTF-8, so a matcher with invalid UTF-8 has the same
        // result for all series. Matching the decoded text would be wrong: decoding has replaced the invalid bytes by
        // U+FFFD, which a real label may contain.
        if let bytes = value.invalidBytes {
            guard operation == .equal || operation == .notEqual else {
                let quoted = QuotedText.quote(bytes: bytes)
                throw error("error parsing regexp: invalid UTF-8: \(quoted)", at: label.sourceRange)
            }
            return try constantMatcher(name.value, passes: operation == .notEqual, at: label)
        }
        let matcher = try chargedMatcher(name.value, operation, value.value, at: label)
        guard name.invalidBytes != nil else { return matcher }
        return try constantMatcher(name.value, passes: matcher.matches(""), at: label)
    }

    /// A matcher that accepts every value if `passes` is true, and no value otherwise.
    private mutating func constantMatcher(
        _ name: String,
        passes: Bool,
        at label: Token
    ) throws(ParseError) -> LabelMatcher {
        try chargedMatcher(name, passes ? .matches : .notMatches, ".*", at: label)
    }

    /// Makes a matcher, and counts its regular expression towards the limits of the query.
    private mutating func chargedMatcher(
        _ name: String,
        _ operation: LabelMatcher.Operation,
        _ value: String,
        at label: Token
    ) throws(ParseError) -> LabelMatcher {
        let made = try makeMatcher(name, operation, value)
        let matcher = try made.mapError { error($0.description, at: label.sourceRange) }.get()
        programSize += matcher.programSize
        guard programSize <= Parser.maximumProgramSize else {
            throw error(Parser.programsTooLarge, at: label.sourceRange)
        }
        if matcher.memorySize > 0 { try charge(matcher.memorySize) }
        return matcher
    }

    private mutating func makeMatcher(
        _ name: String,
        _ operation: LabelMatcher.Operation,
        _ value: String
    ) throws(ParseError) -> Result<LabelMatcher, RegularExpressionError> {
        func make() -> Result<LabelMatcher, RegularExpressionError> {
            Result { () throws(RegularExpressionError) in
                try LabelMatcher(name: name, operation: operation, value: value)
            }
        }
        guard let control, operation == .matches || operation == .notMatches else { return make() }
        return try controlled { () throws(EvaluationError) in try control.compiling(value, make) }
    }

    static let nameLabel = "__name__"
}

extension Token.Kind {
    /// The label matcher operation that the token stands for.
    fileprivate var matcherOperation: LabelMatcher.Operation? {
        switch self {
        case .assign: .equal
        case .binaryOperator(.notEqual): .notEqual
        case .regexMatch: .matches
        case .regexMismatch: .notMatches
        default: nil
        }
    }
}
