internal import MetricsModel

/// Finds the selectors whose samples the query treats as running totals.
///
/// If such a selector reads a series of deltas, the results are misleading: steady growth appears flat.
struct TotalSelectors {
    private(set) var positions: Set<SourceRange> = []
    /// The selectors whose sample values reach the query's result.
    ///
    /// If such a selector reads deltas, a recording rule would store the deltas as if they were running totals.
    private(set) var passedOn: [SourceRange] = []

    /// A selector whose values are passed on to the expression above.
    private typealias Source = (selector: VectorSelector, position: SourceRange)

    init(_ expression: Expression) { passedOn = sources(of: expression).map(\.position) }

    private mutating func sources(of expression: Expression) -> [Source] {
        switch expression {
        case .number, .string: return []
        case .vectorSelector(let node): return [(node, node.sourceRange)]
        case .matrixSelector(let node): return [(node.selector, node.sourceRange)]
        case .subquery(let node): return sources(of: node.expression)
        case .parenthesized(let node): return sources(of: node.expression)
        case .unary(let node): return sources(of: node.operand)
        case .aggregation(let node):
            if let parameter = node.parameter { _ = sources(of: parameter) }
            let found = sources(of: node.expression)
            return [.count, .countValues, .group].contains(node.operation) ? [] : found
        case .binary(let node):
            let (left, right) = (sources(of: node.left), sources(of: node.right))
            if node.operation == .subtract || node.operation.isComparison {
                let compared = Set(right.map(\.selector.matchers))
                note(left.filter { compared.contains($0.selector.matchers) })
            }
            return [.and, .unless].contains(node.operation) ? left : left + right
        case .call(let node): return sources(of: node)
        }
    }

    private mutating func sources(of call: Call) -> [Source] {
        let found = call.arguments.flatMap { sources(of: $0) }
        switch call.function {
        case .increase, .rate, .irate, .sumOverTime:
            if case .subquery = call.arguments[0].withoutParentheses { note(found) }
        case .delta, .idelta, .deriv, .predictLinear, .resets, .changes: note(found)
        case .firstOverTime, .lastOverTime, .minOverTime, .maxOverTime: return found
        case .absent, .timestamp, .startTimestamp: break
        default: if !call.function.signature.argumentTypes.contains(.matrix) { return found }
        }
        return []
    }

    private mutating func note(_ sources: [Source]) { positions.formUnion(sources.map(\.position)) }
}

extension QueryPlan {
    /// The text shared by the warnings for a query that treats a series of deltas as running totals.
    package static let deltasAsTotals = "the samples are deltas, not running totals"

    /// Whether the query's result contains the raw samples of a series of deltas, rather than an increase computed from
    /// them.
    package func passesOnDeltas(of sources: [any SeriesSource]) -> Bool {
        TotalSelectors(expression).passedOn.contains { position in
            guard let index = selectorIndex[position], !(sources[index] is CountedGroups) else {
                return false
            }
            return sources[index].hasDeltas
        }
    }
}
