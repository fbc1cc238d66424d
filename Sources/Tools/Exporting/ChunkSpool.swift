internal import ChunkCoding
internal import Glibc
internal import MetricsModel
internal import PrometheusBlocks

/// Buffers the chunks of one block in an unlinked temporary file, until they are written in series order.
final class ChunkSpool {
    private let file: OutputFile
    private var pending: [UInt8] = []
    /// The byte ranges of each series' chunks in the temporary file.
    private var byteRanges: [Labels: [Range<Int>]] = [:]
    /// The approximate memory in bytes that the series need, including the block index that will be built from them.
    private(set) var memorySize = 0

    /// The number of buffered bytes that triggers a write.
    private static let partSize = 1 << 20

    init(in folder: String) throws {
        let path = folder + "/chunks.tmp"
        file = try OutputFile(creating: path)
        unlink(path)
    }

    /// Adds chunks to a series; they must be later in time than the chunks already added to it.
    func add(_ chunks: [PrometheusChunk], of labels: Labels) throws {
        let start = file.size + pending.count
        for chunk in chunks {
            pending.append(chunk.encoding.rawValue)
            pending.appendSignedVarint(chunk.minTime)
            pending.appendSignedVarint(chunk.maxTime)
            pending.appendVarint(UInt64(chunk.bytes.count))
            pending += chunk.bytes
        }
        memorySize += byteRanges[labels] == nil ? 2 * labels.key.count + 400 : 32
        byteRanges[labels, default: []].append(start..<file.size + pending.count)
        if pending.count >= Self.partSize { try flush() }
    }

    /// Writes all chunks as a block.
    func write(_ id: ULID, to output: PrometheusBlockWriter.Output) throws {
        try flush()
        let series = byteRanges.sorted { $0.key < $1.key }
        try PrometheusBlockWriter.write(
            id,
            series: series.map(\.key),
            chunks: { index in
                try Task.checkCancellation()
                let chunks = try series[index].value.flatMap(chunks(at:))
                guard zip(chunks, chunks.dropFirst()).allSatisfy({ $0.maxTime < $1.minTime }) else {
                    throw ExportError("the server has sent \(series[index].key) twice")
                }
                return chunks
            },
            to: output
        )
    }

    private func flush() throws {
        try file.append(pending)
        pending.removeAll(keepingCapacity: true)
    }

    private func chunks(at place: Range<Int>) throws -> [PrometheusChunk] {
        try file.bytes(in: place).withUnsafeBytes { bytes in
            var reader = ByteReader<PrometheusFormatError>(bytes)
            var chunks: [PrometheusChunk] = []
            while reader.remaining > 0 {
                guard let encoding = PrometheusChunk.Encoding(rawValue: try reader.byte()) else {
                    throw ExportError("a temporary file has changed")
                }
                chunks.append(
                    PrometheusChunk(
                        encoding: encoding,
                        minTime: try reader.signedVarint(),
                        maxTime: try reader.signedVarint(),
                        bytes: Array(try reader.take(Int(clamping: try reader.varint())))
                    )
                )
            }
            return chunks
        }
    }
}
