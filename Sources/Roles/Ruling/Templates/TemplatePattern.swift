internal import MetricsModel
internal import PromQL

/// The regular expression of `match` or `reReplaceAll`.
///
/// A search cannot be interrupted, so its worst case is charged to the budget before it begins.
struct TemplatePattern {
    /// The longest expression, and the longest replacement, in bytes.
    static let maximumSize = 8192
    /// The maximum number of capture groups.
    ///
    /// The memory of a search is quadratic in their number.
    static let maximumGroupCount = 256
    /// The upper limit for the product of two sizes in bytes: that of the text and that of the replacement.
    ///
    /// The product bounds the number of bytes that one match can expand to, because each group reference in the
    /// replacement can copy the whole text.
    private static let maximumProduct = 16 << 20

    /// The budget cost of compiling, in bytes: per byte of the expression, and per compiled instruction.
    private static let costOfByte = 64
    private static let costOfInstruction = 16

    private let expression: RegularExpression
    private let call: TemplateCall

    /// - Parameter prefix: The start of the error message for an invalid expression.
    init(_ pattern: String, of call: TemplateCall, prefix: String = "") throws(TemplateFault) {
        guard pattern.utf8.count <= Self.maximumSize else {
            throw call.fault("the expression is longer than \(Self.maximumSize) bytes")
        }
        try call.budget.spend(bytes: pattern.utf8.count * Self.costOfByte)
        do throws(RegularExpressionError) {
            _ = try RegularExpression(pattern)
            // As in Go's regular expressions, the dot must not match a line break.
            expression = try RegularExpression("(?-s:\(pattern))")
        } catch {
            // If the pattern is too large, use up the remaining budget, because finding this out has already taken as
            // much time as the budget allows for a whole template.
            if error.code == .patternTooLarge {
                try call.budget.spend(bytes: TemplateBudget.maximumBytes - call.budget.bytes)
            }
            throw call.fault(prefix + error.description)
        }
        self.call = call
        try call.budget.spend(bytes: expression.instructionCount * Self.costOfInstruction)
        guard expression.groupCount <= Self.maximumGroupCount else {
            throw call.fault("the expression has more than \(Self.maximumGroupCount) groups")
        }
    }

    func isFound(in text: String) throws(TemplateFault) -> Bool {
        try call.budget.spend(bytes: costOfSearch(in: text.utf8.count))
        return expression.isFound(in: text)
    }

    func replacingMatches(
        in text: String,
        with replacement: String
    ) throws(TemplateFault) -> String {
        let size = replacement.utf8.count
        guard size <= Self.maximumSize, size * text.utf8.count <= Self.maximumProduct else {
            throw call.fault("the text is too long")
        }
        do {
            return try expression.replacingMatches(in: text, with: replacement) { rest, made in
                try TemplateBudget.checkText(size: made)
                try call.budget.spend(bytes: size + costOfSearch(in: rest))
            }
        } catch {
            throw error as? TemplateFault ?? .stopped(error)
        }
    }

    /// The worst-case budget cost of a search, in bytes.
    ///
    /// In the worst case, every instruction of the compiled expression runs for every byte of the text, and copies the
    /// bounds of all capture groups. Running four instructions costs one byte of budget.
    private func costOfSearch(in size: Int) -> Int {
        (size + 1) * expression.instructionCount * (1 + expression.groupCount / 4) / 4
    }
}
