internal import MetricsModel

extension BlockSummaries {
    /// Compares the summary of a series with its samples, and names the part of the summary that is wrong.
    ///
    /// - Returns: A phrase for an error message; nil if the summary is correct or absent.
    func contradiction(
        of series: BlockSeries,
        _ samples: SampleColumns
    ) throws(BlockFormatError) -> String? {
        guard let times = times.times(ofRow: series.row) else { return nil }
        guard samples.histograms.isEmpty, let indexes = times.keptIndexes(in: samples.timestamps)
        else {
            return "the kept times"
        }
        let markers = zip(samples.timestamps, samples.values).filter { StaleMarker.isMarker($1) }
        guard markers.map(\.0).elementsEqual(times.markers) else { return "the staleness markers" }
        let runs = zip(indexes, indexes.dropFirst()).filter { $1 - $0 > 1 }.map { $0...$1 }
        guard runs.allSatisfy({ times.mayOmit(within: $0, of: samples.timestamps) }) else {
            return "which samples may be omitted"
        }
        guard let position = try position(of: series, slot: .day, needs: []) else {
            return nil
        }
        var kept = SampleColumns()
        try decode(position, into: &kept)
        guard kept.values.map(\.bitPattern) == indexes.map({ samples.values[$0].bitPattern }) else {
            return "the kept values"
        }
        let isRising = runs.lazy.flatMap { $0.dropFirst() }.allSatisfy { index in
            samples.values[index].isRisingValue
                && samples.values[index] >= samples.values[index - 1]
        }
        guard isRising || position.kind == .any else { return "resets" }
        let facts = samples.values.withUnsafeBufferPointer { all in
            runs.map { OmittedFacts(all[$0]) }
        }
        return try hasFacts(position, facts) ? nil : "changes, resets or extremes"
    }

    private func hasFacts(
        _ position: Position,
        _ facts: [OmittedFacts]
    ) throws(BlockFormatError) -> Bool {
        func read(
            _ fact: SummaryFact
        ) throws(BlockFormatError) -> (pairs: [Int], extremes: [UInt64]) {
            var (columns, omitted) = (SampleColumns(), [OmittedSamples]())
            try decode(position, fact, into: &columns, &omitted)
            let inserted = Set(omitted.map { $0.after + 1 })
            let extremes = zip(columns.timestamps, columns.values).filter {
                inserted.contains($0.0)
            }
            return (omitted.map(\.pairCount), extremes.map(\.1.bitPattern))
        }
        guard try read(.changes).pairs == facts.map(\.changes),
            try read(.resets).pairs == facts.map(\.resets)
        else { return false }
        guard position.kind == .any else { return true }
        guard try read(.minimum).extremes == facts.map(\.minimum.bitPattern) else { return false }
        return try read(.maximum).extremes == facts.map(\.maximum.bitPattern)
    }
}

extension SummaryTimes {
    /// Returns the index in `all` of each timestamp that the summary keeps; nil if the summary does not match `all`.
    ///
    /// - Parameter all: The timestamps of all samples of the series.
    fileprivate func keptIndexes(in all: [Int64]) -> [Int]? {
        guard sampleCount == all.count else { return nil }
        var (next, runs) = (0, omitted[...])
        let indexes = timestamps.map { time in
            defer { next += 1 + (runs.first?.after == time ? runs.removeFirst().count : 0) }
            return next
        }
        return indexes.map { all[$0] }.elementsEqual(timestamps) ? indexes : nil
    }

    /// Whether the format allows a summary to omit the samples between two kept samples.
    ///
    /// - Parameters:
    ///   - run: The indexes in `all` from the first kept sample to the second.
    ///   - all: The timestamps of all samples of the series.
    fileprivate func mayOmit(within run: ClosedRange<Int>, of all: [Int64]) -> Bool {
        let slotEnd = slot.end(of: all[run.lowerBound])
        return all[run.upperBound] <= slotEnd
            && all[run.upperBound - 1] <= slotEnd - SummarySlot.margin
            && run.dropFirst().allSatisfy { all[$0] &- all[$0 - 1] <= longestDistance }
    }
}
