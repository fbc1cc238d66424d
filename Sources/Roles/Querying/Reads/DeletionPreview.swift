internal import ClusterInterface
internal import MetricsModel
internal import PromQL

/// What a deletion would remove now.
public struct DeletionPreview: Sendable, Equatable {
    public var seriesCount = 0
    public var sampleCount = 0
    /// Timestamps of the first and the last of these samples, in milliseconds; nil if there are none.
    public var firstTime: Int64?
    public var lastTime: Int64?
}

extension DeletionPreview {
    /// Counts the samples of the series that match any of the selectors.
    init(
        of tenant: TenantID,
        matching selectors: [[LabelMatcher]],
        in range: TimeRange,
        through gate: ReadGate
    ) async throws {
        let subject = QuerySubject(.series, TenantSet(tenant), matching: selectors, in: range)
        self = try await gate.run(subject) { read in
            var preview = DeletionPreview()
            var seen: Set<Fingerprint> = []
            // Include samples that retention hides but has not removed yet, because a deletion removes them too.
            for selection in try selectors.flatMap({ try read.storedSelections($0, in: range) }) {
                let series = try await selection.samples(memory: read.memory)
                try read.memory.charge(4 * MemoryLayout<Fingerprint>.stride * series.count)
                let known = seen
                let part = try await read.compute {
                    try series.count(in: range, besides: known, check: read.giveWay)
                }
                seen.formUnion(part.counted)
                preview.add(part.preview)
            }
            return preview
        }.value
    }

    fileprivate mutating func add(_ other: DeletionPreview) {
        seriesCount += other.seriesCount
        sampleCount += other.sampleCount
        firstTime = [firstTime, other.firstTime].compactMap(\.self).min()
        lastTime = [lastTime, other.lastTime].compactMap(\.self).max()
    }
}

extension FetchedSeries {
    /// Counts the samples in the range, skipping the series in `known`, which were already counted.
    fileprivate func count(
        in range: TimeRange,
        besides known: Set<Fingerprint>,
        check: () throws -> Void
    ) throws -> (preview: DeletionPreview, counted: Set<Fingerprint>) {
        var preview = DeletionPreview()
        var counted: Set<Fingerprint> = []
        var samples = SampleColumns()
        for index in 0..<count {
            try check()
            let fingerprint = Fingerprint(seed: TenantSeed(.anonymous), labels: labels(at: index))
            guard !known.contains(fingerprint) else { continue }
            try read(index, into: &samples)
            var part = DeletionPreview()
            for times in [samples.timestamps, samples.histograms.timestamps] {
                let inside = times.drop { $0 < range.start }.prefix { $0 < range.end }
                part.add(
                    DeletionPreview(
                        sampleCount: inside.count,
                        firstTime: inside.first,
                        lastTime: inside.last
                    )
                )
            }
            guard part.sampleCount > 0 else { continue }
            part.seriesCount = 1
            preview.add(part)
            counted.insert(fingerprint)
        }
        return (preview, counted)
    }
}
