public import MetricsModel

extension EncodedChunk {
    /// The kind of a chunk's samples.
    ///
    /// The raw value is the first byte of the chunk; each kind has its own layout.
    public enum Kind: UInt8, Sendable {
        case floats = 1
        case floatsWithStarts = 2
        case histograms = 3
        /// Plain floats in the form of an open chunk, which is never stored; see ``SampleStream``.
        case stream = 4
    }

    /// The maximum total number of bucket counts and custom bounds in the histograms of one chunk.
    ///
    /// It limits the memory that decoding allocates, because a few bytes can encode a large number of equal counts.
    public static let maximumElementCount = 1 << 15

    /// The kind of the samples according to the first byte; nil if it is unknown.
    public var kind: Kind? { bytes.first.flatMap(Kind.init) }

    /// Compresses floats, some of which may have a start timestamp.
    ///
    /// - Parameter starts: The start timestamp of each float in milliseconds, or 0 if it is unknown. The span may be
    ///   empty if all are unknown.
    /// - Precondition: There are as many values as timestamps, at least one; timestamps strictly increase.
    public init(timestamps: Span<Int64>, values: Span<Double>, starts: Span<Int64>) {
        guard starts.hasStarts else {
            self.init(timestamps: timestamps, values: values)
            return
        }
        precondition(timestamps.count == values.count, "a value for every timestamp")
        precondition(timestamps.count > 0, "a chunk has samples")
        var bytes: [UInt8] = []
        ChunkParts.encode(
            .floatsWithStarts,
            timestamps: timestamps,
            starts: starts,
            into: &bytes
        )
        ValueColumn.encode(values, into: &bytes)
        self.init(
            minTime: timestamps[0],
            maxTime: timestamps[timestamps.count - 1],
            count: timestamps.count,
            bytes: bytes
        )
    }

    /// Compresses histograms; see ``HistogramChunk/encode(timestamps:histograms:starts:into:)``.
    public init(
        timestamps: Span<Int64>,
        histograms: ArraySlice<Histogram>,
        starts: Span<Int64>
    ) {
        var bytes: [UInt8] = []
        HistogramChunk.encode(
            timestamps: timestamps,
            histograms: histograms,
            starts: starts,
            into: &bytes
        )
        self.init(
            minTime: timestamps[0],
            maxTime: timestamps[timestamps.count - 1],
            count: timestamps.count,
            bytes: bytes
        )
    }
}
