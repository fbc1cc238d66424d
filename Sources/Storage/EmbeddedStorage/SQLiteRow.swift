import CSQLite
import ClusterInterface
import Glibc
import StorageSchema

/// The current result row of a statement.
struct SQLiteRow: SQLRow {
    let statement: OpaquePointer

    func optionalInteger(_ column: Int) throws -> Int64? {
        switch sqlite3_column_type(statement, Int32(column)) {
        case SQLITE_NULL: return nil
        case SQLITE_INTEGER: return sqlite3_column_int64(statement, Int32(column))
        default: throw StoreError.corrupt("column \(column) is not an integer")
        }
    }

    func text(_ column: Int) throws -> String {
        let bytes = try bytes(column, SQLITE_TEXT)
        guard let text = String(validating: bytes, as: UTF8.self) else {
            throw StoreError.corrupt("column \(column) is not UTF-8")
        }
        return text
    }

    func id(_ column: Int) throws -> BlockID {
        let bytes = try bytes(column, SQLITE_BLOB)
        guard bytes.count == 16 else {
            throw StoreError.corrupt("a block ID of \(bytes.count) bytes")
        }
        return BlockID(
            high: UInt64(bigEndian: bytes.loadUnaligned(as: UInt64.self)),
            low: UInt64(bigEndian: bytes.loadUnaligned(fromByteOffset: 8, as: UInt64.self))
        )
    }

    func texts(_ column: Int) throws -> [String] {
        // Split the UTF-8 bytes, because splitting a large text by characters would occupy the connection for a long
        // time.
        var text = try text(column)
        return text.withUTF8 { bytes in
            var (lines, rest) = ([String](), UnsafeRawBufferPointer(bytes))
            while let start = rest.baseAddress, !rest.isEmpty {
                let count =
                    memchr(start, 0x0A, rest.count).map { UnsafeRawPointer($0) - start }
                    ?? rest.count
                lines.append(
                    String(
                        decoding: UnsafeRawBufferPointer(start: start, count: count),
                        as: UTF8.self
                    )
                )
                rest = UnsafeRawBufferPointer(rebasing: rest.dropFirst(count + 1))
            }
            return lines
        }
    }

    /// Reads ring tokens; the schema guarantees that the blob's size is a multiple of the token size.
    func tokens(_ column: Int) throws -> [UInt32] {
        let bytes = try bytes(column, SQLITE_BLOB)
        return stride(from: 0, to: bytes.count - 3, by: 4).map { offset in
            UInt32(bigEndian: bytes.loadUnaligned(fromByteOffset: offset, as: UInt32.self))
        }
    }

    /// The bytes of a text or blob, valid until the statement advances.
    private func bytes(_ column: Int, _ type: Int32) throws -> UnsafeRawBufferPointer {
        guard sqlite3_column_type(statement, Int32(column)) == type else {
            throw StoreError.corrupt(
                "column \(column) is not a \(type == SQLITE_TEXT ? "text" : "blob")"
            )
        }
        // Get the pointer before the size, because `sqlite3_column_blob` may change the size.
        let start = sqlite3_column_blob(statement, Int32(column))
        let size = Int(sqlite3_column_bytes(statement, Int32(column)))
        return UnsafeRawBufferPointer(start: start, count: size)
    }
}
