/// The error for an invalid encoding of a histogram, exemplar or metadata; offsets count from the start of the input.
public enum StoredBytesError: Error, Equatable, Sendable {
    case truncated(offset: Int)
    /// The named field has a value that is never written; `offset` is either the start or the end of that field.
    case invalidField(String, offset: Int)
}

extension StoredBytesError: ByteReadingError {
    @usableFromInline
    package static func truncated(offset: Int, needed: Int, available: Int) -> Self {
        .truncated(offset: offset)
    }

    @usableFromInline
    package static func varintTooLong(offset: Int) -> Self {
        .invalidField("varint", offset: offset)
    }
}

extension ByteReader<StoredBytesError> {
    /// Reads a length prefix, which must not exceed `limit`, and returns that many bytes without copying them.
    mutating func sized(
        _ field: String,
        limit: Int
    ) throws(StoredBytesError) -> UnsafeRawBufferPointer {
        let start = offset
        let size = try varint()
        guard size <= UInt64(limit) else { throw .invalidField(field, offset: start) }
        return try take(Int(size))
    }
}
