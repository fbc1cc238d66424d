internal import MetricsModel

/// One scanned write request in columnar form; its memory is reused for the next request.
///
/// Row `i` is one `TimeSeries` message: it has label bytes, and the position of its samples in the columns. Label bytes
/// of remote write 1.0 stay in the body; they are copied to a side buffer only if other fields stand between the
/// labels. Label bytes of remote write 2.0 are assembled from symbols in the side buffer, in the same form. Offsets in
/// the side buffer start at the size of the body.
public struct DecodedWriteRequest {
    /// One series of the request.
    public struct Row: Sendable, Equatable {
        /// Offset of the label bytes; offsets past the end of the body are in the side buffer.
        public internal(set) var keyOffset: UInt32
        public internal(set) var keySize: UInt32
        /// The index in the sample columns that follows the row's last sample.
        public internal(set) var sampleEnd: UInt32
        /// Number of the row's native histograms.
        public internal(set) var histogramCount: UInt32
        /// Whether the label bytes were rewritten, joined from separate runs, or appended by a format other than remote
        /// write.
        ///
        /// Assembling the labels from symbols does not set it, and neither does removing a label in place.
        public internal(set) var isNormalised: Bool
    }

    /// The position of an `Exemplar` message.
    public struct ExemplarPlace: Sendable, Equatable {
        public let row: Int
        /// Offsets in the body.
        public let range: Range<Int>
    }

    public internal(set) var rows: [Row] = []
    /// The timestamps of the float samples in milliseconds, ascending within a row.
    public internal(set) var timestamps: [Int64] = []
    /// The values of the float samples, bit for bit as received.
    public internal(set) var values: [Double] = []
    /// The start timestamp of each float sample in milliseconds; 0 if unknown.
    ///
    /// A start timestamp is never after its sample, and never before 1970. The array is empty if no sample has one.
    public internal(set) var startTimestamps: [Int64] = []
    /// The number of exemplars in all rows.
    public internal(set) var exemplarCount = 0
    /// The positions of the exemplars, in the order of the rows; at most ``WriteRequestLimits/maximumExemplars``.
    public internal(set) var exemplarMessages: [ExemplarPlace] = []
    /// The positions of the `Histogram` messages in the body, in the order of the rows.
    public internal(set) var histogramMessages: [Range<Int>] = []
    /// The number of metadata entries in the request.
    ///
    /// In remote write 2.0 each series repeats the metadata of its metric, and only changes are counted.
    public internal(set) var metadataCount = 0
    /// The positions of the metadata messages in the body; at most ``WriteRequestLimits/maximumMetadata``.
    public internal(set) var metadataMessages: [Range<Int>] = []
    public internal(set) var version = WriteVersion.one
    /// Whether the fast path left some label bytes unparsed, so that they may contain other protobuf fields.
    var hasAssumedLabels = false
    /// The hashes of the rows' label bytes as they were received; complete only if ``hasAssumedLabels``.
    var fingerprints: [Fingerprint] = []

    var bodySize = 0
    var sideBuffer = SideBuffer()
    /// The symbols of a 2.0 request.
    var symbols = RequestSymbols()
    /// The symbol numbers of the current series' label names and values.
    var references: [UInt32] = []
    /// For each histogram, the start timestamp of its 2.0 series; histograms beyond the end of this array have none.
    var histogramStarts: [Int64] = []
    /// For each metadata message of a 2.0 request, the series that it belongs to.
    var metadataOwners: [MetadataOwner] = []
    /// For each symbol that is a metric name, 1 plus the index of that metric's last metadata message; 0 if it has
    /// none.
    var lastMetadata: [UInt32] = []

    /// The number of native histograms in all rows.
    public var histogramCount: Int { histogramMessages.count }

    /// The number of label bytes in the side buffer.
    public var sideSize: Int { sideBuffer.count }

    public init() {}

    /// The indexes of the row's samples in the columns.
    @inlinable
    public func sampleRange(ofRow row: Int) -> Range<Int> {
        (row == 0 ? 0 : Int(rows[row - 1].sampleEnd))..<Int(rows[row].sampleEnd)
    }

    /// Calls `use` with the row's label bytes, which are its series key if they are canonical.
    ///
    /// - Parameter body: The bytes that were scanned.
    public func withKey<Result>(
        ofRow row: Int,
        in body: UnsafeRawBufferPointer,
        _ use: (UnsafeRawBufferPointer) -> Result
    ) -> Result {
        let offset = Int(rows[row].keyOffset)
        let size = Int(rows[row].keySize)
        if offset + size <= bodySize {
            return use(UnsafeRawBufferPointer(rebasing: body[offset..<offset + size]))
        }
        let start = offset - bodySize
        return sideBuffer.withUnsafeBytes {
            use(UnsafeRawBufferPointer(rebasing: $0[start..<start + size]))
        }
    }

    /// The allocated capacity in bytes.
    public var capacity: Int {
        rows.capacity * MemoryLayout<Row>.stride + timestamps.capacity * 16 + sideBuffer.capacity
            + (histogramMessages.capacity + metadataMessages.capacity + fingerprints.capacity) * 16
            + exemplarMessages.capacity * MemoryLayout<ExemplarPlace>.stride + symbols.capacity
            + (startTimestamps.capacity + histogramStarts.capacity) * 8
            + (references.capacity + lastMetadata.capacity) * 4
            + metadataOwners.capacity * MemoryLayout<MetadataOwner>.stride
    }

    /// Records an exemplar of the current row; not inlined, to keep it out of the loop over samples.
    @inline(never)
    mutating func noteExemplar(_ range: Range<Int>, limit: Int) {
        if exemplarCount < limit {
            exemplarMessages.append(ExemplarPlace(row: rows.count, range: range))
        }
        exemplarCount += 1
    }

    @inline(never)
    mutating func noteMetadata(_ range: Range<Int>, limit: Int) {
        if metadataCount < limit { metadataMessages.append(range) }
        metadataCount += 1
    }

    mutating func reset(bodySize: Int, version: WriteVersion) {
        self.version = version
        hasAssumedLabels = false
        fingerprints.removeAll(keepingCapacity: true)
        startTimestamps.removeAll(keepingCapacity: true)
        symbols.removeAll()
        references.removeAll(keepingCapacity: true)
        histogramStarts.removeAll(keepingCapacity: true)
        metadataOwners.removeAll(keepingCapacity: true)
        lastMetadata.removeAll(keepingCapacity: true)
        rows.removeAll(keepingCapacity: true)
        timestamps.removeAll(keepingCapacity: true)
        values.removeAll(keepingCapacity: true)
        sideBuffer.removeAll()
        exemplarCount = 0
        exemplarMessages.removeAll(keepingCapacity: true)
        histogramMessages.removeAll(keepingCapacity: true)
        metadataCount = 0
        metadataMessages.removeAll(keepingCapacity: true)
        self.bodySize = bodySize
    }
}
