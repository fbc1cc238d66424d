/// Why bytes are not a valid protobuf message.
public struct WireError: Error, Equatable, CustomStringConvertible {
    /// The position of the fault in the decompressed body, or in the series' label bytes.
    public var offset: Int
    public var problem: Problem

    public init(_ problem: Problem, at offset: Int) {
        self.problem = problem
        self.offset = offset
    }

    public var description: String { "\(problem.description) (at byte \(offset))" }

    /// The kind of error at this position.
    public enum Problem: Error, Equatable, CustomStringConvertible {
        /// The message ends inside a field.
        case truncated
        /// A varint has more than ten bytes, or more than 64 bits.
        case varintTooLong
        /// The length of a field is larger than the rest of its message.
        case lengthOutOfBounds(length: UInt64, available: Int)
        /// A field number is outside the valid range of 1 to 2²⁹ − 1.
        case invalidFieldNumber(UInt64)
        /// The field is a group, or has an undefined wire type.
        case unsupportedWireType(UInt8)
        /// A known field has a wire type that it must not have.
        case unexpectedWireType(field: UInt32, found: UInt8)
        case tooManySeries(limit: Int)
        case tooManySamples(limit: Int)
        case tooManySymbols(limit: Int)
        /// The label bytes of all series, assembled from symbols, are above the limit.
        case keysTooLarge(limit: Int)
        /// A series or an exemplar has too many labels.
        case tooManyLabels(limit: Int)
        /// The request has no symbol with this number.
        case symbolOutOfRange(reference: UInt64, count: Int)
        /// The count of symbol numbers is odd, although each label needs two.
        case oddReferenceCount(Int)
        /// Symbol 0 is not empty, although the protocol requires it to be the empty string.
        case firstSymbolNotEmpty(size: Int)
        /// The field exists only in remote write 1.0.
        case fieldOfVersionOne(UInt32)
        /// The body is too long for 32-bit offsets.
        case bodyTooLarge(size: Int)

        public var description: String {
            switch self {
            case .truncated: "message is truncated"
            case .varintTooLong: "varint is longer than 64 bits"
            case .lengthOutOfBounds(let length, let available):
                "field has \(length) bytes, but only \(available) are left"
            case .invalidFieldNumber(let number): "invalid field number \(number)"
            case .unsupportedWireType(let type): "unsupported wire type \(type)"
            case .unexpectedWireType(let field, let found):
                "field \(field) has the unexpected wire type \(found)"
            case .tooManySeries(let limit): "more than \(limit) series in one request"
            case .tooManySamples(let limit): "more than \(limit) samples in one request"
            case .tooManySymbols(let limit): "more than \(limit) symbols in one request"
            case .keysTooLarge(let limit):
                "labels of all series have more than \(limit) bytes in one request"
            case .tooManyLabels(let limit): "more than \(limit) labels in one series"
            case .symbolOutOfRange(let reference, let count):
                "symbol \(reference) does not exist, the request has \(count)"
            case .oddReferenceCount(let count):
                "\(count) symbol numbers, but each label needs two"
            case .firstSymbolNotEmpty(let size):
                "symbol 0 has \(size) bytes, but it must be the empty string"
            case .fieldOfVersionOne(let field):
                "field \(field) belongs to remote write 1.0 (prometheus.WriteRequest), but the request "
                    + "is declared as 2.0 (io.prometheus.write.v2.Request)"
            case .bodyTooLarge(let size): "body has \(size) bytes"
            }
        }
    }
}
