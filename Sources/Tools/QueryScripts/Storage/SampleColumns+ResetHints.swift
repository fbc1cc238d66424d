internal import MetricsModel
internal import PromQL

extension HistogramColumns {
    /// Marks each histogram without a reset hint as "not a reset" if it continues the previous histogram's counts.
    ///
    /// Scripts expect the storage to do this. A histogram that does not continue the previous one keeps the hint
    /// `unknown`. This matches Prometheus, which begins a new chunk at such a histogram and reports `unknown` for the
    /// first histogram of a chunk.
    ///
    /// - Parameter breaks: The times in milliseconds of the samples that are not histograms. The first histogram after
    ///   such a sample keeps its hint.
    mutating func fillResetHints(breaks: [Int64]) {
        var breaks = breaks[...]
        for index in values.indices.dropFirst() where values[index].resetHint == .unknown {
            breaks = breaks.drop { $0 < timestamps[index - 1] }
            if let next = breaks.first, next < timestamps[index] { continue }
            if values[index].continues(values[index - 1]) { values[index].resetHint = .notReset }
        }
    }
}

extension Histogram {
    /// Whether this histogram could follow `before` in the same chunk as a later state of the same counter.
    ///
    /// This requires that both have the same bucket bounds, and that no bucket count has decreased.
    fileprivate func continues(_ before: Histogram) -> Bool {
        before.resetHint != .gauge && !before.isStaleMarker && !isStaleMarker
            && hasBounds(of: before) && !isReset(after: before)
    }

    private func hasBounds(of other: Histogram) -> Bool {
        schema == other.schema && zeroThreshold == other.zeroThreshold
            && customBounds == other.customBounds
    }
}
