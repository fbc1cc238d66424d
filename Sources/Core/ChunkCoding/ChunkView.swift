public import MetricsModel

/// A chunk whose bytes are part of a larger buffer; see ``EncodedChunk``.
///
/// The chunk is decoded in place, without copying. The view is valid for the lifetime of the buffer.
public struct ChunkView {
    /// Timestamp of the first sample, in milliseconds.
    public let minTime: Int64
    /// Timestamp of the last sample (inclusive), in milliseconds.
    public let maxTime: Int64
    /// Number of samples; at least 1.
    public let count: Int
    /// The chunk's bytes; they are checked when they are decoded.
    public let bytes: UnsafeBufferPointer<UInt8>

    public init(minTime: Int64, maxTime: Int64, count: Int, bytes: UnsafeBufferPointer<UInt8>) {
        self.minTime = minTime
        self.maxTime = maxTime
        self.count = count
        self.bytes = bytes
    }

    /// The kind of the samples according to the first byte; nil if it is unknown.
    public var kind: EncodedChunk.Kind? { bytes.first.flatMap(EncodedChunk.Kind.init) }

    /// Appends the chunk's samples, whether floats or histograms, to the corresponding columns.
    ///
    /// See ``EncodedChunk/decode(maximumCount:needed:into:)``.
    public func decode(
        maximumCount: Int,
        needed: NeededValues = .all,
        into columns: inout SampleColumns
    ) throws(ChunkError) {
        switch kind {
        case .floats:
            try decode(
                maximumCount: maximumCount,
                needed: needed,
                appendingTo: &columns.timestamps,
                &columns.values
            )
            columns.fillStarts()
        case .floatsWithStarts:
            try decodeFloatsWithStarts(maximumCount: maximumCount, into: &columns)
        case .histograms:
            try decodeHistograms(maximumCount: maximumCount, into: &columns.histograms)
        case .stream:
            try decodeStream(maximumCount: maximumCount, into: &columns)
        case nil:
            guard let first = bytes.first else {
                throw .truncated(offset: 0, needed: 1, available: 0)
            }
            throw .unsupportedVersion(found: first, offset: 0)
        }
    }

    private func decodeFloatsWithStarts(
        maximumCount: Int,
        into columns: inout SampleColumns
    ) throws(ChunkError) {
        let parts = try ChunkParts(
            bytes.span,
            kind: .floatsWithStarts,
            maximumCount: maximumCount
        )
        try check(.sampleCount, expected: Int64(count), found: Int64(parts.count))
        let first = columns.timestamps.count
        let firstStart = columns.startTimestamps.count
        do throws(ChunkError) {
            try parts.decodeTimes(
                bytes.span,
                into: &columns.timestamps,
                &columns.startTimestamps
            )
            try checkTimes(columns.timestamps, from: first)
            try ValueColumn.decode(
                bytes.span.extracting(parts.samples),
                count: count,
                into: &columns.values
            )
        } catch {
            columns.timestamps.removeLast(columns.timestamps.count - first)
            columns.startTimestamps.removeLast(columns.startTimestamps.count - firstStart)
            throw error
        }
        columns.fillStarts()
    }

    private func decodeHistograms(
        maximumCount: Int,
        into columns: inout HistogramColumns
    ) throws(ChunkError) {
        let first = columns.timestamps.count
        let hadStarts = !columns.startTimestamps.isEmpty
        try HistogramChunk.decode(bytes.span, maximumCount: maximumCount, into: &columns)
        do throws(ChunkError) {
            let found = columns.timestamps.count - first
            try check(.sampleCount, expected: Int64(count), found: Int64(found))
            try checkTimes(columns.timestamps, from: first)
        } catch {
            columns.truncate(to: first)
            if !hadStarts { columns.startTimestamps.removeAll(keepingCapacity: true) }
            throw error
        }
    }

    /// Throws unless the first and last decoded timestamps equal ``minTime`` and ``maxTime``.
    func checkTimes(_ timestamps: [Int64], from first: Int) throws(ChunkError) {
        try check(.minTime, expected: minTime, found: timestamps[first])
        try check(.maxTime, expected: maxTime, found: timestamps[timestamps.count - 1])
    }

    /// Appends the samples of a chunk of plain floats to both arrays; see
    /// ``EncodedChunk/decode(maximumCount:needed:appendingTo:_:)``.
    public func decode(
        maximumCount: Int,
        needed: NeededValues = .all,
        appendingTo timestamps: inout [Int64],
        _ values: inout [Double]
    ) throws(ChunkError) {
        guard kind != .stream else {
            var stream = SampleColumns()
            try decodeStream(maximumCount: maximumCount, into: &stream)
            timestamps += stream.timestamps
            values += stream.values
            return
        }
        let columns = try columns(maximumCount: maximumCount)
        let start = timestamps.count
        let span = bytes.span
        try TimestampColumn.decode(
            span.extracting(columns.timestamps),
            count: count,
            into: &timestamps
        )
        do throws(ChunkError) {
            try check(.minTime, expected: minTime, found: timestamps[start])
            try check(.maxTime, expected: maxTime, found: timestamps[timestamps.count - 1])
            try ValueColumn.decode(
                span.extracting(columns.values),
                count: count,
                needed: needed,
                into: &values
            )
        } catch {
            timestamps.removeLast(timestamps.count - start)
            throw error
        }
    }

    /// Finds the ranges of the timestamp column and the value column in `bytes`.
    func columns(
        maximumCount: Int
    ) throws(ChunkError) -> (timestamps: Range<Int>, values: Range<Int>) {
        try bytes.span.withUnsafeBytes { (input) throws(ChunkError) in
            var reader = ColumnReader(input)
            let version = try reader.byte()
            guard version == EncodedChunk.Kind.floats.rawValue else {
                throw .unsupportedVersion(found: version, offset: 0)
            }
            let offset = reader.offset
            let found = try reader.varint()
            guard found > 0 else { throw .invalidField(.sampleCount, found: 0, offset: offset) }
            guard found <= UInt64(max(maximumCount, 0)) else {
                throw .tooManySamples(count: found, limit: maximumCount)
            }
            try check(.sampleCount, expected: Int64(count), found: Int64(found))
            let sizeOffset = reader.offset
            let size = try reader.varint()
            guard size <= UInt64(reader.remaining) else {
                throw .invalidField(.timestampsSize, found: size, offset: sizeOffset)
            }
            let start = reader.offset
            let middle = start + Int(size)
            return (start..<middle, middle..<bytes.count)
        }
    }

    func check(
        _ field: ChunkError.Field,
        expected: Int64,
        found: Int64
    ) throws(ChunkError) {
        guard expected == found else {
            throw .mismatch(field, expected: expected, found: found)
        }
    }

    private func decodeStream(
        maximumCount: Int,
        into columns: inout SampleColumns
    ) throws(ChunkError) {
        guard count <= maximumCount else {
            throw .tooManySamples(count: UInt64(clamping: count), limit: maximumCount)
        }
        let first = columns.timestamps.count
        try bytes.span.withUnsafeBytes { (bytes) throws(ChunkError) in
            try SampleStream.decode(
                UnsafeRawBufferPointer(rebasing: bytes.dropFirst()),
                count: count,
                into: &columns.timestamps,
                &columns.values
            )
        }
        do throws(ChunkError) {
            try checkTimes(columns.timestamps, from: first)
        } catch {
            columns.timestamps.removeLast(columns.timestamps.count - first)
            columns.values.removeLast(columns.values.count - first)
            throw error
        }
        columns.fillStarts()
    }
}
