internal import MetricsModel

/// The entry of a series in an index.
package struct IndexedSeries {
    /// The location and the time range of a chunk.
    package struct Chunk: Equatable {
        /// The timestamp of the chunk's first sample; `maxTime` is that of its last sample.
        package var minTime: Int64
        package var maxTime: Int64
        /// The number of the chunk file in the upper 32 bits, and the offset within it in the lower 32 bits.
        var reference: UInt64
    }

    /// The reference by which tombstones identify the series.
    var reference: UInt32 = 0
    /// The offset of the entry in the index file.
    var offset = 0
    /// The labels, with each name and value as a reference into the symbol table.
    private(set) var labels: [(name: UInt64, value: UInt64)] = []
    package private(set) var chunks: [Chunk] = []

    package init() {}

    /// Replaces labels and chunks with those of an entry.
    mutating func read(from reader: inout FieldReader) throws(PrometheusFormatError) {
        labels.removeAll(keepingCapacity: true)
        chunks.removeAll(keepingCapacity: true)
        for _ in 0..<(try reader.count(of: "labels")) {
            labels.append((try reader.varint(), try reader.varint()))
        }
        var chunk = Chunk(minTime: 0, maxTime: 0, reference: 0)
        for number in 0..<(try reader.count(of: "chunks")) {
            // Use wrapping addition: if a faulty writer let chunks overlap, the unsigned delta has wrapped around.
            chunk.minTime =
                number == 0
                ? try reader.signedVarint()
                : chunk.maxTime &+ Int64(bitPattern: try reader.varint())
            chunk.maxTime = chunk.minTime &+ Int64(bitPattern: try reader.varint())
            chunk.reference &+=
                number == 0 ? try reader.varint() : UInt64(bitPattern: try reader.signedVarint())
            guard chunk.minTime <= chunk.maxTime else {
                throw reader.failure("a chunk ends before it begins")
            }
            chunks.append(chunk)
        }
    }
}
