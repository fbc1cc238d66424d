package import MetricsModel

/// Parses queries into syntax trees.
public enum Parser {
    /// The maximum depth of a syntax tree; a chain such as `a + b + c` becomes one level deeper with each term.
    ///
    /// This limits the stack that a walk over the tree needs: less than 2 KiB for each level, even without
    /// optimisation.
    public static let maximumDepth = 250

    /// The maximum number of parentheses, calls, signs and operators that can be open at one position.
    ///
    /// This limits the stack that the parser needs: less than 5 KiB for each level, even without optimisation.
    public static let maximumNesting = 100

    /// The maximum length of a query in bytes.
    public static let maximumLength = 1 << 20

    /// The maximum size in bytes of all compiled regular expressions of a query.
    ///
    /// A literal pattern of ``maximumLength`` bytes needs half of this size. Even a short pattern, such as `\pL{200}`,
    /// can need several megabytes.
    package static let maximumProgramSize = 48 << 20

    /// The error message for regular expressions that exceed ``maximumProgramSize``.
    package static let programsTooLarge = "the regular expressions are too large together"

    /// Parses and checks a query.
    ///
    /// - Throws: The first error, in the order in which Prometheus finds errors.
    public static func parse(
        _ text: String,
        features: LanguageFeatures = .standard
    ) throws(ParseError) -> Expression {
        var parser = try ExpressionParser(text, features: features)
        return try checkedQuery(&parser)
    }

    /// Parses and checks the query of a request.
    ///
    /// - Parameter control: Can stop the parser. The syntax tree and the query's regular expressions are charged to its
    ///   memory account.
    /// - Throws: ``ParseError``, or ``EvaluationError`` if `control` has stopped the parser.
    package static func parse(
        _ text: String,
        features: LanguageFeatures,
        control: EvaluationControl
    ) throws -> Expression {
        var parser = try ExpressionParser(text, features: features, control: control)
        do { return try checkedQuery(&parser) } catch { throw parser.interruption ?? error }
    }

    /// Parses a series selector of a `match[]` parameter: a name, matchers, or both.
    ///
    /// Unlike in a query, a selector is accepted even if all its matchers match the empty string. Callers check for
    /// that case themselves.
    public static func parseSelector(_ text: String) throws(ParseError) -> VectorSelector {
        var parser = try ExpressionParser(text, features: .standard)
        return try parser.parseSelector()
    }

    /// Parses the selector of a request; see ``parse(_:features:control:)``.
    package static func parseSelector(
        _ text: String,
        control: EvaluationControl
    ) throws -> VectorSelector {
        var parser = try ExpressionParser(text, features: .standard, control: control)
        do { return try parser.parseSelector() } catch { throw parser.interruption ?? error }
    }

    /// Parses the canonical text of a stored selector, such as that of a deletion request, and returns its matchers.
    ///
    /// Each U+FFFD is escaped before parsing, because earlier releases stored this character unescaped and the lexer
    /// refuses that form. Parsing must succeed: an error would make the tenant's queries and deletions fail, and nobody
    /// can edit a stored selector to correct it.
    package static func storedMatchers(
        _ text: String,
        control: EvaluationControl? = nil
    ) throws -> [LabelMatcher] {
        let text = QuotedText.escapingReplacementCharacter(in: text)
        return try (control.map { try parseSelector(text, control: $0) } ?? parseSelector(text))
            .matchers
    }

    private static func checkedQuery(
        _ parser: inout ExpressionParser
    ) throws(ParseError) -> Expression {
        let expression = try parser.parseQuery()
        let checker = TypeChecker(
            bytes: parser.bytes,
            inapplicableMatchings: parser.inapplicableMatchings
        )
        try checker.check(expression)
        return expression
    }
}
