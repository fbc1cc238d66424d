/// Why bytes cannot be decoded as a chunk or as one of its columns.
///
/// Offsets are relative to the start of the input of the decoder that threw the error.
public enum ChunkError: Error, Equatable, Sendable {
    /// A field of `needed` bytes starts at `offset`, where only `available` bytes are left.
    case truncated(offset: Int, needed: Int, available: Int)
    /// The first byte has an unsupported version.
    case unsupportedVersion(found: UInt8, offset: Int)
    /// The version is known, but the encoding in the same byte is not.
    case unknownEncoding(found: UInt8, offset: Int)
    /// A varint at `offset` is longer than ten bytes or does not fit 64 bits.
    case varintTooLong(offset: Int)
    /// A field has a value that no writer of this version produces.
    case invalidField(Field, found: UInt64, offset: Int)
    /// The chunk announces `count` samples, but the caller accepts at most `limit`.
    case tooManySamples(count: UInt64, limit: Int)
    /// All samples were decoded, and `count` bytes are left at `offset`.
    case trailingBytes(count: Int, offset: Int)
    /// Timestamp number `index` is not later than the one before it.
    case timestampsNotIncreasing(index: Int)
    /// The fields of ``EncodedChunk`` (count, first or last time) differ from what its bytes contain.
    case mismatch(Field, expected: Int64, found: Int64)

    /// The field with the error.
    public enum Field: String, Sendable {
        case bitWidth
        case boundCount
        case columnSize
        case deltaOrder
        case exponent
        case exceptionCount
        case exceptionIndex
        case exceptionKind
        case maxTime
        case minTime
        case runCount
        case runLength
        case runStart
        case sampleCount
        case schema
        case spanCount
        case spanLength
        case spanOffset
        case startsSize
        case timestampStep
        case timestampsSize
        case trailingBits
    }
}
