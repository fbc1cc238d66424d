internal import MetricsModel
internal import PromQL

extension QueryIndicator {
    /// The reasons why the results of the queries may differ from the numbers of real events.
    var warnings: [ByteString] {
        var texts: [ByteString] = []
        if queries.contains(where: {
            $0.calls(Self.counterFunctions) && $0.selectors.contains { TrafficMetric($0) == nil }
        }) {
            texts.append(
                "The queries are not plain sums of counters, so PromQL computes them. It extrapolates, it misses the first value of a new series, and an empty result counts as no events."
            )
        }
        if total != nil, queries.contains(where: \.dropsUnmatchedSeries) {
            texts.append(
                "A query combines two vectors. If one of them lacks a series and has no default, the events of the other do not count."
            )
        }
        if queries.contains(where: \.subtractsMissingSeries) {
            texts.append(
                "A query subtracts a count. If the series of that count are missing, as after a failed scrape, nothing is subtracted."
            )
        }
        if queries.contains(where: \.addsMissingSeries) {
            texts.append(
                "A query adds two vectors. If one of them lacks a series, as after a failed scrape, that term counts as 0."
            )
        }
        if readsSeparateSeries {
            texts.append(
                "The queries compare different series, and do not wait for late ones. If one of them is late or dropped, the share of bad events is wrong."
            )
        }
        if queries.contains(where: \.hasSparseSubquery) {
            texts.append(
                "A subquery has a longer step than its range, so it misses some intervals."
            )
        }
        let replacesShare = part.contains { expression in
            guard total == nil, case .binary(let node) = expression else { return false }
            if node.operation == .divide {
                return node.left.hasNonzeroDefault || node.right.calls([.clampMin])
            }
            return node.operation == .or && node.left.dropsUnmatchedSeries
                && node.right.calls([.vector])
        }
        if replacesShare, part.calls(Self.counterFunctions) {
            texts.append(
                "A default or clamp_min may replace the true ratio, and so hide failures. Use total with bad or good instead."
            )
        }
        if total == nil {
            texts.append(
                "A ratio does not tell the number of events, so each five minutes with a result count as one event."
            )
        } else if queries.contains(where: \.hasNonzeroDefault) {
            texts.append("A query has a default value, which counts as events whenever it applies.")
        }
        return texts
    }
}
