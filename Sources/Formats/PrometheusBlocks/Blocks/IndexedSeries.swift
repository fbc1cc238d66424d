internal import MetricsModel

/// The entry of a series in an index.
package struct IndexedSeries {
    /// Where a chunk is, and which times it has.
    package struct Chunk: Equatable {
        /// The times of its first and its last sample.
        package var minTime: Int64
        package var maxTime: Int64
        /// The number of its file in the upper half, and its offset in the lower one.
        var reference: UInt64
    }

    /// The reference by which tombstones identify the series.
    var reference: UInt32 = 0
    /// The place of the entry in the file.
    var offset = 0
    /// References to symbols.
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
            // Where a faulty writer has let chunks overlap, the distance has wrapped around.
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
