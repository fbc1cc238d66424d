public import MetricsModel

/// A compressed run of samples of one series, in the form in which heads keep it and ingesters send it.
///
/// `bytes` contains the whole chunk. The time range and the count are also stored as properties, so that readers can
/// use them without decoding. Decoding verifies that they match the bytes.
///
/// A chunk of plain floats has this layout:
///
/// | Field | Encoding |
/// | --- | --- |
/// | ``Kind`` | One byte |
/// | Sample count | Varint |
/// | Timestamps | Size as a varint, then a ``TimestampColumn`` |
/// | Values | ``ValueColumn`` |
public struct EncodedChunk: Sendable, Hashable {
    /// Timestamp of the first sample, in milliseconds.
    public let minTime: Int64
    /// Timestamp of the last sample (inclusive), in milliseconds.
    public let maxTime: Int64
    /// Number of samples; at least 1.
    public let count: Int
    /// The chunk's bytes, described in `docs/reference/formats/chunk.md`.
    public let bytes: [UInt8]

    /// Wraps the bytes of a chunk that is already encoded.
    ///
    /// Its bytes are checked when they are decoded.
    public init(minTime: Int64, maxTime: Int64, count: Int, bytes: [UInt8]) {
        self.minTime = minTime
        self.maxTime = maxTime
        self.count = count
        self.bytes = bytes
    }

    /// Compresses plain floats.
    ///
    /// - Precondition: There are as many values as timestamps, at least one; timestamps strictly increase.
    public init(timestamps: Span<Int64>, values: Span<Double>) {
        precondition(timestamps.count == values.count, "a value for every timestamp")
        precondition(timestamps.count > 0, "a chunk has samples")
        var column: [UInt8] = []
        TimestampColumn.encode(timestamps, into: &column)
        var bytes: [UInt8] = []
        bytes.reserveCapacity(column.count + 16 + timestamps.count * 2)
        bytes.append(Kind.floats.rawValue)
        bytes.appendVarint(UInt64(timestamps.count))
        bytes.appendVarint(UInt64(column.count))
        bytes.append(contentsOf: column)
        ValueColumn.encode(values, into: &bytes)
        minTime = timestamps[0]
        maxTime = timestamps[timestamps.count - 1]
        count = timestamps.count
        self.bytes = bytes
    }

    /// Compresses samples; see ``init(timestamps:values:)``.
    public static func encode(_ timestamps: [Int64], _ values: [Double]) -> EncodedChunk {
        EncodedChunk(timestamps: timestamps.span, values: values.span)
    }

    /// Appends the samples of a chunk of plain floats to both arrays.
    ///
    /// After an error the arrays are unchanged.
    ///
    /// This method also decodes chunks of the kind ``Kind/stream``. For other kinds it throws; use
    /// ``decode(maximumCount:needed:into:)``.
    ///
    /// - Parameters:
    ///   - maximumCount: The maximum number of samples; a chunk with more is rejected before memory is allocated.
    ///   - needed: Which values the caller needs.
    public func decode(
        maximumCount: Int,
        needed: NeededValues = .all,
        appendingTo timestamps: inout [Int64],
        _ values: inout [Double]
    ) throws(ChunkError) {
        try bytes.withUnsafeBufferPointer { (bytes) throws(ChunkError) in
            try view(of: bytes).decode(
                maximumCount: maximumCount,
                needed: needed,
                appendingTo: &timestamps,
                &values
            )
        }
    }

    /// Appends the chunk's samples, whether floats or histograms, to the corresponding columns.
    ///
    /// After an error the columns are unchanged.
    ///
    /// - Parameters:
    ///   - maximumCount: The maximum number of samples; a chunk with more is rejected before memory is allocated.
    ///   - needed: Which float values the caller needs.
    public func decode(
        maximumCount: Int,
        needed: NeededValues = .all,
        into columns: inout SampleColumns
    ) throws(ChunkError) {
        try bytes.withUnsafeBufferPointer { (bytes) throws(ChunkError) in
            try view(of: bytes).decode(maximumCount: maximumCount, needed: needed, into: &columns)
        }
    }

    private func view(of bytes: UnsafeBufferPointer<UInt8>) -> ChunkView {
        ChunkView(minTime: minTime, maxTime: maxTime, count: count, bytes: bytes)
    }
}
