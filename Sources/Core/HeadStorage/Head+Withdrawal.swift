internal import ChunkCoding
package import MetricsModel

/// Removes samples that this replica accepted but the other replicas refused.
extension Head {
    /// Removes the samples of a series that have these timestamps and values.
    ///
    /// - Returns: The timestamps of the removed samples. Samples in a sealed cut are not removed.
    @discardableResult
    package mutating func withdraw(_ withdrawn: WithdrawnSamples) -> Set<Int64> {
        guard let number = find(withdrawn.series) else { return [] }
        if unvisited != nil { visitBeforeChange(number) }
        if records[number].pointee.sampleCount > 0 { closeOpenChunk(number) }
        closeSamples(of: number, before: .max)
        var removed: Set<Int64> = []
        for (mark, chunk) in unsealedChunks(of: number, around: withdrawn.samples) {
            var samples = SampleColumns()
            OwnChunks.decode(chunk, into: &samples)
            let times = samples.timestamps(sharedWith: withdrawn.samples)
            guard !times.isEmpty else { continue }
            samples.removeAll(where: times.contains)
            let record = records[number]
            chunks.remove(from: &record.pointee.chunks) {
                $0.cut == mark && $0.minTime == chunk.minTime
            }
            if !samples.isEmpty {
                let rest = chunks.insert(samples.wholeChunk, into: &record.pointee.chunks)
                chunks.header(rest).pointee.cut = mark
            }
            if let index = cuts.firstIndex(where: { $0.mark == mark }) {
                cuts[index].sampleCount -= times.count
            }
            lookup.forget(lookupKey(number, chunk.minTime))
            removed.formUnion(times)
        }
        counts.samples -= removed.count
        if removed.contains(records[number].pointee.newest) { findNewest(of: number) }
        return removed
    }

    /// The closed chunks that may contain any of `samples`, except for chunks in a sealed cut.
    ///
    /// Each chunk is paired with the ``HeadCut/mark`` of its cut, or with 0 if it belongs to no cut.
    private func unsealedChunks(
        of number: UInt32,
        around samples: SampleColumns
    ) -> [(UInt32, EncodedChunk)] {
        let times = (samples.timestamps + samples.histograms.timestamps).sorted()
        var (found, next) = ([(UInt32, EncodedChunk)](), newestChunk(of: number))
        while let (one, header) = next {
            let index = times.position(of: header.minTime)
            if index < times.count, times[index] <= header.maxTime,
                !cuts.contains(where: { $0.mark == header.cut && $0.isSealed })
            {
                found.append((header.cut, chunks.encoded(one)))
            }
            next = chunk(header.older)
        }
        return found
    }

    /// Sets the series' newest timestamp and value to those of the latest sample in its closed chunks.
    private mutating func findNewest(of number: UInt32) {
        var (last, next) = (newestChunk(of: number), newestChunk(of: number))
        while let (_, header) = next {
            if header.maxTime > last?.header.maxTime ?? .min { last = next }
            next = chunk(header.older)
        }
        var samples = SampleColumns()
        if let last { OwnChunks.decode(chunks.encoded(last.chunk), into: &samples) }
        let record = records[number]
        record.pointee.newest = last?.header.maxTime ?? .min
        record.pointee.newestBits = samples.values.last?.bitPattern ?? 0
        if let histogram = samples.histograms.values.last {
            noteNewest(histogram, of: number)
        } else if record.pointee.flags.contains(.others) {
            noteNewestIsFloat(number)
        }
    }
}

extension SampleColumns {
    /// The timestamps at which `self` and `others` both have a sample with the same value.
    ///
    /// `self` must be sorted by time.
    fileprivate func timestamps(sharedWith others: SampleColumns) -> Set<Int64> {
        let floats = zip(others.timestamps, others.values)
            .filter { value(at: $0)?.isFloat($1) == true }
        let histograms = zip(others.histograms.timestamps, others.histograms.values)
            .filter { value(at: $0)?.isHistogram($1) == true }
        return Set(floats.map(\.0) + histograms.map(\.0))
    }
}
