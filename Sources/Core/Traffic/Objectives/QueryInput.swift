internal import MetricsModel
internal import PromQL

/// The stored samples that one selector of an indicator's query reads.
struct QueryInput: Sendable, Hashable {
    let sources: [[LabelMatcher]]
    /// Whether the selector names a ``TrafficMetric``, which is computed for each query instead of being stored.
    ///
    /// The code that computes such a metric adds its own warnings.
    let isCounted: Bool
    /// How many milliseconds before the evaluation time the selector's range ends.
    private(set) var offset: Int64 = 0
    /// How many milliseconds before the evaluation time the selector's range begins.
    private(set) var reach: Int64 = 0
    /// Whether the selector is on the right of `and` or `unless`, where it only filters the results of the left side.
    private(set) var isFilter = false

    private static let maximumReach = 32 * Slots.day

    /// - Throws: ``TrafficError`` if the query uses `@` or a negative offset, or looks back more than 32 days.
    static func all(of query: Expression) throws -> [QueryInput] {
        // Plan the query first, because that resolves its duration expressions.
        let steps = QueryParameters(start: 0, end: Recording.interval, step: Recording.interval)
        return try all(in: try QueryPlan(expression: query, parameters: steps).expression)
    }

    /// Returns a query that has a result for each interval in which `source`, one of the ``sources``, has samples.
    func presence(of source: [LabelMatcher]) throws -> Expression {
        let shift = offset == 0 ? "" : " offset \(offset)ms"
        return try Parser.parse(
            "count(last_over_time(\(source.selectorText)[5m]\(shift)))",
            features: .standard
        )
    }

    var matcherCount: Int { sources.map(\.count).min() ?? 0 }

    /// Whether this input certainly reads every series that another input reads.
    func includes(_ other: QueryInput) -> Bool {
        other.sources.allSatisfy { own in sources.contains { $0.allSatisfy(own.contains) } }
    }

    private static func all(in expression: Expression) throws -> [QueryInput] {
        switch expression {
        case .number, .string: []
        case .vectorSelector(let node):
            [try input(node, range: QueryParameters.standardLookbackDelta)]
        case .matrixSelector(let node): [try input(node.selector, range: node.range)]
        case .subquery(let node):
            try all(in: node.expression).map { try $0.shifted(node.shift, range: node.range) }
        case .call(let node): try node.arguments.flatMap(all(in:))
        case .aggregation(let node):
            try [node.expression, node.parameter].compactMap(\.self).flatMap(all(in:))
        case .unary(let node): try all(in: node.operand)
        case .parenthesized(let node): try all(in: node.expression)
        case .binary(let node): try all(inOperandsOf: node)
        }
    }

    private static func all(inOperandsOf node: BinaryOperation) throws -> [QueryInput] {
        let left = try all(in: node.left)
        var right = try all(in: node.right)
        if !left.isEmpty, [.and, .unless].contains(node.operation) {
            for index in right.indices { right[index].isFilter = true }
        }
        return left + right
    }

    private static func input(_ selector: VectorSelector, range: Int64) throws -> QueryInput {
        let counted = try TrafficMetric(selector.matchers)?.selection().sources()
        let input = QueryInput(sources: counted ?? [selector.matchers], isCounted: counted != nil)
        return try input.shifted(selector.shift, range: range)
    }

    private func shifted(_ shift: TimeShift, range: Int64) throws -> QueryInput {
        guard shift.at == nil, shift.offset >= 0 else {
            throw TrafficError("a query must not use @ or a negative offset")
        }
        guard range <= Self.maximumReach - reach - shift.offset else {
            throw TrafficError(
                "a query may look back \(Self.maximumReach / Slots.day) days at most"
            )
        }
        var input = self
        (input.offset, input.reach) = (offset + shift.offset, reach + shift.offset + range)
        return input
    }
}
