import ChunkCoding
import ClusterInterface
import HeadStorage
import MetricsModel
import Testing

extension HeadSettings {
    /// Settings with one-second windows and short chunks, so that little data produces many windows and chunks.
    static var small: HeadSettings {
        var settings = HeadSettings()
        settings.windowDuration = 1000
        settings.samplesPerChunk = 8
        settings.chunksPerMerge = 3
        settings.firstChunkSpread = 0
        return settings
    }

    /// The usual settings, but the first chunk of each series has the full length.
    static var aligned: HeadSettings {
        var settings = HeadSettings()
        settings.firstChunkSpread = 0
        return settings
    }
}

/// A head in a class, because test macros cannot call methods of noncopyable types.
final class TestHead {
    var head: Head
    /// Cached results of label searches by label; nil is the search for label names.
    var labelAnswers: [String?: LabelAnswer] = [:]
    /// How many times a cached result could be reused.
    var labelAnswersHeld = 0
    /// The number of series that were removed from earlier heads, which ``restoreCopy()`` has replaced.
    private var removedBefore: UInt64 = 0

    init(settings: HeadSettings) { head = Head(settings: settings) }

    var statistics: HeadStatistics { head.statistics }
    var seriesRemovedTotal: UInt64 { removedBefore + head.statistics.seriesRemovedTotal }
    var oldestSegmentNeeded: UInt64? { head.oldestSegmentNeeded }
    var pendingCuts: [UInt64] { head.pendingCuts.map(\.id) }

    /// Finds or creates a series by its labels.
    func series(_ labels: Labels) throws -> SeriesReference {
        let fingerprint = Fingerprint(seed: TenantSeed(.anonymous), labels: labels)
        if let known = head.reference(of: fingerprint) { return known }
        return try create(fingerprint, labels.key)
    }

    func create(_ fingerprint: Fingerprint, _ key: [UInt8]) throws -> SeriesReference {
        try key.withUnsafeBufferPointer { try head.createSeries(fingerprint, key: $0) }
    }

    func reference(of labels: Labels) -> SeriesReference? {
        head.reference(of: Fingerprint(seed: TenantSeed(.anonymous), labels: labels))
    }

    /// Appends with a long out-of-order window, by default in segment 1.
    func add(
        _ timestamp: Int64,
        _ value: Double,
        to labels: Labels,
        segment: UInt64 = 1
    ) throws -> AppendOutcome {
        try add(timestamp, value, to: labels, lateWindow: 1 << 60, now: 0, segment: segment)
    }

    func add(
        _ timestamp: Int64,
        _ value: Double,
        to labels: Labels,
        lateWindow: Int64,
        now: Int64,
        segment: UInt64 = 1
    ) throws -> AppendOutcome {
        let series = try series(labels)
        return head.append(
            timestamp: timestamp,
            value: value,
            to: series,
            lateWindow: lateWindow,
            now: now,
            segment: segment
        )
    }

    /// Returns the result of `select`, and checks that `search` followed by `pack` gives the same chunks.
    func select(_ matchers: [LabelMatcher], _ range: TimeRange) -> [HeadSeries] {
        let selected = head.select(matchers, range)
        var search = head.search(matchers, range)
        var packed: [Labels: [EncodedChunk]] = [:]
        for page in head.pack(&search, limit: .max).map(PackedSeries.init) {
            #expect(page.fingerprints == page.fingerprints.sorted())
            for index in 0..<page.count {
                packed[page.labels(at: index)] = page.encodedChunks(at: index)
            }
        }
        #expect(packed == Dictionary(uniqueKeysWithValues: selected.map { ($0.labels, $0.chunks) }))
        return selected
    }

    /// Replaces the head by one that is restored from a copy.
    func restoreCopy() throws {
        while head.continueCut(limit: .max) || head.continueFinishing(limit: .max) {}
        var restored = Head(settings: head.settings)
        try head.copyOutline().withUnsafeBytes { try restored.restore($0) }
        var labels = CopiedLabels()
        try head.copyLabels(&labels).bytes.withUnsafeBytes { try restored.restoreLabels($0) }
        for start in stride(from: 0, to: head.seriesNumbers.count, by: 7) {
            let end = min(start + 7, head.seriesNumbers.count)
            let copy = head.copySeries(start..<end, definedIn: 1)
            _ = try copy.withUnsafeBytes { try restored.restoreSeries($0, since: .max) { _, _ in } }
        }
        removedBefore = seriesRemovedTotal
        labelAnswers = [:]
        head = restored
    }

    func series(_ matchers: [LabelMatcher], _ range: TimeRange) -> [Labels] {
        head.series(matchers, range)
    }

    func labelNames(_ matchers: [LabelMatcher], _ range: TimeRange) -> [String] {
        head.labelNames(matchers, range)
    }

    func labelValues(
        _ name: String,
        _ matchers: [LabelMatcher],
        _ range: TimeRange
    ) -> [String] {
        head.labelValues(name, matchers, range)
    }

    /// Searches without matchers for the values of the label `name`, or for label names if `name` is nil.
    ///
    /// Returns nil if the result cannot be reused for other time ranges.
    func lastingAnswer(_ name: String?, _ range: TimeRange) -> LabelAnswer? {
        var search = head.searchLabelNames([], range)
        if let name {
            guard let values = head.searchLabelValues(name, [], range) else { return nil }
            search = values
        }
        while head.continueSearch(&search, limit: 2) {}
        return head.lasting(search, head.strings(of: search).sortedByBytes())
    }

    func holds(_ answer: LabelAnswer, in range: TimeRange) -> Bool {
        head.holds(answer, in: range)
    }

    func beginCut(id: UInt64, before end: Int64) -> Bool { head.beginCut(id: id, before: end) }
    func cutWindows(_ id: UInt64) -> [Int64] { head.cutWindows(id) }
    func cutSeriesCount(_ id: UInt64) -> Int { head.cutSeriesCount(id) }

    func cutSeries(_ id: UInt64, window: Int64, slice: Range<Int>) -> [CutSeries] {
        head.cutSeries(id, window: window, slice: slice)
    }

    /// Appends a sample of any kind.
    func add(
        _ sample: HeadSample,
        to labels: Labels,
        lateWindow: Int64 = 1 << 60,
        now: Int64 = 0,
        segment: UInt64 = 1
    ) throws -> AppendOutcome {
        let series = try series(labels)
        switch sample.value {
        case .float(let bits):
            return head.append(
                timestamp: sample.timestamp,
                value: Double(bitPattern: bits),
                start: sample.start,
                to: series,
                lateWindow: lateWindow,
                now: now,
                segment: segment
            )
        case .histogram(let histogram):
            return head.append(
                timestamp: sample.timestamp,
                histogram: histogram,
                start: sample.start,
                to: series,
                lateWindow: lateWindow,
                now: now,
                segment: segment
            )
        }
    }

    /// The samples of a cut in one window.
    func cutSamples(_ id: UInt64, window: Int64) -> [Labels: [HeadSample]] {
        var found: [Labels: [HeadSample]] = [:]
        head.forEachCutSeries(id, window: window) { labels, _, samples in
            found[labels] = samples.headSamples
        }
        return found
    }

    /// All samples of the series in a result, by labels.
    func everything(
        _ matchers: [LabelMatcher] = [],
        _ range: TimeRange = .all
    ) throws -> [Labels: [HeadSample]] {
        var found: [Labels: [HeadSample]] = [:]
        for series in select(matchers, range) {
            var samples: [HeadSample] = []
            for chunk in series.chunks {
                var columns = SampleColumns()
                try chunk.decode(maximumCount: chunk.count, into: &columns)
                samples += columns.headSamples
            }
            let inRange = samples.filter { range.contains($0.timestamp) }
            // A chunk may overlap a range without having a sample in it.
            guard !inRange.isEmpty else { continue }
            found[series.labels] = inRange.sorted { $0.timestamp < $1.timestamp }
        }
        return found
    }

    /// All floats of the series in a result, by labels.
    func samples(
        _ matchers: [LabelMatcher] = [],
        _ range: TimeRange = .all
    ) throws -> [Labels: [Sample]] {
        var found: [Labels: [Sample]] = [:]
        for series in select(matchers, range) {
            found[series.labels] = try series.chunks.flatMap { try $0.samples() }
                .sorted { $0.timestamp < $1.timestamp }
                .filter { range.contains($0.timestamp) }
        }
        return found
    }
}

extension EncodedChunk {
    func samples() throws -> [Sample] {
        var timestamps: [Int64] = []
        var values: [Double] = []
        try decode(maximumCount: count, appendingTo: &timestamps, &values)
        return zip(timestamps, values).map { Sample(timestamp: $0, value: $1) }
    }
}

extension PackedSeries {
    fileprivate func encodedChunks(at index: Int) -> [EncodedChunk] {
        var chunks: [EncodedChunk] = []
        do {
            var cursor = try self.chunks(at: index)
            while let chunk = try next(&cursor) { chunks.append(encoded(chunk)) }
        } catch {
            Issue.record(error)
        }
        return chunks
    }
}
