internal import MetricsModel
internal import PromQL

/// Finds the filters that can leave an error ratio without a result although its series exist.
///
/// Divisors and the right sides of `and` and `unless` are not searched, because they exclude times on purpose.
struct RatioFilterSearch {
    /// Whether the values at this place are shares, as opposed to amounts from which a share is computed.
    private var isShare = true
    /// Whether the series at this place are added up or counted, so that their absence should mean 0.
    private var isSummed = false
    /// The ``BinaryOperation/condition`` of each filter that the enclosing divisors apply too.
    private var commonConditions: Set<ByteString> = []

    /// The comparisons that keep every valid share; ratios use them to drop NaN.
    private static let shareGuards = [">= 0", "<= 1"]
    private static let shareAggregations: [AggregationOperator] = [
        .average, .minimum, .maximum, .quantile,
    ]
    private static let shareFunctions: [Function] = [
        .avgOverTime, .minOverTime, .maxOverTime, .lastOverTime, .clamp, .clampMin, .clampMax,
        .labelReplace,
    ]

    /// The filters that no default makes up for.
    func filters(in expression: Expression) -> [Expression] {
        switch expression {
        case .number, .string, .vectorSelector, .matrixSelector: return []
        case .parenthesized(let node): return filters(in: node.expression)
        case .subquery(let node): return filters(in: node.expression)
        case .unary(let node): return amounts().filters(in: node.operand)
        case .aggregation(let node):
            let isSummed = [.sum, .count, .group, .countValues].contains(node.operation)
            let inner =
                Self.shareAggregations.contains(node.operation) ? self : amounts(summed: isSummed)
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
        if node.isExclusion {
            let selectsSeries = node.matching.map { !$0.isOn || !$0.labels.isEmpty } ?? true
            return isSummed && selectsSeries && !commonConditions.contains(node.condition)
        }
        if node.filters(by: Self.shareGuards) {
            return !isShare && !commonConditions.contains(node.condition)
        }
        return node.isFilter && !node.filters(by: ["< +Inf"])
    }

    private func filters(inOperandsOf node: BinaryOperation) -> [Expression] {
        switch node.operation {
        case .or:
            let (left, right) = (filters(in: node.left), filters(in: node.right))
            return (right.isEmpty ? Self.filters(left, notCoveredBy: node.right) : left)
                + (left.isEmpty ? Self.filters(right, notCoveredBy: node.left) : right)
        case .divide:
            var dividend = amounts()
            dividend.commonConditions.formUnion(Self.conditions(of: node.right))
            return dividend.filters(in: node.left)
        case .subtract where node.left.description == "1": return filters(in: node.right)
        case _ where node.isExclusion || node.isFilter: return filters(in: node.left)
        default: return [node.left, node.right].flatMap(amounts().filters(in:))
        }
    }

    private func amounts(summed: Bool = false) -> RatioFilterSearch {
        var inner = self
        (inner.isShare, inner.isSummed) = (false, isSummed || summed)
        return inner
    }

    /// The filters for which the other side of an `or` is no default.
    ///
    /// A default is a constant, a multiple of 0, or the series that the filter reads. Any result can stand beside
    /// `absent`, which only adds the times of an outage to it.
    private static func filters(
        _ filters: [Expression],
        notCoveredBy other: Expression
    ) -> [Expression] {
        guard !filters.isEmpty else { return [] }
        let isConstant = other.contains {
            switch $0 {
            case .call(let node): node.function == .vector
            case .binary(let node) where node.operation == .multiply:
                [node.left, node.right].contains { $0.description == "0" }
            default: false
            }
        }
        guard !isConstant else { return [] }
        let series = Set(other.selectors.map { Set($0) })
        return filters.filter { filter in
            guard case .binary(let node) = filter else { return false }
            let filtered = node.left.valueType == .scalar ? node.right : node.left
            return !filtered.selectors.allSatisfy { series.contains(Set($0)) }
        }
    }

    /// The conditions that all events of a divisor meet; none if it adds up several kinds of events.
    private static func conditions(of divisor: Expression) -> [ByteString] {
        switch divisor {
        case .parenthesized(let node): conditions(of: node.expression)
        case .subquery(let node): conditions(of: node.expression)
        case .aggregation(let node): conditions(of: node.expression)
        case .call(let node): node.arguments.flatMap(conditions(of:))
        case .binary(let node) where node.isExclusion || node.isFilter:
            [node.condition] + conditions(of: node.left)
        default: []
        }
    }
}

extension BinaryOperation {
    /// Whether the operation is `and` or `unless`.
    var isExclusion: Bool { operation == .and || operation == .unless }

    /// Whether the operation is a comparison without `bool`.
    fileprivate var isFilter: Bool { operation.isComparison && !returnsBool }

    /// The operator with its right side, such as `> 0`.
    fileprivate var condition: ByteString { ByteString("\(operation.rawValue) \(right)") }

    /// Whether the operation is a comparison without `bool` that has one of these conditions, such as `> 0`.
    func filters(by conditions: [String]) -> Bool {
        isFilter && conditions.contains(condition.string)
    }
}

extension Call {
    /// Whether the function has a result only while series are absent.
    var isAbsence: Bool { function == .absent || function == .absentOverTime }
}
