public import MetricsModel

/// Reads the columns of a chunk.
typealias ColumnReader = ByteReader<ChunkError>

extension ChunkError: ByteReadingError {}

extension ColumnReader {
    /// Reads the first byte of a column: the format version in the high four bits, the encoding in the low four.
    mutating func encoding<Encoding: RawRepresentable<UInt8>>(
        version: UInt8
    ) throws(ChunkError) -> Encoding {
        let header = try byte()
        guard header &>> 4 == version else {
            throw .unsupportedVersion(found: header &>> 4, offset: 0)
        }
        guard let encoding = Encoding(rawValue: header & 0x0F) else {
            throw .unknownEncoding(found: header & 0x0F, offset: 0)
        }
        return encoding
    }

    /// Throws if there are bytes after the last field.
    func finish() throws(ChunkError) {
        guard remaining == 0 else { throw .trailingBytes(count: remaining, offset: offset) }
    }
}
