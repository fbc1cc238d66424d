internal import MetricsModel
internal import RemoteWrite

/// Native histograms of a request.
extension WritePreparation {
    /// Whether a row has both float samples and histograms although the request's protocol forbids that.
    func hasForbiddenMix(_ row: Int, of scratch: WriteScratch) -> Bool {
        scratch.series.forbidsMixedSeries && scratch.series.rows[row].histogramCount > 0
            && !scratch.series.sampleRange(ofRow: row).isEmpty
    }

    /// Adds a row's histograms to the columns in time order, and counts the ones that cannot be stored.
    mutating func takeHistograms(ofRow row: Int, in scratch: WriteScratch) {
        let count = Int(scratch.series.rows[row].histogramCount)
        guard count > 0 else { return }
        let first = columns.histograms.timestamps.count
        for index in nextHistogram..<nextHistogram + count {
            let sample = scratch.series.histograms[index]
            switch sample.content {
            case .success(let histogram):
                guard !isSuperseded(sample.timestamp) else {
                    supersededCount += 1
                    dropped.histograms += 1
                    continue
                }
                guard acceptedTimestamps.contains(sample.timestamp) else {
                    refuse(sample.timestamp, ofRow: row, in: scratch)
                    continue
                }
                columns.histograms.append(
                    timestamp: sample.timestamp,
                    value: histogram,
                    start: sample.startTimestamp
                )
            case .failure(let fault):
                refusals.add(DiscardReason(fault), count: 1) {
                    (fault.description, Self.describe(row, of: scratch))
                }
            }
        }
        columns.histograms.sort(from: first)
    }
}

extension HistogramColumns {
    /// Sorts the histograms from `first` on by time; equal times keep their order.
    fileprivate mutating func sort(from first: Int) {
        let range = first..<timestamps.count
        guard zip(range, range.dropFirst()).contains(where: { timestamps[$0] > timestamps[$1] })
        else { return }
        let order = range.sorted { (timestamps[$0], $0) < (timestamps[$1], $1) }
        let (times, histograms) = (order.map { timestamps[$0] }, order.map { values[$0] })
        timestamps.replaceSubrange(range, with: times)
        values.replaceSubrange(range, with: histograms)
        guard !startTimestamps.isEmpty else { return }
        startTimestamps.replaceSubrange(range, with: order.map { startTimestamps[$0] })
    }
}
