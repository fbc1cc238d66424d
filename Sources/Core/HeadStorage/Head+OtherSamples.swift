internal import ChunkCoding
public import MetricsModel

extension Head {
    /// Appends one histogram by the rules of ``append(timestamp:value:to:lateWindow:now:segment:)``.
    ///
    /// - Parameters:
    ///   - start: The start timestamp in ms, which is when counting began; 0 if unknown. Samples that differ only in
    ///     their start timestamp are duplicates.
    /// - Precondition: The histogram is ``Histogram/isStorable``.
    public mutating func append(
        timestamp: Int64,
        histogram: Histogram,
        start: Int64,
        to series: SeriesReference,
        lateWindow: Int64,
        now: Int64,
        segment: UInt64
    ) -> AppendOutcome {
        precondition(histogram.isStorable, "a histogram that no chunk can hold")
        let number = series.number
        if unvisited != nil { visitBeforeChange(number) }
        let record = records[number]
        if timestamp <= record.pointee.newest, record.pointee.hasSamples {
            if let known = value(at: timestamp, of: number) {
                return known.isHistogram(histogram) ? .duplicate : .refused(.newValueForTimestamp)
            }
            let limit = OutOfOrderLimit(window: lateWindow, now: now)
            if let refusal = limit.refusal(of: timestamp) { return .refused(refusal) }
            lookup.add(.init(histogram), at: timestamp, lookupKey(number, timestamp))
        } else {
            closeOpenSamples(of: number, before: timestamp)
            record.pointee.newest = timestamp
            updateOthers(number) { $0.noteNewest(histogram) }
        }
        makeRoomForOther(number, for: histogram.elementCount)
        updateOthers(number) {
            $0.insert(timestamp: timestamp, histogram: histogram, start: start)
        }
        noteStored(timestamp, segment: segment)
        return .stored
    }

    /// Appends one float with a start timestamp by the rules of ``append(timestamp:value:to:lateWindow:now:segment:)``.
    ///
    /// - Parameter start: The start timestamp in ms, which is when counting began; 0 if unknown. Samples that differ
    ///   only in their start timestamp are duplicates.
    public mutating func append(
        timestamp: Int64,
        value: Double,
        start: Int64,
        to series: SeriesReference,
        lateWindow: Int64,
        now: Int64,
        segment: UInt64
    ) -> AppendOutcome {
        guard start != 0 else {
            return append(
                timestamp: timestamp,
                value: value,
                to: series,
                lateWindow: lateWindow,
                now: now,
                segment: segment
            )
        }
        let number = series.number
        if unvisited != nil { visitBeforeChange(number) }
        let record = records[number]
        if timestamp <= record.pointee.newest, record.pointee.hasSamples {
            if let known = self.value(at: timestamp, of: number) {
                return known.isFloat(value) ? .duplicate : .refused(.newValueForTimestamp)
            }
            let limit = OutOfOrderLimit(window: lateWindow, now: now)
            if let refusal = limit.refusal(of: timestamp) { return .refused(refusal) }
            lookup.add(.init(value), at: timestamp, lookupKey(number, timestamp))
        } else if appendToOpenChunk(timestamp, value, start: start, of: number) {
            noteStored(timestamp, segment: segment)
            return .stored
        } else {
            closeOpenSamples(of: number, before: timestamp)
            setLatestStart(start, of: number)
            record.pointee.newest = timestamp
            record.pointee.newestBits = value.bitPattern
            updateOthers(number) { $0.noteNewest(nil) }
        }
        makeRoomForOther(number, for: 0)
        updateOthers(number) { $0.insert(timestamp: timestamp, value: value, start: start) }
        noteStored(timestamp, segment: segment)
        return .stored
    }

    private mutating func noteStored(_ timestamp: Int64, segment: UInt64) {
        windows.note(timestamp, segment: segment, settings)
        counts.samples += 1
    }

    /// Closes the open float chunk before a newer sample is stored in `others`.
    ///
    /// The open chunk encodes each timestamp relative to the series' newest sample, so the chunk cannot stay open once
    /// the newest sample is outside it. The series' ``OtherSamples`` are closed too if `timestamp` is in a new window.
    private mutating func closeOpenSamples(of number: UInt32, before timestamp: Int64) {
        let record = records[number]
        precondition(record.pointee.flags.contains(.live), "series \(number) left memory")
        if record.pointee.sampleCount > 0 { closeOpenChunk(number) }
        if record.pointee.flags.contains(.others),
            settings.windowStart(of: record.pointee.newest) != settings.windowStart(of: timestamp)
        {
            closeOthers(number)
        }
    }

    /// Closes the series' ``OtherSamples`` if one more sample with `elementCount` elements would not fit into a chunk.
    private mutating func makeRoomForOther(_ number: UInt32, for elementCount: Int) {
        guard let samples = others[number] else { return }
        let limit = min(settings.samplesPerChunk, OtherSamples.samplesPerChunk)
        guard
            samples.count >= limit
                || samples.elementCount + elementCount > EncodedChunk.maximumElementCount
        else { return }
        closeOthers(number)
    }

    /// Encodes the series' ``OtherSamples`` and moves them to its closed chunks.
    private mutating func closeOthers(_ number: UInt32) {
        var closed = SampleColumns()
        updateOthers(number) { closed = $0.removeAll() }
        for chunk in closed.chunks(settings) { add(chunk, to: number) }
    }

    /// Removes the series' ``OtherSamples`` before `end`, and returns them as chunks.
    mutating func takeOthers(of number: UInt32, before end: Int64) -> [EncodedChunk] {
        guard records[number].pointee.flags.contains(.others) else { return [] }
        var taken = SampleColumns()
        updateOthers(number) { taken = $0.removeAll(before: end) }
        return taken.chunks(settings)
    }

    /// Changes the series' ``OtherSamples``, and keeps the head's total of their bytes up to date.
    private mutating func updateOthers(_ number: UInt32, _ change: (inout OtherSamples) -> Void) {
        if !records[number].pointee.flags.contains(.others) {
            records[number].pointee.flags.insert(.others)
            counts.otherBytes += OtherSamples().size
        }
        counts.otherBytes += others[number, default: OtherSamples()].update(change)
    }

    /// Records that the newest sample of a series is a float, not a histogram.
    mutating func noteNewestIsFloat(_ number: UInt32) {
        updateOthers(number) { $0.noteNewest(nil) }
    }

    /// Records that the newest sample of a series is a histogram.
    mutating func noteNewest(_ histogram: Histogram, of number: UInt32) {
        updateOthers(number) { $0.noteNewest(histogram) }
    }

    /// Removes the ``OtherSamples`` of a series that leaves memory.
    mutating func removeOthers(_ number: UInt32) {
        guard let samples = others.removeValue(forKey: number) else { return }
        counts.otherBytes -= samples.size
    }
}
