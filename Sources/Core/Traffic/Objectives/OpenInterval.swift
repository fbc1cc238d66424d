internal import MetricsModel
internal import PromQL

/// The elapsed part of an incomplete five-minute interval.
///
/// The last interval is incomplete if a ``QueryIndicator`` counts events up to a time inside that interval.
struct OpenInterval {
    /// The times after the start of the interval, and up to the end of the count.
    let span: ClosedRange<Int64>

    static let warning: ByteString =
        "The last five-minute interval is incomplete, so its events are estimated. They may count twice, or only in part."

    /// Evaluates the queries over ``span`` alone.
    ///
    /// A range shorter than five minutes is valid only for queries that add up events. To test this, the last five
    /// minutes are split at the start of ``span``. The results for the two parts must add up to the result for the
    /// whole, which is not true of a mean or a maximum.
    ///
    /// - Returns: nil if a query fails this test. The results must then be estimated from the last five minutes.
    func results(
        of queries: [Expression],
        from storage: any TrafficStorage,
        _ memory: MemoryAccount
    ) async throws -> [[Labels: Double]]? {
        var results: [[Labels: Double]] = []
        for query in queries {
            func values(over length: Int64, at time: Int64) async throws -> [Labels: Double] {
                let matrix = try await QueryIndicator.evaluate(
                    query.withWindow(length),
                    at: time...time,
                    storage,
                    memory
                ).series
                try memory.charge(64 * matrix.count)
                return Dictionary(matrix.map { ($0.labels, $0.values.first ?? .nan) }) { first, _ in
                    first
                }
            }
            let whole = try await values(over: Recording.interval, at: span.upperBound)
            let elapsed = try await values(over: span.length, at: span.upperBound)
            let earlier = try await values(
                over: Recording.interval - span.length,
                at: span.lowerBound
            )
            let addsUp = whole.allSatisfy { labels, value in
                abs((earlier[labels] ?? 0) + (elapsed[labels] ?? 0) - value) <= 1e-9 * abs(value)
            }
            guard addsUp else { return nil }
            results.append(elapsed)
        }
        return results
    }
}

extension Expression {
    /// Returns the expression with its outermost five-minute ranges replaced by ranges of `length` milliseconds.
    fileprivate func withWindow(_ length: Int64) -> Expression {
        switch self {
        case .matrixSelector(var node) where node.range == Recording.interval:
            node.range = length
            return .matrixSelector(node)
        case .subquery(var node) where node.range == Recording.interval:
            node.range = length
            return .subquery(node)
        default: return mapOperands { $0.withWindow(length) }
        }
    }
}
