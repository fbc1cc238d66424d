/// Finishes cuts, and removes series without samples.
extension Head {
    /// Drops the samples of a cut: from now on neither reads nor appends see them.
    ///
    /// ``continueFinishing(limit:)`` then frees their memory and removes idle series without samples.
    ///
    /// An unknown cut is ignored: after a restart, the log may no longer contain the cut's start or its samples.
    ///
    /// - Parameter idle: A series that has no samples left in memory is removed if its newest sample was before this
    ///   time (ms). If nil, the end of the cut is used.
    public mutating func startFinishing(
        _ id: UInt64,
        removingSeriesIdleSince idle: Int64? = nil
    ) {
        guard let index = cuts.firstIndex(where: { $0.id == id }) else { return }
        if index == cuts.count - 1 { while continueCut(limit: .max) {} }
        while continueFinishing(limit: .max) {}
        let cut = cuts.remove(at: index)
        counts.samples -= cut.sampleCount
        lookup = SampleLookup()
        newestDropped = max(newestDropped, cut.newest)
        finishing = FinishingCut(cut: cut, idleBefore: idle ?? cut.before)
    }

    /// Begins to remove series that are idle and have no samples in memory; no cut is needed for this.
    ///
    /// - Parameter idle: A series is removed if its newest sample was before this time (ms); see
    ///   ``startFinishing(_:removingSeriesIdleSince:)``.
    public mutating func startRemovingSeries(idleSince idle: Int64) {
        while continueFinishing(limit: .max) {}
        let nothing = HeadCut(id: 0, mark: 0, before: .min, oldestSegment: nil)
        finishing = FinishingCut(cut: nothing, idleBefore: idle)
    }

    /// Drops the samples of a cut and removes idle series without samples, all at once; see
    /// ``startFinishing(_:removingSeriesIdleSince:)``.
    public mutating func finishCut(_ id: UInt64, removingSeriesIdleSince idle: Int64? = nil) {
        startFinishing(id, removingSeriesIdleSince: idle)
        while continueFinishing(limit: .max) {}
    }

    /// Does one slice of the cleanup after a cut: frees its chunks, removes idle series, or rebuilds the label index.
    ///
    /// - Parameter limit: How many series to visit.
    /// - Returns: Whether there is more to do.
    public mutating func continueFinishing(limit: Int) -> Bool {
        guard let state = finishing else { return false }
        if state.freedCount < state.cut.series.count {
            let count = freeChunks(of: state, limit: limit)
            finishing?.freedCount = count
            return true
        }
        if state.lookedAtCount < records.count, state.idleBefore > Int64.min {
            let count = removeIdle(state, limit: limit)
            finishing?.lookedAtCount = count
            return true
        }
        guard !isRebuilding, !labelIndex.isMostlyDead else { return rebuildLabels(limit: limit) }
        finishing = nil
        return false
    }

    /// Continues to build a new label index that holds only live series.
    ///
    /// Once the new index is complete, it replaces the old one.
    ///
    /// - Returns: Whether there is more to do.
    private mutating func rebuildLabels(limit: Int) -> Bool {
        isRebuilding = true
        if rebuild.advance(over: labelIndex, limit: limit) { return true }
        isRebuilding = false
        var done = LabelIndexRebuild()
        swap(&done, &rebuild)
        var moved: [(number: UInt32, serial: UInt32)] = []
        labelIndex = done.finish { moved.append(($0, $1)) }
        for (number, serial) in moved { records[number].pointee.serial = serial }
        labelGeneration += 1
        seriesCounts.forgetMetrics()
        finishing = nil
        return false
    }

    private mutating func freeChunks(of state: FinishingCut, limit: Int) -> Int {
        let end = state.freedCount + min(limit, state.cut.series.count - state.freedCount)
        for number in state.cut.series[state.freedCount..<end] {
            let record = records[number]
            chunks.remove(from: &record.pointee.chunks) { $0.cut == state.cut.mark }
        }
        return end
    }

    private mutating func removeIdle(_ state: FinishingCut, limit: Int) -> Int {
        let end = state.lookedAtCount + min(limit, records.count - state.lookedAtCount)
        for number in UInt32(state.lookedAtCount)..<UInt32(end)
        where records[number].pointee.newest < state.idleBefore && isEmpty(number) {
            remove(number)
        }
        return end
    }
}
