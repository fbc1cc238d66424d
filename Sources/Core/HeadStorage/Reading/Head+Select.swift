internal import ChunkCoding
public import MetricsModel

/// Reads series in slices.
///
/// The caller continues a search until it is finished. If the label index is rebuilt in between, the search becomes
/// invalid and the caller must restart it.
extension Head {
    /// Begins a search for all series that match.
    public func search(_ matchers: [LabelMatcher], _ range: TimeRange) -> SeriesSearch {
        guard mayHaveSamples(in: range) else { return emptySearch(range) }
        let (candidates, tests) = labelIndex.candidates(for: matchers)
        return SeriesSearch(
            matchers: matchers,
            range: range,
            generation: labelGeneration,
            candidates: candidates,
            tests: tests
        )
    }

    /// A search that finds nothing.
    func emptySearch(_ range: TimeRange) -> SeriesSearch {
        SeriesSearch(
            matchers: [],
            range: range,
            generation: labelGeneration,
            candidates: [],
            tests: []
        )
    }

    /// Whether any series may have samples in a range.
    ///
    /// This check avoids a search for time ranges whose samples were already flushed.
    func mayHaveSamples(in range: TimeRange) -> Bool {
        !range.isEmpty && (!cuts.isEmpty || windows.mayHaveSamples(in: range, settings))
    }

    /// Whether a search can be continued.
    public func isCurrent(_ search: SeriesSearch) -> Bool { search.generation == labelGeneration }

    /// Continues a search, and returns the next matching series that may have samples in the search's range.
    ///
    /// The series are in no particular order. Each comes with its chunks that overlap the range, which are not trimmed
    /// to the range. An open chunk is normally returned as a sample stream, without being encoded again.
    ///
    /// - Parameter limit: How many candidates to look at.
    public func select(_ search: inout SeriesSearch, limit: Int) -> [HeadSeries] {
        let range = search.range
        var found: [HeadSeries] = []
        visit(&search, limit: limit) { serial, number in
            let chunks = chunks(of: number, in: range)
            guard !chunks.isEmpty else { return }
            found.append(HeadSeries(labels: labelIndex.labels(of: serial), chunks: chunks))
        }
        return found
    }

    /// The labels of the next series that match and have samples in the range, in no particular order.
    public func series(_ search: inout SeriesSearch, limit: Int) -> [Labels] {
        let range = search.range
        var found: [Labels] = []
        visit(&search, limit: limit) { serial, number in
            if hasSamples(number, in: range) { found.append(labelIndex.labels(of: serial)) }
        }
        return found
    }

    // MARK: All at once

    /// All series that match and may have samples in a range; see ``select(_:limit:)``.
    public func select(_ matchers: [LabelMatcher], _ range: TimeRange) -> [HeadSeries] {
        var search = search(matchers, range)
        return select(&search, limit: .max)
    }

    /// The labels of all series that match and have samples in a range, sorted.
    public func series(_ matchers: [LabelMatcher], _ range: TimeRange) -> [Labels] {
        var search = search(matchers, range)
        return series(&search, limit: .max).sorted()
    }

    // MARK: Walking

    /// Looks at the search's next `limit` candidates, and calls the body with each one that passes all matchers.
    @inline(__always)
    func visit(
        _ search: inout SeriesSearch,
        limit: Int,
        _ body: (_ serial: UInt32, _ number: UInt32) -> Void
    ) {
        precondition(isCurrent(search), "a search in a label index that is no more")
        let end = search.position + min(limit, search.leftCount)
        let distance = 16
        while search.position < end {
            // Prefetch the labels, because reading them would miss the CPU cache for each candidate if the candidates
            // are far apart in memory.
            if search.position + 2 * distance < search.end {
                labelIndex.prefetchPlace(of: search.candidates[search.position + 2 * distance])
                labelIndex.prefetchLabels(of: search.candidates[search.position + distance])
            }
            let serial = search.candidates[search.position]
            search.position += 1
            guard let number = labelIndex.number(of: serial) else { continue }
            var passes = true
            for index in search.tests.indices
            where passes && !search.tests[index].passes(serial, in: labelIndex) {
                passes = false
            }
            if passes { body(serial, number) }
        }
    }

    /// Whether a series has samples in a range.
    ///
    /// A chunk is decoded only if it begins before the range and ends after it. For any other chunk, the first and last
    /// timestamps give the answer.
    func hasSamples(_ number: UInt32, in range: TimeRange) -> Bool {
        let record = records[number]
        // `newest` is the latest timestamp among all kinds of samples, so a range that starts after it contains no
        // sample.
        guard record.pointee.newest >= range.start, !range.isEmpty else { return false }
        let isOpen = record.pointee.sampleCount > 0
        if isOpen, range.contains(record.pointee.newest) { return true }
        if isOpen, range.contains(record.pointee.firstTimestamp) { return true }
        if hasChunk(number, from: range.start, where: { $1.hasEnd(in: range) }) { return true }
        let flags = record.pointee.flags
        if flags.contains(.outOfOrder), let samples = outOfOrder[number],
            samples.timestamps.contains(where: { range.contains($0) })
        {
            return true
        }
        if flags.contains(.others), others[number]?.contains(in: range) == true { return true }
        if isOpen, record.pointee.firstTimestamp < range.start,
            record.withSamples(
                in: chunks.arena,
                { times, _ in times.contains { range.contains($0) } }
            )
        {
            return true
        }
        return hasChunk(number, from: range.start) { chunk, header in
            header.minTime < range.start && header.maxTime >= range.end
                && chunks.encoded(chunk).hasSamples(in: range)
        }
    }

    /// Whether any closed chunk of a series passes a test.
    ///
    /// The test must fail for chunks that end before `start`, because the walk may skip them.
    @inline(__always)
    func hasChunk(
        _ number: UInt32,
        from start: Int64,
        where passes: (UInt32, ClosedChunks.Header) -> Bool
    ) -> Bool {
        var chunk = newestChunk(of: number)
        while let (candidate, header) = chunk, header.mayReach(start) {
            if passes(candidate, header) { return true }
            chunk = self.chunk(header.older)
        }
        return false
    }

    /// Calls the body with the first and last time of each chunk of a series that overlaps a range.
    func visitChunks(
        of number: UInt32,
        in range: TimeRange,
        _ body: (_ minTime: Int64, _ maxTime: Int64) -> Void
    ) {
        let record = records[number]
        if record.pointee.sampleCount > 0, record.pointee.firstTimestamp < range.end,
            record.pointee.newest >= range.start
        {
            body(record.pointee.firstTimestamp, record.pointee.newest)
        }
        visitClosedChunks(of: number, in: range) { body($1.minTime, $1.maxTime) }
        for chunk in chunksApart(of: number, in: range) { body(chunk.minTime, chunk.maxTime) }
    }

    /// Calls the body with each closed chunk of a series that overlaps a range, newest first.
    @inline(__always)
    func visitClosedChunks(
        of number: UInt32,
        in range: TimeRange,
        _ body: (UInt32, ClosedChunks.Header) -> Void
    ) {
        var chunk = newestChunk(of: number)
        while let (candidate, header) = chunk, header.mayReach(range.start) {
            if header.maxTime >= range.start, header.minTime < range.end { body(candidate, header) }
            chunk = self.chunk(header.older)
        }
    }

    /// All chunks of a series that overlap a range, in order of their start.
    func chunks(of number: UInt32, in range: TimeRange) -> [EncodedChunk] {
        var found: [EncodedChunk] = []
        let record = records[number]
        guard record.pointee.newest >= range.start, !range.isEmpty else { return [] }
        var count = 1
        visitClosedChunks(of: number, in: range) { _, _ in count += 1 }
        found.reserveCapacity(count)
        if record.pointee.sampleCount > 0, record.pointee.firstTimestamp < range.end {
            found.append(
                record.pointee.flags.contains(.hasStart)
                    ? encodeOpenChunk(number) : record.streamOpenChunk(in: chunks.arena)
            )
        }
        visitClosedChunks(of: number, in: range) { chunk, _ in found.append(chunks.encoded(chunk)) }
        found.reverse()
        let flags = record.pointee.flags
        guard !found.isAscending || flags.contains(.outOfOrder) || flags.contains(.others) else {
            return found
        }
        found += chunksApart(of: number, in: range)
        found.sort { ($0.minTime, $0.maxTime) < ($1.minTime, $1.maxTime) }
        return found
    }

    /// Encodes the series' ``OutOfOrderSamples`` and ``OtherSamples``, and returns the chunks that overlap the range.
    private func chunksApart(of number: UInt32, in range: TimeRange) -> [EncodedChunk] {
        var found: [EncodedChunk] = []
        let flags = records[number].pointee.flags
        if flags.contains(.outOfOrder), let samples = outOfOrder[number] {
            found += samples.chunks(settings).filter { $0.overlaps(range) }
        }
        if flags.contains(.others), let samples = others[number] {
            found += samples.chunks(settings).filter { $0.overlaps(range) }
        }
        return found
    }
}

extension ClosedChunks.Header {
    /// Whether the chunk's first or last sample is in the range.
    fileprivate func hasEnd(in range: TimeRange) -> Bool {
        range.contains(minTime) || range.contains(maxTime)
    }
}

extension [EncodedChunk] {
    fileprivate var isAscending: Bool {
        zip(self, dropFirst()).allSatisfy { $0.minTime <= $1.minTime }
    }
}

extension EncodedChunk {
    /// Whether any sample of the chunk is in the range; this decodes the chunk.
    fileprivate func hasSamples(in range: TimeRange) -> Bool {
        var samples = SampleColumns()
        OwnChunks.decode(self, into: &samples)
        return samples.contains(in: range)
    }

    /// Whether the range overlaps the time from the first to the last sample.
    fileprivate func overlaps(_ range: TimeRange) -> Bool {
        !range.isEmpty && maxTime >= range.start && minTime < range.end
    }
}
