internal import MetricsModel
internal import PromQL

/// Finds the filters that can leave an error ratio without a result although its series exist.
///
/// Divisors and the right sides of `and` and `unless` are not searched, because a filter in those places is meant to
/// exclude times from the count.
struct RatioFilterSearch {
    /// Whether the current subexpression returns ratios, rather than amounts from which a ratio is computed.
    private var isShare = true
    /// Whether an enclosing operation sums or counts the series of the current subexpression, so that an empty result
    /// should mean 0.
    private var isSummed = false
    /// Whether an enclosing aggregation removes the labels of the current subexpression before vector matching.
    private var ignoresLabels = false
    /// The ``BinaryOperation/condition`` of each filter that also applies to the divisor of an enclosing division.
    private var commonConditions: Set<ByteString> = []

    private static let shareAggregations: [AggregationOperator] = [
        .average, .minimum, .maximum, .quantile,
    ]
    private static let shareFunctions: [Function] = [
        .avgOverTime, .minOverTime, .maxOverTime, .lastOverTime, .clamp, .clampMin, .clampMax,
        .labelReplace,
    ]

    /// Returns the filters that can leave `expression` without a result, except those for which an `or` provides a
    /// default value.
    func filters(in expression: Expression) -> [Expression] {
        switch expression {
        case .number, .string, .vectorSelector, .matrixSelector: return []
        case .parenthesized(let node): return filters(in: node.expression)
        case .subquery(let node): return filters(in: node.expression)
        case .unary(let node): return amounts().filters(in: node.operand)
        case .aggregation(let node):
            let isSummed = [.sum, .count, .group, .countValues].contains(node.operation)
            var inner =
                Self.shareAggregations.contains(node.operation) ? self : amounts(summed: isSummed)
            inner.ignoresLabels = ignoresLabels || node.dropsAllLabels
            return inner.filters(in: node.expression)
        case .call(let node):
            guard !node.isAbsence else { return [expression] }
            let isSummed = [.sumOverTime, .countOverTime, .presentOverTime].contains(node.function)
            let inner =
                Self.shareFunctions.contains(node.function) ? self : amounts(summed: isSummed)
            return node.arguments.flatMap(inner.filters(in:))
        case .binary(let node): return dropsTimes(node) ? [expression] : filters(inOperandsOf: node)
        }
    }

    private func dropsTimes(_ node: BinaryOperation) -> Bool {
        if node.isExclusion, node.left.selectors.isEmpty, node.left.description != "vector(0)" {
            // A query such as `vector(1) and on() x` returns the constant in bad times. In good times it has no result,
            // so those times would not be counted.
            return true
        }
        if node.isExclusion || node.isJoinWithFilter {
            let selectsSeries = node.matching.map { !$0.isOn || !$0.labels.isEmpty } ?? true
            return isSummed && selectsSeries && !commonConditions.contains(node.condition)
        }
        guard node.isFilter else { return false }
        // The comparisons listed here keep every valid ratio, and are meant to drop only NaN or infinite results. Even
        // so, `>= 0` and `> -1` are reported inside a sum or count, and `<= 1` is reported if it compares amounts
        // instead of ratios. None of the three is reported if the divisor has the same filter.
        switch node.condition {
        case ">= 0", "> -1": return isSummed && !commonConditions.contains(node.condition)
        case "<= 1": return !isShare && !commonConditions.contains(node.condition)
        case "< +Inf", ByteString("== \(node.filtered)"): return false
        default: return true
        }
    }

    private func filters(inOperandsOf node: BinaryOperation) -> [Expression] {
        var operands = amounts()
        if node.matching != nil { operands.ignoresLabels = false }
        switch node.operation {
        case .or:
            let (left, right) = (filters(in: node.left), filters(in: node.right))
            return (right.isEmpty ? uncovered(left, of: node.left, by: node.right) : left)
                + (left.isEmpty ? uncovered(right, of: node.right, by: node.left) : right)
        case .divide:
            operands.commonConditions.formUnion(Self.conditions(of: node.right))
            return operands.filters(in: node.left)
        case .subtract where node.left.description == "1": return filters(in: node.right)
        case _ where node.isExclusion || node.isFilter: return filters(in: node.filtered)
        case _ where node.isJoinWithFilter: return operands.filters(in: node.left)
        default: return [node.left, node.right].flatMap(operands.filters(in:))
        }
    }

    private func amounts(summed: Bool = false) -> RatioFilterSearch {
        var inner = self
        (inner.isShare, inner.isSummed) = (false, isSummed || summed)
        return inner
    }

    /// Returns the filters on one side of an `or` for which the other side provides no default.
    ///
    /// A default is a constant with matching labels, a product with 0, or the series that the filter reads. For
    /// `absent`, any expression on the other side counts as a default, because `absent` only adds results during an
    /// outage.
    private func uncovered(
        _ filters: [Expression],
        of side: Expression,
        by other: Expression
    ) -> [Expression] {
        guard !filters.isEmpty else { return [] }
        let labelsMayFit = ignoresLabels || other.mayHaveLabels || !side.mayHaveLabels
        let isConstant = other.contains {
            switch $0 {
            case .call(let node): node.function == .vector
            case .binary(let node) where node.operation == .multiply:
                [node.left, node.right].contains { $0.description == "0" }
            default: false
            }
        }
        guard !isConstant || !labelsMayFit else { return [] }
        let series = Set(other.selectors.map { Set($0) })
        return filters.filter { filter in
            guard case .binary(let node) = filter else { return false }
            let read = node.filtered.selectors
            return !labelsMayFit || read.isEmpty || !read.allSatisfy { series.contains(Set($0)) }
        }
    }

    /// Returns the conditions of the filters that apply to the whole divisor.
    ///
    /// The result is empty if the divisor adds up several kinds of events.
    private static func conditions(of divisor: Expression) -> [ByteString] {
        switch divisor {
        case .parenthesized(let node): conditions(of: node.expression)
        case .subquery(let node): conditions(of: node.expression)
        case .aggregation(let node): conditions(of: node.expression)
        case .call(let node): node.arguments.flatMap(conditions(of:))
        case .binary(let node) where node.isExclusion || node.isFilter || node.isJoinWithFilter:
            [node.condition] + conditions(of: node.filtered)
        default: []
        }
    }
}
