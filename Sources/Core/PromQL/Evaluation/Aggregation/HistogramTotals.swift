internal import MetricsModel

/// Wraps another source, and strips its histograms down to their count, sum, schema and reset hint.
///
/// Counter resets are detected first, while the histograms still have their buckets.
struct HistogramTotals: SenderSource {
    let source: any SeriesSource
    /// The time range in which each histogram is compared with the previous one to detect resets.
    let range: TimeRange

    var count: Int { source.count }

    func labels(at index: Int) -> Labels { source.labels(at: index) }

    func senders(of index: Int) -> [Int] { (source as? any SenderSource)?.senders(of: index) ?? [] }

    func place(at index: Int) -> UInt64 { source.place(at: index) }

    func withKey(at index: Int, _ body: (UnsafeBufferPointer<UInt8>) -> Void) {
        source.withKey(at: index, body)
    }

    func withName(at index: Int, _ body: (UnsafeBufferPointer<UInt8>) -> Void) {
        source.withName(at: index, body)
    }

    func keys(_ projection: LabelProjection) -> any SeriesKeys { source.keys(projection) }

    func hasLabels(in names: LabelNameSet) -> Bool { source.hasLabels(in: names) }

    func read(_ index: Int, into columns: inout SampleColumns) throws {
        try source.read(index, into: &columns)
        removeBuckets(of: &columns)
    }

    var hasSummaries: Bool { source.hasSummaries }

    func read(
        _ index: Int,
        summarizing fact: SummaryFact,
        in windows: SampleWindows?,
        into columns: inout SampleColumns,
        omitted: inout [OmittedSamples]
    ) throws {
        try source.read(index, summarizing: fact, in: nil, into: &columns, omitted: &omitted)
        removeBuckets(of: &columns)
    }

    private func removeBuckets(of columns: inout SampleColumns) {
        var previous: Histogram?
        for index in columns.histograms.values.indices {
            let histogram = columns.histograms.values[index]
            guard !histogram.isStaleMarker else { continue }
            let isCompared = range.contains(columns.histograms.timestamps[index])
            columns.histograms.values[index] = Histogram(
                schema: histogram.schema,
                resetHint: isCompared
                    ? histogram.resolvedHint(after: previous) : histogram.resetHint,
                count: histogram.count,
                sum: histogram.sum
            )
            if isCompared { previous = histogram }
        }
    }
}
