internal import MetricsModel
internal import PromQL

/// Compares the current source samples of one hour with those that existed when the hour was recorded.
struct SourceHour: Sendable {
    let end: Int64
    /// The recorded number of source samples (``Recording/hoursName``); 0 if the hour is not recorded.
    let mark: Double
    /// The highest hash and a checksum of the series that were counted when the hour was first recorded.
    ///
    /// If the hour was recorded again with different series, the checksum has a value that matches no set of series.
    let recordedSeries: SeriesSummary?
    private(set) var sampleCount = 0.0
    /// The summary of the series that currently have samples in this hour.
    private(set) var series = SeriesSummary()
    private(set) var hasRecordedSeries = false
    /// Whether the recording may be the only copy of some events, so that its counts must not be reduced.
    var isProtected = false
    /// Whether readers have to be told that the recording and the sources disagree.
    var needsWarning = false
    /// Whether a retention cutoff is so near this hour that series may seem to begin here only because their earlier
    /// samples have expired.
    var isAtCutoff = false

    var span: ClosedRange<Int64> { end - Slots.hour...end }

    var hasGrown: Bool { sampleCount > mark }

    /// Whether this hour is protected and may contain imported samples, which the protection keeps out of the recorded
    /// counts.
    var mayHideImport: Bool { isProtected && (hasGrown || !isAtCutoff) }

    /// The value to write as the hour's new ``mark``.
    ///
    /// Unless the hour is protected, the value is higher than the old mark. A higher mark makes readers ignore the
    /// warnings that were recorded with earlier counts of the hour.
    var nextMark: Double { isProtected ? mark : max(sampleCount, mark.nextUp) }

    /// Whether samples that were counted are certainly gone.
    var hasLostSamples: Bool {
        sampleCount < mark.rounded(.down) || recordedSeries != nil && !hasRecordedSeries
    }

    /// Returns the state of each whole hour of a span.
    static func all(
        in span: ClosedRange<Int64>,
        _ reader: RecordingReader
    ) async throws -> [SourceHour] {
        let marks = try await reader.samples(of: Recording.hoursName, in: span)
        let known = try await reader.samples(of: Recording.seriesName, in: span)
        var hours = Slots(span, length: Slots.hour).edges.dropFirst().map {
            SourceHour(
                end: $0,
                mark: max(0, marks[$0] ?? 0),
                recordedSeries: known[$0].map(SeriesSummary.init(value:))
            )
        }
        let lookback = reader.recording.lookback
        let edges = SummaryUse.Edges(
            firstEnd: hours[0].end - lookback,
            lastEnd: span.upperBound,
            count: hours.count + Int(lookback / Slots.hour),
            windowLength: Slots.hour
        )
        let (storage, range, use) = (
            reader.storage, TimeRange(after: span.lowerBound - lookback...span.upperBound),
            edges.map { SummaryUse(edges: [$0], needs: []) }
        )
        for matchers in reader.recording.sources {
            let memory = storage.memory.part()
            defer { withExtendedLifetime(memory) {} }
            let source = try await storage.series(matchers, in: range, use: use, memory: memory)
            hours = try await storage.compute { [hours] in
                try adding(source, in: range, to: hours, lookback: lookback, check: $0)
            }
        }
        return hours
    }

    private static func adding(
        _ source: any SeriesSource,
        in range: TimeRange,
        to hours: [SourceHour],
        lookback: Int64,
        check: () throws -> Void
    ) throws -> [SourceHour] {
        var (hours, columns, omitted, hash) = (hours, SampleColumns(), [OmittedSamples](), 0.0)
        let seed = TenantSeed(.anonymous)
        let earlierHours = Int(lookback / Slots.hour)
        var counts = [Int](repeating: 0, count: earlierHours + hours.count)
        func add(_ count: Int, at time: Int64) {
            if range.contains(time) { counts[Int((time - range.start) / Slots.hour)] += count }
        }
        for series in 0..<source.count {
            try check()
            source.withKey(at: series) {
                hash = Double(Fingerprint(seed: seed, key: UnsafeRawBufferPointer($0)).token)
            }
            try source.read(
                series,
                summarizing: .nothing,
                in: nil,
                into: &columns,
                omitted: &omitted
            )
            for time in columns.timestamps { add(1, at: time) }
            for time in columns.histograms.timestamps { add(1, at: time) }
            for run in omitted { add(run.count, at: run.after + 1) }
            // Each hour gets the sum of its own samples and those of its lookback.
            var sum = counts[..<earlierHours].reduce(0, +)
            for index in hours.indices {
                sum += counts[index + earlierHours]
                if sum > 0 { hours[index].add(sum, of: hash) }
                sum -= counts[index]
            }
            for index in counts.indices { counts[index] = 0 }
        }
        return hours
    }

    private mutating func add(_ count: Int, of hash: Double) {
        sampleCount += Double(count)
        series.add(hash)
        if hash == recordedSeries?.highest { hasRecordedSeries = true }
    }
}
