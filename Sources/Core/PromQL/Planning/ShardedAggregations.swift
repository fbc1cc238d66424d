internal import MetricsModel

/// Finds the aggregations that can be computed separately for each shard of series and then merged.
///
/// An aggregation qualifies if each element of its operand comes from one series of a single selector. In addition,
/// only sharded aggregations may use that selector.
package struct ShardedAggregations: Sendable {
    /// The only selector that a sharded aggregation reads.
    struct Operand {
        let index: Int
        /// Whether the elements may lose their metric names before they are aggregated, in which case elements of
        /// different metrics could get equal labels.
        var isRenamed = false
    }

    private(set) var operands: [SourceRange: Operand] = [:]

    package init(_ plan: QueryPlan) {
        var uses = [Int](repeating: 0, count: plan.selectors.count)
        for index in Array(plan.selectorIndex.values) + plan.infoIndex.values { uses[index] += 1 }
        _ = plan.expression.contains { expression in
            guard case .aggregation(let node) = expression, node.operation.isFolded,
                let operand = Self.operand(node.expression, plan)
            else { return false }
            let isNamed = plan.selectors[operand.index].matchers.contains {
                $0.name == Labels.metricName && $0.operation == .equal
            }
            guard isNamed || !operand.isRenamed else { return false }
            operands[node.sourceRange] = operand
            uses[operand.index] -= 1
            return false
        }
        operands = operands.filter { uses[$0.value.index] == 0 }
    }

    /// The indexes in the plan of the selectors that the sharded aggregations read.
    package var selectors: Set<Int> { Set(operands.values.map(\.index)) }

    private static func operand(_ expression: Expression, _ plan: QueryPlan) -> Operand? {
        // Sharding needs the series in the order of their fingerprints. A step-invariant operand is computed once into
        // a list of elements that does not keep this order. Its aggregation therefore cannot be sharded.
        guard !expression.isStepInvariant else { return nil }
        let inputs: [Expression]
        switch expression {
        case .vectorSelector, .matrixSelector:
            return plan.selectorIndex[expression.sourceRange].map { Operand(index: $0) }
        case .parenthesized(let node): return operand(node.expression, plan)
        case .unary(let node): inputs = [node.operand]
        case .binary(let node): inputs = [node.left, node.right]
        case .call(let call):
            switch call.function.definition.implementation {
            case .floats, .histograms, .dates, .range, .elements: inputs = call.arguments
            case .parameter, .scalar, .vector: return nil
            }
        case .number, .string, .subquery, .aggregation: return nil
        }
        let series = inputs.filter { $0.valueType != .scalar || !$0.selectors.isEmpty }
        guard series.count == 1, let found = operand(series[0], plan) else { return nil }
        return Operand(index: found.index, isRenamed: true)
    }
}

extension AggregationOperator {
    /// Whether the aggregation adds each element to its group as soon as the element is computed.
    fileprivate var isFolded: Bool {
        [.sum, .average, .minimum, .maximum, .count, .group, .standardVariance, .standardDeviation]
            .contains(self)
    }
}
