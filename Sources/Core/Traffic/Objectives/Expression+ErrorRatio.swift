internal import MetricsModel
internal import PromQL

/// Intervals without a result do not count, so the share of bad events needs a result in good and bad times alike.
extension Expression {
    /// Makes a ratio that would be empty while all is well give 0, so that good times count too.
    ///
    /// - Throws: ``TrafficError`` if it is not clear what an empty result means.
    func asErrorRatio() throws -> Expression {
        let ratio = try Parser.parse(try completed().description, features: .all)
        guard let filter = RatioFilterSearch().filters(in: ratio).first else { return ratio }
        throw TrafficError(
            "the times in which \(filter.description.prefix(300)) has no result would not count; "
                + "compare with \"bool\", add a default such as \"or vector(0)\" to the aggregated result, "
                + "or exclude times with \"and on()\""
        )
    }

    private func completed() throws -> Expression {
        if let outage = try bare.duringOutage() {
            // The default has the labels of the result, so that good and bad times share a budget.
            return try Parser.parse("((\(bare)) or 0 * (\(outage)))", features: .all)
        }
        switch self {
        case .parenthesized(var node):
            node.expression = try node.expression.completed()
            return .parenthesized(node)
        case .binary(let filter) where filter.dropsZeros:
            return try filter.left.completed()
        case .binary(var filter) where filter.isExclusion:
            filter.left = try filter.left.completed()
            return .binary(filter)
        default: return self
        }
    }

    /// An expression with the labels that this one has while all of its series are absent.
    ///
    /// - Returns: nil unless this expression has a result only while series are absent.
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
        case .or:
            guard let right = try node.right.duringOutage() else { return nil }
            node.right = right
            return .binary(node)
        case .divide: return .binary(node)
        case .multiply where node.right.valueType == .scalar: return .binary(node)
        default: return node.filters(by: ["== 1", "> 0", ">= 1", "!= 0"]) ? left : nil
        }
    }

    private static func one(labelled labels: Labels) throws -> Expression {
        let text = labels.pairs.reduce("vector(1)") { inner, label in
            let value = label.value.utf8.flatMap { $0 == UInt8(ascii: "$") ? [$0, $0] : [$0] }
            let quoted = [label.name, String(decoding: value, as: UTF8.self)].map {
                QuotedText.quote($0)
            }
            return "label_replace(\(inner), \(quoted[0]), \(quoted[1]), \"\", \"\")"
        }
        return try Parser.parse(text, features: .all)
    }
}
