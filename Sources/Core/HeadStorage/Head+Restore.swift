internal import ChunkCoding
internal import Glibc
public import MetricsModel

/// Restores a new head from the bytes that ``copyOutline()``, ``copyLabels(_:after:)`` and
/// ``copySeries(_:definedIn:after:)`` have written.
///
/// After an error the head is incomplete. Chunks are not decoded to validate them, because the caller has verified the
/// checksum of the copy.
extension Head {
    /// Restores windows and pending cuts; call it before ``restoreSeries(_:since:define:)``.
    ///
    /// - Throws: If the outline is malformed, or its window duration differs from this head's setting.
    public mutating func restore(_ outline: UnsafeRawBufferPointer) throws(StoredBytesError) {
        var reader = ByteReader<StoredBytesError>(outline)
        guard try reader.varint() == UInt64(settings.windowDuration) else {
            throw .invalidField("window duration", offset: reader.offset)
        }
        newestDropped = try reader.signedVarint()
        labelIndex.lostCount = Int(try reader.number("series that left memory") as UInt32)
        windows = try WindowSegments(reading: &reader)
        for index in 0..<(try reader.varint()) {
            let id = try reader.varint()
            let before = try reader.signedVarint()
            let segment = try reader.varint()
            latestMark = UInt32(truncatingIfNeeded: index) &+ 1
            cuts.append(
                HeadCut(
                    id: id,
                    mark: latestMark,
                    before: before,
                    oldestSegment: segment == 0 ? nil : segment - 1
                )
            )
        }
        guard reader.remaining == 0 else { throw .invalidField("end", offset: reader.offset) }
    }

    /// Adds labels that ``copyLabels(_:after:)`` has copied.
    public mutating func restoreLabels(
        _ copy: UnsafeRawBufferPointer
    ) throws(StoredBytesError) {
        var reader = ByteReader<StoredBytesError>(copy)
        try labelIndex.restoreTables(&reader)
        guard reader.remaining == 0 else { throw .invalidField("end", offset: reader.offset) }
    }

    /// Adds the series that ``copySeries(_:definedIn:after:)`` has copied; their labels must already be restored.
    ///
    /// Series are copied later than the outline (the head's windows and pending cuts), so they may have samples in
    /// windows that the outline lacks. These windows are added, because reads and cuts ignore any window that the head
    /// does not list.
    ///
    /// - Parameters:
    ///   - segment: The log segment that was current when the outline was copied.
    ///   - define: Called with the old number and the new reference of each series that is defined in that segment.
    /// - Returns: The newest timestamp of the restored series in ms; `Int64.min` if there are no samples.
    public mutating func restoreSeries(
        _ copy: UnsafeRawBufferPointer,
        since segment: UInt64,
        define: (_ number: UInt32, SeriesReference) -> Void
    ) throws(StoredBytesError) -> Int64 {
        var reader = ByteReader<StoredBytesError>(copy)
        var chunks: [CopiedChunk] = []
        var newest = Int64.min
        while reader.remaining > 0 {
            let flags = CopiedSeriesFlags(rawValue: try reader.byte())
            let number = try reader.number("number") as UInt32
            let fingerprint = Fingerprint(high: try reader.fixed64(), low: try reader.fixed64())
            let series = try restoreSeries(fingerprint, &reader)
            if flags.contains(.isDefined) { define(number, series) }
            let record = records[series.number]
            record.pointee.newest = try reader.signedVarint()
            record.pointee.newestBits = try reader.fixed64()
            newest = max(newest, record.pointee.newest)
            if flags.contains(.hasOpenChunk) {
                try restoreOpenChunk(of: series.number, &reader)
                windows.note(record.pointee.newest, segment: segment, settings)
            }
            try restoreChunks(of: series.number, &reader, &chunks)
            // No chunk crosses the border of a window, so its first timestamp determines its window.
            for chunk in chunks where chunk.cut == 0 {
                windows.note(chunk.minTime, segment: segment, settings)
            }
            if flags.contains(.newestIsHistogram) {
                let bytes = try reader.take(try reader.number("size of a histogram"))
                guard let histogram = try? HistogramBytes.read(bytes).histogram else {
                    throw .invalidField("histogram", offset: reader.offset)
                }
                noteNewest(histogram, of: series.number)
            }
        }
        return newest
    }

    /// Adds the series of a copy whose log segment is not known.
    ///
    /// The head then assumes that it needs all log segments until the windows of these series are flushed.
    @available(*, deprecated, message: "Use restoreSeries(_:since:define:).")
    public mutating func restoreSeries(
        _ copy: UnsafeRawBufferPointer,
        define: (_ number: UInt32, SeriesReference) -> Void
    ) throws(StoredBytesError) -> Int64 {
        try restoreSeries(copy, since: 0, define: define)
    }

    private mutating func restoreSeries(
        _ fingerprint: Fingerprint,
        _ reader: inout ByteReader<StoredBytesError>
    ) throws(StoredBytesError) -> SeriesReference {
        guard reference(of: fingerprint) == nil else {
            throw .invalidField("fingerprint", offset: reader.offset)
        }
        let serial = try labelIndex.restore(&reader, number: UInt32(records.count))
        return addSeries(fingerprint, serial: serial, number: UInt32(records.count))
    }

    private mutating func restoreOpenChunk(
        of number: UInt32,
        _ reader: inout ByteReader<StoredBytesError>
    ) throws(StoredBytesError) {
        let record = records[number]
        let count: UInt16 = try reader.number("samples of an open chunk")
        let limit: UInt16 = try reader.number("limit of an open chunk")
        let lastDelta: UInt32 = try reader.number("time step of an open chunk")
        let span: UInt32 = try reader.number("duration of an open chunk")
        let stream = try reader.take(try reader.number("size of an open chunk"))
        let cellCount = (stream.count - 1) / SeriesRecord.tailCapacity
        guard count > 0, !stream.isEmpty, cellCount <= Int(UInt16.max) else {
            throw .invalidField("open chunk", offset: reader.offset)
        }
        record.restoreStream(stream, in: &chunks.arena)
        record.pointee.sampleCount = count
        record.pointee.sampleLimit = limit
        record.pointee.lastDelta = lastDelta
        record.pointee.span = span
        let newest = record.pointee.newest
        let windowEnd = settings.windowEnd(ofStart: settings.windowStart(of: newest))
        record.pointee.windowLeft = min(
            UInt32(clamping: UInt64(bitPattern: windowEnd &- newest)),
            .max - span
        )
        counts.samples += Int(count)
    }

    /// A closed chunk in the copy.
    private struct CopiedChunk {
        let cut: Int
        let minTime: Int64
        let maxTime: Int64
        let count: Int
        let bytes: UnsafeRawBufferPointer
    }

    /// Reads the closed chunks of one series from the copy, and adds them to the series.
    ///
    /// - Parameter found: A scratch buffer that is reused between series.
    private mutating func restoreChunks(
        of number: UInt32,
        _ reader: inout ByteReader<StoredBytesError>,
        _ found: inout [CopiedChunk]
    ) throws(StoredBytesError) {
        found.removeAll(keepingCapacity: true)
        for _ in 0..<(try reader.varint()) {
            let cut: Int = try reader.number("cut")
            let minTime = try reader.signedVarint()
            let maxTime = minTime &+ Int64(bitPattern: try reader.varint())
            let count: UInt32 = try reader.number("samples of a chunk")
            let bytes = try reader.take(try reader.number("size of a chunk"))
            guard cut <= cuts.count, !bytes.isEmpty, bytes.count <= Int(UInt32.max) else {
                throw .invalidField("chunk", offset: reader.offset)
            }
            found.append(
                CopiedChunk(
                    cut: cut,
                    minTime: minTime,
                    maxTime: maxTime,
                    count: Int(count),
                    bytes: bytes
                )
            )
        }
        let record = records[number]
        // The copy lists the newest chunk first. Go through the list backwards, so that the chunks are added from
        // oldest to newest.
        for chunk in found.reversed() {
            let added = chunks.insert(
                chunk.bytes,
                count: chunk.count,
                from: chunk.minTime,
                to: chunk.maxTime,
                into: &record.pointee.chunks
            )
            counts.samples += chunk.count
            guard chunk.cut > 0 else { continue }
            mark(added, asPartOf: chunk.cut - 1)
            if cuts[chunk.cut - 1].series.last != number {
                cuts[chunk.cut - 1].series.append(number)
            }
        }
    }
}

extension UnsafeMutablePointer<SeriesRecord> {
    /// Sets the bytes of the open chunk of a new series.
    ///
    /// - Parameter stream: The chunk's encoded samples. They must take at least one byte, and must fit into 65,536
    ///   cells.
    fileprivate func restoreStream(_ stream: UnsafeRawBufferPointer, in arena: inout CellArena) {
        guard let base = stream.baseAddress else { return }
        // Leave at least one byte of the stream for the record's `tail`; the bytes before it go into full cells.
        let cellCount = (stream.count - 1) / SeriesRecord.tailCapacity
        for index in 0..<cellCount {
            let cell = arena.take()
            memcpy(
                arena.address(cell),
                base + index * SeriesRecord.tailCapacity,
                SeriesRecord.tailCapacity
            )
            arena.setNext(cell, pointee.spilled)
            pointee.spilled = cell
        }
        let rest = stream.count - cellCount * SeriesRecord.tailCapacity
        memcpy(self, base + cellCount * SeriesRecord.tailCapacity, rest)
        pointee.spilledCount = UInt16(cellCount)
        pointee.tailSize = UInt8(rest)
    }
}

extension ByteReader<StoredBytesError> {
    /// Reads a varint, and throws if it does not fit into `Number`.
    fileprivate mutating func number<Number: FixedWidthInteger>(
        _ field: String
    ) throws(StoredBytesError) -> Number {
        guard let number = Number(exactly: try varint()) else {
            throw .invalidField(field, offset: offset)
        }
        return number
    }
}
