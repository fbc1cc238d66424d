import CSQLite
import ClusterInterface
import StorageSchema

/// A prepared statement.
final class SQLiteStatement {
    private let handle: OpaquePointer

    /// The value of `SQLITE_TRANSIENT`, which tells SQLite to copy a bound value.
    private static let copying = unsafeBitCast(-1, to: sqlite3_destructor_type.self)

    /// - Parameter connection: The SQLite connection, which must stay open as long as the statement exists.
    init(_ text: String, _ connection: OpaquePointer) throws(StoreError) {
        var prepared: OpaquePointer?
        let flags = UInt32(SQLITE_PREPARE_PERSISTENT)
        let code = sqlite3_prepare_v3(connection, text, -1, flags, &prepared, nil)
        guard code == SQLITE_OK, let handle = prepared else { throw StoreError(connection) }
        self.handle = handle
    }

    deinit { sqlite3_finalize(handle) }

    /// Runs the statement with values for its parameters, and calls `body` for each row.
    func run(_ values: [SQLValue], _ body: (SQLiteRow) throws -> Void) throws {
        defer {
            sqlite3_reset(handle)
            sqlite3_clear_bindings(handle)
        }
        try bind(values[...]) {
            while true {
                switch sqlite3_step(handle) {
                case SQLITE_ROW: try body(SQLiteRow(statement: handle))
                case SQLITE_DONE: return
                default: throw StoreError(sqlite3_db_handle(handle))
                }
            }
        }
    }

    /// Binds the values to the statement's parameters in order, and calls `body`.
    ///
    /// SQLite copies every value except `.bytes` values. Those are not copied, and stay bound only while `body` runs.
    private func bind(_ values: ArraySlice<SQLValue>, _ body: () throws -> Void) throws {
        var rest = values
        while let value = rest.popFirst() {
            // SQLite numbers parameters from 1. After `popFirst()`, `rest.startIndex` is the value's index plus 1,
            // which is its parameter number.
            let parameter = Int32(rest.startIndex)
            switch value {
            case .integer(let number?): try check(sqlite3_bind_int64(handle, parameter, number))
            case .integer(nil): try check(sqlite3_bind_null(handle, parameter))
            case .text(let text), .json(let text): try copy(text, parameter)
            case .texts(let texts): try copy(texts.joined(separator: "\n"), parameter)
            case .id(let id): try copy([id.high.bigEndian, id.low.bigEndian], parameter)
            case .tokens(let tokens): try copy(tokens.map(\.bigEndian), parameter)
            case .bytes(let bytes):
                return try bytes.withUnsafeBytes { bytes in
                    try set(bytes, parameter, nil)
                    try bind(rest, body)
                }
            }
        }
        try body()
    }

    private func copy(_ text: String, _ parameter: Int32) throws {
        let size = UInt64(text.utf8.count)
        let encoding = UInt8(SQLITE_UTF8)
        try check(sqlite3_bind_text64(handle, parameter, text, size, Self.copying, encoding))
    }

    private func copy(_ numbers: [some FixedWidthInteger], _ parameter: Int32) throws {
        try numbers.withUnsafeBytes { try set($0, parameter, Self.copying) }
    }

    private func set(
        _ bytes: UnsafeRawBufferPointer,
        _ parameter: Int32,
        _ destructor: sqlite3_destructor_type?
    ) throws {
        // An empty buffer may have a null pointer, which SQLite would bind as NULL.
        guard !bytes.isEmpty else {
            return try check(sqlite3_bind_zeroblob(handle, parameter, 0))
        }
        let size = UInt64(bytes.count)
        try check(sqlite3_bind_blob64(handle, parameter, bytes.baseAddress, size, destructor))
    }

    private func check(_ code: Int32) throws(StoreError) {
        guard code == SQLITE_OK else { throw StoreError(sqlite3_db_handle(handle)) }
    }
}
