/// Reads the pieces in a part of a temporary file, one after the other.
struct PieceReader {
    private let file: TemporaryFile
    private let bufferSize: Int
    /// The part of the file that is not in the buffer yet.
    private var unread: Range<Int>
    private var buffer: [UInt8] = []
    private var offset = 0

    /// - Parameter bufferSize: The number of bytes that are read at a time, unless a piece is larger.
    init(_ file: TemporaryFile, _ range: Range<Int>, bufferSize: Int) {
        self.file = file
        self.bufferSize = bufferSize
        unread = range
    }

    mutating func next() throws -> SeriesPiece? {
        guard offset < buffer.count || !unread.isEmpty else { return nil }
        let size = try take(8) { $0.loadUnaligned(as: Int.self) }
        return try take(size) { try SeriesPiece(decoding: $0) }
    }

    private mutating func take<Value>(
        _ size: Int,
        _ body: (UnsafeRawBufferPointer) throws -> Value
    ) throws -> Value {
        if buffer.count - offset < size {
            buffer.removeFirst(offset)
            offset = 0
            let more = unread.prefix(max(bufferSize, size) - buffer.count)
            try file.read(more, into: &buffer)
            unread = more.upperBound..<unread.upperBound
        }
        defer { offset += size }
        return try buffer[offset..<offset + size].withUnsafeBytes(body)
    }
}
