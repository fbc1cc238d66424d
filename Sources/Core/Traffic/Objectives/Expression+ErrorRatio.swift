internal import MetricsModel
internal import PromQL

/// Ensures that an error ratio has a result whether or not there are failures.
///
/// This is necessary because intervals without a result are not counted.
extension Expression {
    /// Rewrites the ratio to return 0 instead of an empty result while nothing fails, so that good times are counted
    /// too.
    ///
    /// - Throws: ``TrafficError`` if it is not clear what an empty result means.
    func asErrorRatio() throws -> Expression {
        let matched = try DefaultLabelling.apply(to: try DivisionGuardRemoval().apply(to: self))
        // Search for filters, which can leave the ratio without a result. The search runs before the `absent` operands
        // of an `or` get their default of 0. Otherwise it would assume that these defaults also cover the other
        // operands of the `or`.
        if let filter = RatioFilterSearch().filters(in: try matched.completed(inUnions: false))
            .first
        {
            throw TrafficError(
                "the times in which \(filter.description.prefix(300)) has no result would not count; "
                    + "compare with \"bool\", add a default with the same labels (\"or 0 * …\"), "
                    + "drop NaN with \">= 0\", or exclude times with \"and on()\""
            )
        }
        return try Parser.parse(try matched.completed(inUnions: true).description, features: .all)
    }

    /// Adds a default of 0 to an expression that has a result only while series are absent, such as `absent(up)`.
    ///
    /// - Parameter inUnions: Whether `absent` also gets the default if it is one of several operands of an `or`.
    private func completed(inUnions: Bool) throws -> Expression {
        if let outage = try bare.duringOutage() {
            return try bare.withZeros(labelledLike: [outage])
        }
        switch self {
        case .parenthesized: return try mapOperands { try $0.completed(inUnions: inUnions) }
        case .binary(let filter) where filter.filters(by: ["> 0", "!= 0"]):
            return try filter.filtered.completed(inUnions: inUnions)
        case .binary(var filter) where filter.isExclusion:
            filter.left = try filter.left.completed(inUnions: inUnions)
            return .binary(filter)
        case .binary(let union) where union.operation == .or && inUnions && mayHaveLabels:
            // Each `absent` gets its own default, because operands with different labels belong to different budgets.
            return try withZeros(
                labelledLike: try alternatives.compactMap { try $0.duringOutage() }
            )
        default: return self
        }
    }

    /// The operands of a chain of `or`.
    private var alternatives: [Expression] {
        guard case .binary(let union) = withoutParentheses, union.operation == .or else {
            return [self]
        }
        return union.left.alternatives + union.right.alternatives
    }

    private func withZeros(labelledLike results: [Expression]) throws -> Expression {
        guard !results.isEmpty else { return self }
        let defaults = results.map { " or 0 * (\($0))" }.joined()
        return try Parser.parse("((\(self))\(defaults))", features: .all)
    }

    /// Returns an expression that simulates an outage, that is, a time in which `absent` finds no series.
    ///
    /// Calls of `absent` are replaced by the constant 1 with the labels that they would return. The returned expression
    /// thus provides the labels for a default value, even while there is no outage.
    ///
    /// - Returns: nil if `self` can also have a result outside an outage.
    private func duringOutage() throws -> Expression? {
        switch self {
        case .parenthesized(var node):
            guard let inner = try node.expression.duringOutage() else { return nil }
            node.expression = inner
            return .parenthesized(node)
        case .aggregation(var node):
            guard let inner = try node.expression.duringOutage() else { return nil }
            node.expression = inner
            return .aggregation(node)
        case .subquery(var node):
            guard let inner = try node.expression.duringOutage() else { return nil }
            node.expression = inner
            return .subquery(node)
        case .call(let node) where node.isAbsence:
            return try Self.one(labelled: node.absenceLabels)
        case .call(var node) where node.function != .scalar:
            guard let inner = try node.arguments.first?.duringOutage() else { return nil }
            node.arguments[0] = inner
            return .call(node)
        case .binary(let node): return try Self.duringOutage(node)
        default: return nil
        }
    }

    private static func duringOutage(_ operation: BinaryOperation) throws -> Expression? {
        var node = operation
        guard let left = try node.left.duringOutage() else { return nil }
        node.left = left
        switch node.operation {
        case .divide: return .binary(node)
        case .multiply where node.right.valueType == .scalar: return .binary(node)
        case .and: return try node.right.duringOutage() == nil ? nil : left
        case .or, .multiply:
            guard let right = try node.right.duringOutage() else { return nil }
            node.right = right
            return .binary(node)
        default: return node.filters(by: ["== 1", "> 0", ">= 1", "!= 0"]) ? left : nil
        }
    }

    private static func one(labelled labels: Labels) throws -> Expression {
        let text = labels.pairs.reduce("vector(1)") { inner, label in
            let value = label.value.utf8.flatMap { $0 == UInt8(ascii: "$") ? [$0, $0] : [$0] }
            let quoted = [label.name, String(decoding: value, as: UTF8.self)].map {
                QuotedText.literal($0)
            }
            return "label_replace(\(inner), \(quoted[0]), \(quoted[1]), \"\", \"\")"
        }
        return try Parser.parse(text, features: .all)
    }
}

extension Call {
    /// Whether the function has a result only while series are absent.
    var isAbsence: Bool { function == .absent || function == .absentOverTime }
}
