import ClusterInterface
import StorageSchema

/// A row of a result in PostgreSQL's binary format.
struct PostgresRow: SQLRow {
    let result: PostgresResult
    let row: Int

    /// An `int4` or `int8`.
    func optionalInteger(_ column: Int) throws -> Int64? {
        guard let bytes = result.bytes(row: row, column: column) else { return nil }
        var reader = BinaryReader(bytes: bytes, column: column)
        let value =
            bytes.count == 4
            ? Int64(try reader.number(Int32.self)) : try reader.number(Int64.self)
        try reader.requireEnd()
        return value
    }

    func text(_ column: Int) throws -> String {
        var reader = try reader(column)
        return try reader.text(count: reader.bytes.count)
    }

    func bytes(_ column: Int) throws -> [UInt8] { Array(try reader(column).bytes) }

    func id(_ column: Int) throws -> BlockID {
        var reader = try reader(column)
        let id = BlockID(high: try reader.number(), low: try reader.number())
        try reader.requireEnd()
        return id
    }

    func texts(_ column: Int) throws -> [String] {
        try array(column) { reader in
            try reader.text(count: Int(try reader.number(Int32.self)))
        }
    }

    func tokens(_ column: Int) throws -> [UInt32] {
        try array(column) { reader in
            guard try reader.number(Int32.self) == 8,
                let token = UInt32(exactly: try reader.number(Int64.self))
            else { throw StoreError.corrupt("column \(column) has a token that is out of range") }
            return token
        }
    }

    /// Reads an array of one dimension; each element begins with its size.
    private func array<Element>(
        _ column: Int,
        _ readElement: (inout BinaryReader) throws -> Element
    ) throws -> [Element] {
        var reader = try reader(column)
        let dimensions = try reader.number(Int32.self)
        _ = try reader.number(Int64.self)  // Whether it has nulls, and the type of its elements.
        guard dimensions != 0 else { return [] }
        let count = try reader.number(Int32.self)
        _ = try reader.number(Int32.self)  // The index of the first element.
        guard dimensions == 1, count >= 0, count <= reader.bytes.count / 4 else {
            throw StoreError.corrupt("column \(column) is not an array of one dimension")
        }
        var elements: [Element] = []
        elements.reserveCapacity(Int(count))
        for _ in 0..<count { elements.append(try readElement(&reader)) }
        try reader.requireEnd()
        return elements
    }

    private func reader(_ column: Int) throws -> BinaryReader {
        guard let bytes = result.bytes(row: row, column: column) else {
            throw StoreError.corrupt("column \(column) is null")
        }
        return BinaryReader(bytes: bytes, column: column)
    }
}

/// Reads the parts of one binary column value in order, such as the header and the elements of an array.
private struct BinaryReader {
    let bytes: UnsafeRawBufferPointer
    let column: Int
    private var offset = 0

    init(bytes: UnsafeRawBufferPointer, column: Int) {
        self.bytes = bytes
        self.column = column
    }

    mutating func number<Number: FixedWidthInteger>(
        _ type: Number.Type = Number.self
    ) throws
        -> Number
    {
        let size = Number.bitWidth / 8
        guard size <= bytes.count - offset else { throw wrongSize }
        defer { offset += size }
        return Number(bigEndian: bytes.loadUnaligned(fromByteOffset: offset, as: Number.self))
    }

    mutating func text(count: Int) throws -> String {
        // This check also rejects a NULL element, whose size is -1.
        guard count >= 0, count <= bytes.count - offset else { throw wrongSize }
        defer { offset += count }
        let part = UnsafeRawBufferPointer(rebasing: bytes[offset..<offset + count])
        guard let text = String(validating: part, as: UTF8.self) else {
            throw StoreError.corrupt("column \(column) is not UTF-8")
        }
        return text
    }

    func requireEnd() throws {
        guard offset == bytes.count else { throw wrongSize }
    }

    private var wrongSize: StoreError {
        .corrupt("column \(column) has an unexpected size of \(bytes.count) bytes")
    }
}
