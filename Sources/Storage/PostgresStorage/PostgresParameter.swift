import ClusterInterface
import StorageSchema

/// A parameter of a statement in PostgreSQL's binary format.
enum PostgresParameter {
    case value(SQLValue)
    /// `int4[]`
    case smallIntegers([Int32])
    /// `int8[]`
    case integers([Int64])
    case uuids([BlockID])

    /// The type's OID in `pg_type`, the same in every database.
    var typeID: UInt32 {
        switch self {
        case .value(.text): 25
        case .value(.integer): 20
        case .value(.bytes): 17
        case .value(.id): 2950
        case .value(.json): 3802
        case .value(.texts): 1009
        case .value(.tokens), .integers: 1016
        case .smallIntegers: 1007
        case .uuids: 2951
        }
    }

    /// Appends the parameter's binary encoding to `buffer`.
    ///
    /// - Returns: false if the parameter is NULL, in which case nothing is appended.
    func append(to buffer: inout [UInt8]) -> Bool {
        switch self {
        case .value(.integer(let value)):
            guard let value else { return false }
            Self.append(value, to: &buffer)
        case .value(.text(let text)): buffer += text.utf8
        case .value(.bytes(let bytes)): buffer += bytes
        case .value(.id(let id)): Self.append(id, to: &buffer)
        case .value(.json(let text)):
            buffer.append(1)  // Version of the format.
            buffer += text.utf8
        case .value(.texts(let texts)):
            Self.appendArrayHeader(count: texts.count, elementTypeID: 25, to: &buffer)
            for text in texts {
                Self.append(Int32(text.utf8.count), to: &buffer)
                buffer += text.utf8
            }
        case .value(.tokens(let tokens)):
            Self.appendArray(tokens.map(Int64.init), elementTypeID: 20, to: &buffer)
        case .integers(let values): Self.appendArray(values, elementTypeID: 20, to: &buffer)
        case .smallIntegers(let values): Self.appendArray(values, elementTypeID: 23, to: &buffer)
        case .uuids(let ids):
            Self.appendArrayHeader(count: ids.count, elementTypeID: 2950, to: &buffer)
            for id in ids {
                Self.append(Int32(16), to: &buffer)
                Self.append(id, to: &buffer)
            }
        }
        return true
    }

    private static func append(_ id: BlockID, to buffer: inout [UInt8]) {
        append(id.high, to: &buffer)
        append(id.low, to: &buffer)
    }

    /// Appends the header of a binary array.
    ///
    /// The header holds the number of dimensions, the flags and the element type. For a non-empty array, the length and
    /// the lower bound follow.
    private static func appendArrayHeader(
        count: Int,
        elementTypeID: UInt32,
        to buffer: inout [UInt8]
    ) {
        append(Int32(count == 0 ? 0 : 1), to: &buffer)
        append(Int32(0), to: &buffer)
        append(elementTypeID, to: &buffer)
        guard count > 0 else { return }
        append(Int32(count), to: &buffer)
        append(Int32(1), to: &buffer)
    }

    private static func appendArray<Value: FixedWidthInteger>(
        _ values: [Value],
        elementTypeID: UInt32,
        to buffer: inout [UInt8]
    ) {
        appendArrayHeader(count: values.count, elementTypeID: elementTypeID, to: &buffer)
        for value in values {
            append(Int32(Value.bitWidth / 8), to: &buffer)
            append(value, to: &buffer)
        }
    }

    private static func append<Value: FixedWidthInteger>(_ value: Value, to buffer: inout [UInt8]) {
        withUnsafeBytes(of: value.bigEndian) { buffer.append(contentsOf: $0) }
    }
}
