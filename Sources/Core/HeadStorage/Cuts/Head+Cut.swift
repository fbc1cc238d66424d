internal import ChunkCoding
internal import MetricsModel

/// Implements cuts: the samples before a given time are frozen, so that a flush can store them in blocks and then drop
/// them from memory.
///
/// A cut takes effect immediately, but it visits the series a few at a time, in slices. If a series is about to change
/// before the cut has reached it, the cut visits that series first. This keeps the head locked only briefly, and gives
/// the same result as visiting all series at the start.
extension Head {
    /// Begins a cut of all samples before a time.
    ///
    /// The samples stay readable. Later appends do not change them, not even appends of out-of-order samples. This call
    /// only sets up the cut; ``continueCut(limit:)`` then visits the series.
    ///
    /// - Parameters:
    ///   - id: The ID of the cut; it must differ from the IDs of all pending cuts.
    ///   - end: The exclusive end of the cut, in milliseconds.
    /// - Returns: false, with nothing changed, if no window before `end` has uncut samples or `id` is already pending.
    public mutating func startCut(id: UInt64, before end: Int64) -> Bool {
        guard !cuts.contains(where: { $0.id == id }), windows.mayHaveSamples(before: end) else {
            return false
        }
        while continueCut(limit: .max) {}
        latestMark = latestMark == .max ? 1 : latestMark + 1
        cutParity.toggle()
        unvisited = 0
        cuts.append(
            HeadCut(
                id: id,
                mark: latestMark,
                before: end,
                oldestSegment: windows.cut(before: end, settings)
            )
        )
        return true
    }

    /// Visits the next slice of series for the newest cut, and moves their samples from before the cut's end into the
    /// cut.
    ///
    /// - Parameter limit: The maximum number of series to visit; the call stops earlier if it has to compress many
    ///   histogram buckets.
    /// - Returns: Whether there is more to do. The cut can be read only after this method has returned false.
    public mutating func continueCut(limit: Int) -> Bool {
        guard let first = unvisited else { return false }
        let last = first + UInt32(min(limit, records.count - Int(first)))
        var (end, elementCount) = (first, 0)
        while end < last, elementCount < Self.elementsPerSlice {
            if records[end].pointee.flags.contains(.others) {
                elementCount += others[end]?.elementCount ?? 0
            }
            visitBeforeChange(end)
            end += 1
        }
        guard Int(end) == records.count else {
            unvisited = end
            return true
        }
        unvisited = nil
        cuts[cuts.count - 1].series.sort()
        return false
    }

    /// A call of ``continueCut(limit:)`` stops after this many histogram buckets, which take a few milliseconds to
    /// compress.
    private static let elementsPerSlice = 1 << 17

    /// Begins a cut and does all its work.
    ///
    /// - Returns: false, with nothing changed, if there is no sample before `end` or `id` is already pending.
    public mutating func beginCut(id: UInt64, before end: Int64) -> Bool {
        guard startCut(id: id, before: end) else { return false }
        while continueCut(limit: .max) {}
        guard cuts.last?.series.isEmpty == true else { return true }
        cuts.removeLast()
        return false
    }

    /// Seals a cut, after which ``withdraw(_:)`` no longer removes its samples; call it before the cut is read.
    package mutating func sealCut(_ id: UInt64) {
        if let index = cuts.firstIndex(where: { $0.id == id }) { cuts[index].isSealed = true }
    }

    /// The pending cuts, oldest first.
    public var pendingCuts: [(id: UInt64, before: Int64)] { cuts.map { ($0.id, $0.before) } }

    /// The starts of the windows in which a cut has samples, ascending; empty for an unknown cut.
    public func cutWindows(_ id: UInt64) -> [Int64] { cut(id)?.windows.sorted() ?? [] }

    /// How many series a cut has in all windows together.
    public func cutSeriesCount(_ id: UInt64) -> Int { cut(id)?.series.count ?? 0 }

    func cut(_ id: UInt64) -> HeadCut? { cuts.first { $0.id == id } }

    // MARK: Visiting series

    /// Visits a series for the newest cut, unless the cut has visited it already.
    ///
    /// The series' samples that are older than the cut's end become part of the cut.
    @inline(never)
    mutating func visitBeforeChange(_ number: UInt32) {
        let record = records[number]
        guard record.pointee.flags.contains(.cutParity) != cutParity else { return }
        if cutParity {
            record.pointee.flags.insert(.cutParity)
        } else {
            record.pointee.flags.remove(.cutParity)
        }
        guard record.pointee.flags.contains(.live) else { return }
        let end = cuts[cuts.count - 1].before
        closeSamples(of: number, before: end)
        if markChunks(of: number, before: end) { cuts[cuts.count - 1].series.append(number) }
    }

    /// Moves all samples of a series before `end` into closed chunks.
    mutating func closeSamples(of number: UInt32, before end: Int64) {
        let record = records[number]
        if record.pointee.sampleCount > 0, record.pointee.firstTimestamp < end {
            if record.pointee.newest < end {
                add(takeOpenChunk(number), to: number)
            } else {
                splitOpenChunk(of: number, at: end)
            }
        }
        for chunk in takeOthers(of: number, before: end) { add(chunk, to: number) }
        guard record.pointee.flags.contains(.outOfOrder),
            let samples = outOfOrder[number]?.removeAll(before: end)
        else { return }
        if outOfOrder[number]?.count == 0 {
            outOfOrder.removeValue(forKey: number)
            record.pointee.flags.remove(.outOfOrder)
        }
        for chunk in samples.chunks(settings) { add(chunk, to: number) }
    }

    /// Closes the samples of the open chunk that are before a time; later ones stay open.
    private mutating func splitOpenChunk(of number: UInt32, at end: Int64) {
        let record = records[number]
        let limit = Int(record.pointee.sampleLimit)
        let startFlag = record.pointee.flags.intersection(.hasStart)
        var samples = SampleColumns()
        OwnChunks.decode(takeOpenChunk(number), into: &samples)
        record.pointee.flags.formUnion(startFlag)
        let (timestamps, values) = (samples.timestamps, samples.values)
        let middle = timestamps.position(of: end)
        let windowStart = settings.windowStart(of: timestamps[middle])
        record.startChunk(
            timestamp: timestamps[middle],
            value: values[middle],
            windowEnd: settings.windowEnd(ofStart: windowStart),
            limit: limit
        )
        for index in middle + 1..<timestamps.count {
            let isPushed = record.push(
                timestamp: timestamps[index],
                value: values[index],
                in: &chunks.arena
            )
            precondition(isPushed, "a part of an open chunk does not fit one")
        }
        add(samples.floatChunk(0..<middle), to: number)
    }

    /// Marks the closed chunks of a series before a time as part of the newest cut.
    ///
    /// - Returns: Whether any chunk was marked.
    private mutating func markChunks(of number: UInt32, before end: Int64) -> Bool {
        let list = records[number].pointee.chunks
        var crossing: [UInt32] = []
        var isAny = false
        var chunk = list
        while chunk != CellArena.none {
            let header = chunks.header(chunk)
            if header.pointee.cut == 0, header.pointee.minTime < end {
                if header.pointee.maxTime < end { mark(chunk) } else { crossing.append(chunk) }
                isAny = true
            }
            chunk = header.pointee.older
        }
        for chunk in crossing { split(chunk, of: number, at: end) }
        return isAny
    }

    private mutating func mark(_ chunk: UInt32) { mark(chunk, asPartOf: cuts.count - 1) }

    /// Marks a chunk as part of a pending cut.
    ///
    /// - Parameter index: The cut's position in `cuts`.
    mutating func mark(_ chunk: UInt32, asPartOf index: Int) {
        let header = chunks.header(chunk)
        header.pointee.cut = cuts[index].mark
        cuts[index].sampleCount += Int(header.pointee.count)
        cuts[index].newest = max(cuts[index].newest, header.pointee.maxTime)
        let time = header.pointee.minTime
        if let latest = cuts[index].latestWindow, time >= latest.start, time < latest.end { return }
        let start = settings.windowStart(of: time)
        cuts[index].latestWindow = (start, settings.windowEnd(ofStart: start))
        cuts[index].windows.insert(start)
    }

    /// Splits a chunk that has samples on both sides of a time, and marks the earlier part as part of the cut.
    private mutating func split(_ chunk: UInt32, of number: UInt32, at time: Int64) {
        let (before, after) = chunks.encoded(chunk).split(at: time)
        let record = records[number]
        let (start, end) = (before.minTime, after.maxTime)
        chunks.remove(from: &record.pointee.chunks) {
            $0.cut == 0 && $0.minTime == start && $0.maxTime == end
        }
        chunks.insert(after, into: &record.pointee.chunks)
        mark(chunks.insert(before, into: &record.pointee.chunks))
    }
}

extension EncodedChunk {
    /// Splits a chunk that has samples before the time and others at or after it.
    fileprivate func split(at time: Int64) -> (before: EncodedChunk, after: EncodedChunk) {
        var samples = SampleColumns()
        OwnChunks.decode(self, into: &samples)
        let parts = samples.split(at: time)
        return (parts.before.wholeChunk, parts.after.wholeChunk)
    }
}

extension SampleColumns {
    /// The samples encoded as a single chunk; they must all be of one kind and come from one chunk.
    var wholeChunk: EncodedChunk {
        guard histograms.isEmpty else {
            return EncodedChunk(
                timestamps: histograms.timestamps.span,
                histograms: histograms.values[...],
                starts: histograms.startTimestamps.span
            )
        }
        return EncodedChunk(
            timestamps: timestamps.span,
            values: values.span,
            starts: startTimestamps.span
        )
    }
}
