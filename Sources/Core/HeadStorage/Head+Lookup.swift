internal import MetricsModel

/// Finds the sample that a series already has at a timestamp.
extension Head {
    /// The thresholds at which a lookup counts as so expensive that it builds a ``SampleLookup`` table for the series'
    /// window.
    ///
    /// The table is built if one lookup has decoded `decodedCount` chunks or has walked over `passedCount` chunks.
    private static let costlyLookup = (decodedCount: 3, passedCount: 256)

    /// The size in bytes of the lookup tables for out-of-order samples.
    ///
    /// The tables take far more memory than the samples that they describe.
    package var lookupSize: Int { lookup.size }

    /// The total work of all expensive lookups so far.
    ///
    /// One unit is about the work of appending one out-of-order sample. A lookup is expensive if it walks over the
    /// chunks of a very long series.
    package var lookupWork: Int { lookup.work }

    /// The series' value at a timestamp, if it is known.
    ///
    /// The newest value is known even after its chunk has left memory.
    mutating func value(at timestamp: Int64, of number: UInt32) -> KnownValue? {
        let record = records[number]
        let flags = record.pointee.flags
        if timestamp == record.pointee.newest {
            if flags.contains(.others), let newest = others[number]?.newestHistogram {
                return .histogram(newest)
            }
            return .float(bits: record.pointee.newestBits)
        }
        let key = lookupKey(number, timestamp)
        lookup.countLookup()
        let through = lookup.completeThrough(key)
        if through > .min, timestamp <= through {
            return lookup.value(at: timestamp, key)
        }
        if record.pointee.sampleCount > 0, timestamp >= record.pointee.firstTimestamp {
            let found = record.withSamples(in: chunks.arena) { timestamps, values in
                timestamps.firstIndex(of: timestamp).map { values[$0].bitPattern }
            }
            if let found { return .float(bits: found) }
        }
        if let found = closedValue(at: timestamp, key) { return found }
        if flags.contains(.outOfOrder), let found = outOfOrder[number]?.value(at: timestamp) {
            return .float(bits: found)
        }
        return flags.contains(.others) ? others[number]?.value(at: timestamp) : nil
    }

    func lookupKey(_ number: UInt32, _ timestamp: Int64) -> SampleLookup.Key {
        SampleLookup.Key(series: number, window: settings.windowStart(of: timestamp))
    }

    private mutating func closedValue(at timestamp: Int64, _ key: SampleLookup.Key) -> KnownValue? {
        var (decodedCount, passedCount, sampleCount) = (0, 0, 0)
        var value: KnownValue?
        var chunk = newestChunk(of: key.series)
        // No chunk crosses a window boundary, so the walk can stop at the first chunk that starts before the window.
        while value == nil, let (found, header) = chunk, header.minTime >= key.window {
            if header.minTime <= timestamp, timestamp <= header.maxTime {
                value = lookup.value(
                    at: timestamp,
                    in: (key.series, header.minTime, header.maxTime, Int(header.count))
                ) {
                    chunks.encoded(found)
                }
                decodedCount += 1
                sampleCount += Int(header.count)
            }
            passedCount += 1
            chunk = self.chunk(header.older)
        }
        let costly = Self.costlyLookup
        // After an expensive lookup, raise the size limit of the lookup tables, so that a table for this series
        // eventually fits. That table makes later lookups cheap, so their total cost does not grow quadratically.
        // Lookups are this expensive only for series with far more samples than scraping produces.
        if case let work = passedCount + sampleCount / 16, work >= costly.passedCount {
            lookup.countLookup(weight: work / 4)
            lookup.work += work / 64
        }
        if decodedCount >= costly.decodedCount || passedCount >= costly.passedCount {
            extendTable(key)
        }
        return value
    }

    /// Adds the series' samples in a window to its lookup table, unless that would exceed the tables' size limit.
    private mutating func extendTable(_ key: SampleLookup.Key) {
        let through = lookup.completeThrough(key)
        let missing = TimeRange(
            start: through > .min ? through + 1 : key.window,
            end: settings.windowEnd(ofStart: key.window)
        )
        guard lookup.room > 0 else { return }
        var (headers, chunk) = ([ClosedChunks.Header](), newestChunk(of: key.series))
        while let (_, header) = chunk, header.minTime >= key.window {
            if header.maxTime >= missing.start, header.minTime < missing.end {
                headers.append(header)
            }
            chunk = self.chunk(header.older)
        }
        // Estimate the work of adding each chunk to the table, measured in table entries. A chunk counts as at least
        // `samplesPerChunk` entries, because a chunk with a few histograms is no faster to decode than a full chunk. A
        // histogram chunk may also hold megabytes, so every chunk counts as at least one entry per 16 bytes.
        var counts = headers.map { [least = settings.samplesPerChunk] in
            max(Int($0.count), least, Int($0.size) / 16)
        }
        for index in lookup.separate(headers.map { ($0.minTime, $0.maxTime) }, key) {
            counts[index] = SampleLookup.entryCount(ofCopy: Int(headers[index].size))
        }
        guard counts.reduce(0, +) <= lookup.room else { return }
        let newest = min(records[key.series].pointee.newest, missing.end - 1)
        let found = chunks(of: key.series, in: missing)
        lookup.extend(key, through: newest, with: found)
    }
}
