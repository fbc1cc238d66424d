internal import MetricsModel

/// A compressed copy of decoded series, kept in case they are needed later.
///
/// Columns and label bytes are stored in one snappy block, at about 30 bytes per sample for requests from Prometheus.
/// Reading them back needs no further parsing or validation.
public struct CompactSeries: Sendable {
    /// A snappy block with the following columns in their in-memory layout, followed by the label bytes of all rows.
    ///
    /// | Columns, in order | Entries |
    /// | --- | --- |
    /// | timestamps, values, start timestamps (if any) | 8 bytes per sample in each column |
    /// | size of the label bytes, float count, histogram count | 4 bytes per row in each column |
    private let block: [UInt8]
    private let rowCount: Int
    private let sampleCount: Int
    private let startCount: Int
    private let messages: DecodedMessages

    /// The size in bytes of the series after they are decompressed.
    public let decompressedSize: Int

    /// The approximate memory use in bytes.
    public let size: Int

    public init(_ series: borrowing DecodedSeries) {
        let rows = series.rows
        rowCount = rows.count
        sampleCount = series.timestamps.count
        startCount = series.startTimestamps.count
        messages = series.messages
        var bytes: [UInt8] = []
        let keySize = rows.reduce(0) { $0 + Int($1.keySize) }
        bytes.reserveCapacity((2 * sampleCount + startCount) * 8 + rowCount * 12 + keySize)
        Self.append(series.timestamps, to: &bytes)
        Self.append(series.values, to: &bytes)
        Self.append(series.startTimestamps, to: &bytes)
        Self.append(rows.map(\.keySize), to: &bytes)
        Self.append(rows.indices.map { UInt32(series.sampleRange(ofRow: $0).count) }, to: &bytes)
        Self.append(rows.map(\.histogramCount), to: &bytes)
        for row in rows.indices {
            series.withKey(ofRow: row) { bytes.append(contentsOf: $0) }
        }
        decompressedSize = bytes.count
        // Copy the result to free unused capacity, because the compressor allocates for the worst case.
        block = SnappyBlock.compress(bytes).withUnsafeBytes { Array($0) }
        size = block.count + messages.size
    }

    private static func append<Number: BitwiseCopyable>(
        _ column: [Number],
        to bytes: inout [UInt8]
    ) {
        column.withUnsafeBytes { bytes.append(contentsOf: $0) }
    }

    /// Decompresses the stored series into `series`, replacing its content.
    public func read(into series: inout DecodedSeries) {
        do throws(SnappyError) {
            try block.span.withUnsafeBytes { block throws(SnappyError) in
                try SnappyBlock.decompress(block, limit: .max, into: &series.received)
            }
        } catch {
            preconditionFailure("a block of our own cannot be read: \(error)")
        }
        let bytes = series.received.bytes
        series.messages = messages
        series.columns.reset(bodySize: bytes.count, version: .one)
        var position = 0
        /// Returns the next column. It is aligned, because the columns of eight-byte numbers come first.
        func column<Number: BitwiseCopyable>(
            _ count: Int,
            _: Number.Type
        ) -> UnsafeBufferPointer<Number> {
            let end = position + count * MemoryLayout<Number>.stride
            defer { position = end }
            return UnsafeRawBufferPointer(rebasing: bytes[position..<end])
                .bindMemory(to: Number.self)
        }
        series.columns.timestamps.append(contentsOf: column(sampleCount, Int64.self))
        series.columns.values.append(contentsOf: column(sampleCount, Double.self))
        series.columns.startTimestamps.append(contentsOf: column(startCount, Int64.self))
        let keySizes = column(rowCount, UInt32.self)
        let sampleCounts = column(rowCount, UInt32.self)
        let histogramCounts = column(rowCount, UInt32.self)
        var sampleEnd: UInt32 = 0
        for row in 0..<rowCount {
            sampleEnd += sampleCounts[row]
            series.columns.rows.append(
                DecodedWriteRequest.Row(
                    keyOffset: UInt32(position),
                    keySize: keySizes[row],
                    sampleEnd: sampleEnd,
                    histogramCount: histogramCounts[row],
                    isNormalised: false
                )
            )
            position += Int(keySizes[row])
        }
    }
}
