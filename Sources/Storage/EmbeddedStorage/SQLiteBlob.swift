import CSQLite
import ClusterInterface

/// A handle for reading parts of a blob column; the handle can be moved from row to row.
///
/// It must not outlive its transaction.
final class SQLiteBlob {
    private let handle: OpaquePointer
    private let connection: OpaquePointer

    init(
        in column: String,
        of table: String,
        row: Int64,
        _ connection: OpaquePointer
    ) throws(StoreError) {
        var opened: OpaquePointer?
        let code = sqlite3_blob_open(connection, "main", table, column, row, 0, &opened)
        guard code == SQLITE_OK, let handle = opened else { throw StoreError(connection) }
        self.handle = handle
        self.connection = connection
    }

    deinit { sqlite3_blob_close(handle) }

    /// The size of the value, in bytes.
    var size: Int { Int(sqlite3_blob_bytes(handle)) }

    /// Moves to another row, which is faster than opening a new handle.
    func move(toRow row: Int64) throws(StoreError) {
        guard sqlite3_blob_reopen(handle, row) == SQLITE_OK else { throw StoreError(connection) }
    }

    /// Fills `target` with the bytes from an offset on.
    func read(from offset: Int, into target: UnsafeMutableRawBufferPointer) throws(StoreError) {
        let (start, count) = (target.baseAddress, Int32(target.count))
        guard sqlite3_blob_read(handle, start, count, Int32(offset)) == SQLITE_OK else {
            throw StoreError(connection)
        }
    }
}
