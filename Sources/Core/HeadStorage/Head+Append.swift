internal import CHashing
internal import ChunkCoding
internal import MetricsModel

extension Head {
    /// Appends one sample.
    ///
    /// A sample is always accepted if it is newer than every sample that the series has ever had. Any other sample is
    /// first compared with the samples in memory. If the series has no sample at that timestamp, the sample is accepted
    /// as out of order, provided that it lies within the out-of-order window.
    ///
    /// - Parameters:
    ///   - timestamp: Milliseconds since the Unix epoch.
    ///   - series: A reference from this head to a series that is in memory.
    ///   - lateWindow: The out-of-order window: how far before `now` out-of-order samples are accepted, ms; 0 refuses
    ///     all.
    ///   - now: Wall clock, ms.
    ///   - segment: The log segment that will contain the sample.
    public mutating func append(
        timestamp: Int64,
        value: Double,
        to series: SeriesReference,
        lateWindow: Int64,
        now: Int64,
        segment: UInt64
    ) -> AppendOutcome {
        if unvisited != nil { visitBeforeChange(series.number) }
        let record = records[series.number]
        if timestamp <= record.pointee.newest, record.pointee.hasSamples {
            let age = OutOfOrderLimit(window: lateWindow, now: now)
            return appendOutOfOrder(timestamp, value, to: series.number, age, segment: segment)
        }
        appendNewest(timestamp, value, to: record, series.number, segment: segment)
        return .stored
    }

    /// Appends one sample to each series, and stops as soon as a series is unknown or a sample is not in order.
    ///
    /// - Parameter start: The index in `timestamps`, `values` and `series` at which to begin.
    /// - Returns: The index of the first sample that was not appended.
    package mutating func appendInOrder(
        timestamps: [Int64],
        values: [Double],
        to series: [SeriesReference?],
        from start: Int,
        segment: UInt64
    ) -> Int {
        for index in start..<series.count {
            guard let number = series[index]?.number else { return index }
            if unvisited != nil { visitBeforeChange(number) }
            let record = records[number]
            guard timestamps[index] > record.pointee.newest else { return index }
            appendNewest(timestamps[index], values[index], to: record, number, segment: segment)
        }
        return series.count
    }

    @inline(__always)
    private mutating func appendNewest(
        _ timestamp: Int64,
        _ value: Double,
        to record: UnsafeMutablePointer<SeriesRecord>,
        _ number: UInt32,
        segment: UInt64
    ) {
        if record.pointee.flags.contains(.hasStart)
            || !record.push(timestamp: timestamp, value: value, in: &chunks.arena)
        {
            startChunk(timestamp, value, number)
        }
        windows.note(timestamp, segment: segment, settings)
        counts.samples &+= 1
    }

    /// Closes the open chunk, if there is one, and starts a new one.
    @inline(never)
    mutating func startChunk(_ timestamp: Int64, _ value: Double, _ number: UInt32) {
        let record = records[number]
        precondition(record.pointee.flags.contains(.live), "series \(number) left memory")
        let start = settings.windowStart(of: timestamp)
        let isFirstOfWindow = record.pointee.newest < start || !record.pointee.hasSamples
        if record.pointee.sampleCount > 0 { closeOpenChunk(number) }
        record.startChunk(
            timestamp: timestamp,
            value: value,
            windowEnd: settings.windowEnd(ofStart: start),
            limit: settings.sampleLimit(
                isFirstOfWindow: isFirstOfWindow,
                place: place(ofInstance: number)
            )
        )
        // ``OtherSamples`` keeps the series' newest sample if that is a histogram. Clear that copy, because the newest
        // sample is now a float.
        if record.pointee.flags.contains(.others) { noteNewestIsFloat(number) }
    }

    /// A hash that all series of a scrape target share; arbitrary if the series has no `instance` label.
    ///
    /// The hash staggers the times at which chunks are cut. It depends only on the labels, so that all replicas cut
    /// identical chunks and queriers can compare the chunks' digests.
    private func place(ofInstance number: UInt32) -> UInt32 {
        let record = records[number]
        if let name = labelIndex.name("instance"),
            let place = labelIndex.place(of: record.pointee.serial, name: name)
        {
            let pair = labelIndex.pairs.names[Int(name)].pairs[Int(place)]
            return labelIndex.symbols.withBytes(of: labelIndex.pairs.pairs[Int(pair)].value) {
                UInt32(truncatingIfNeeded: engram_xxh3_64($0.baseAddress, $0.count))
            }
        }
        return UInt32(truncatingIfNeeded: record.pointee.fingerprintLow >> 32)
    }

    // MARK: Out-of-order samples

    /// Handles a sample that is not newer than the newest one of its series.
    @inline(never)
    private mutating func appendOutOfOrder(
        _ timestamp: Int64,
        _ value: Double,
        to number: UInt32,
        _ limit: OutOfOrderLimit,
        segment: UInt64
    ) -> AppendOutcome {
        if let known = self.value(at: timestamp, of: number) {
            return known.isFloat(value) ? .duplicate : .refused(.newValueForTimestamp)
        }
        if let refusal = limit.refusal(of: timestamp) { return .refused(refusal) }
        outOfOrder[number, default: OutOfOrderSamples()].insert(timestamp: timestamp, value: value)
        records[number].pointee.flags.insert(.outOfOrder)
        let key = lookupKey(number, timestamp)
        lookup.add(.init(value), at: timestamp, key)
        windows.note(timestamp, segment: segment, settings)
        counts.samples += 1
        // Closing the out-of-order samples into a chunk walks the series' chunk list, which is slow if the list is
        // long. A series gets a table in ``SampleLookup`` only after a slow search of that list, so a series with a
        // table probably has a long list. That series therefore collects 16 times as many samples before closing them.
        let count = outOfOrder[number]?.count ?? 0
        if count >= settings.samplesPerChunk,
            count >= 16 * settings.samplesPerChunk || lookup.completeThrough(key) == .min
        {
            closeOutOfOrderSamples(number)
        }
        return .stored
    }

    /// Moves the out-of-order samples of a series to its closed chunks.
    private mutating func closeOutOfOrderSamples(_ number: UInt32) {
        guard let samples = outOfOrder.removeValue(forKey: number) else { return }
        records[number].pointee.flags.remove(.outOfOrder)
        for chunk in samples.chunks(settings) { add(chunk, to: number) }
    }
}

/// Decides which out-of-order samples are accepted.
struct OutOfOrderLimit {
    let window: Int64
    let now: Int64

    func refusal(of timestamp: Int64) -> AppendRefusal? {
        guard window > 0 else { return .outOfOrder }
        let (oldest, overflow) = now.subtractingReportingOverflow(window)
        // If `now - window` overflows, the window reaches back beyond the lowest possible timestamp, so every timestamp
        // is accepted.
        return overflow || timestamp >= oldest ? nil : .tooOld
    }
}
