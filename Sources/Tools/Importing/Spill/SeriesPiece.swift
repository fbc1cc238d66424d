internal import ChunkCoding
internal import MetricsModel

/// Some samples and exemplars of one series, compressed while they wait in memory or in a temporary file.
struct SeriesPiece {
    let labels: Labels
    /// The labels that were dropped from the series; pieces with different dropped labels come from different HA
    /// replicas.
    let replica: Labels
    /// The encoded content: the number of exemplars, the exemplars, and then the chunks.
    private let content: [UInt8]
    /// The byte range of the metric name within `labels.key`.
    private let metric: Range<Int>

    private static let samplesPerChunk = 4096
    private static let metricName = Array(Labels.metricName.utf8)

    /// - Precondition: The samples are in order of time; histograms and exemplars are storable.
    init(
        labels: Labels,
        replica: Labels = .empty,
        samples: SampleColumns,
        exemplars: [Exemplar]
    ) {
        var chunks: [EncodedChunk] = []
        for part in Self.parts(of: samples.timestamps.count) {
            chunks.append(samples.floatChunk(part))
        }
        for part in Self.parts(of: samples.histograms.timestamps.count) {
            samples.appendHistogramChunks(part, to: &chunks)
        }
        var content: [UInt8] = []
        content.reserveCapacity(chunks.reduce(1) { $0 + $1.bytes.count + 20 })
        content.appendVarint(UInt64(exemplars.count))
        for exemplar in exemplars { ExemplarBytes.append(exemplar, after: 0, to: &content) }
        for chunk in chunks {
            content.appendSignedVarint(chunk.minTime)
            content.appendSignedVarint(chunk.maxTime)
            content.appendVarint(UInt64(chunk.count))
            content.appendSized(chunk.bytes)
        }
        self.init(labels: labels, replica: replica, content: content)
    }

    /// Decodes the bytes that ``append(to:)`` wrote, without their size prefix.
    init(decoding bytes: UnsafeRawBufferPointer) throws {
        var reader = ByteReader<StoredBytesError>(bytes)
        let labels = Labels(unchecked: Array(try reader.takeSized()))
        let replica = Labels(unchecked: Array(try reader.takeSized()))
        self.init(labels: labels, replica: replica, content: Array(try reader.takeSized()))
    }

    private init(labels: Labels, replica: Labels, content: [UInt8]) {
        self.labels = labels
        self.replica = replica
        self.content = content
        metric = labels.key.withUnsafeBufferPointer { key in
            var cursor = LabelCursor(key)
            while let (name, value) = cursor.next() {
                if name.elementsEqual(Self.metricName) {
                    return cursor.position - value.count..<cursor.position
                }
            }
            return 0..<0
        }
    }

    /// The approximate memory size in bytes.
    var memory: Int { labels.key.count + replica.key.count + content.capacity + 192 }

    /// Appends the encoded piece, prefixed with its size as an eight-byte integer.
    func append(to bytes: inout [UInt8]) {
        let start = bytes.count
        bytes.appendFixed(UInt64(0))
        bytes.appendSized(labels.key)
        bytes.appendSized(replica.key)
        bytes.appendSized(content)
        bytes.withUnsafeMutableBytes {
            $0.storeBytes(of: $0.count - start - 8, toByteOffset: start, as: Int.self)
        }
    }

    /// Appends the samples and exemplars.
    func decode(into samples: inout SampleColumns, _ exemplars: inout [Exemplar]) throws {
        try content.withUnsafeBytes { bytes in
            var reader = ByteReader<StoredBytesError>(bytes)
            for _ in 0..<(try reader.varint()) {
                let (exemplar, size) = try ExemplarBytes.read(reader.rest, after: 0)
                exemplars.append(exemplar)
                reader.offset += size
            }
            while reader.remaining > 0 {
                try ChunkView(
                    minTime: try reader.signedVarint(),
                    maxTime: try reader.signedVarint(),
                    count: Int(clamping: try reader.varint()),
                    bytes: try reader.takeSized().assumingMemoryBound(to: UInt8.self)
                ).decode(maximumCount: Self.samplesPerChunk, into: &samples)
            }
        }
    }

    /// Compares by metric name and labels, as a block does, and then by replica; negative if this piece comes first.
    func order(to other: SeriesPiece) -> Int {
        let metrics = labels.key.withUnsafeBufferPointer { own in
            other.labels.key.withUnsafeBufferPointer {
                compareBytes(.init(rebasing: own[metric]), .init(rebasing: $0[other.metric]))
            }
        }
        guard metrics == 0 else { return metrics }
        let series = labels.order(to: other.labels)
        return series != 0 ? series : replica.order(to: other.replica)
    }

    private static func parts(of count: Int) -> some Sequence<Range<Int>> {
        stride(from: 0, to: count, by: samplesPerChunk).lazy.map {
            $0..<min(count, $0 + samplesPerChunk)
        }
    }
}

extension [UInt8] {
    fileprivate mutating func appendSized(_ bytes: [UInt8]) {
        appendVarint(UInt64(bytes.count))
        append(contentsOf: bytes)
    }
}

extension ByteReader<StoredBytesError> {
    fileprivate mutating func takeSized() throws -> UnsafeRawBufferPointer {
        try take(Int(clamping: try varint()))
    }
}
