import CSQLite
import ClusterInterface

extension StoreError {
    /// Creates the error for the most recent failure on a connection.
    ///
    /// - Parameter connection: The SQLite connection; nil if there was not enough memory to open it.
    init(_ connection: OpaquePointer?) {
        let code = sqlite3_extended_errcode(connection)
        let cause = "\(String(cString: sqlite3_errmsg(connection))) (SQLite code \(code))"
        // The low byte names the kind of error.
        switch code & 0xFF {
        case SQLITE_CORRUPT, SQLITE_NOTADB, SQLITE_CONSTRAINT, SQLITE_MISMATCH, SQLITE_TOOBIG:
            self = .corrupt(cause)
        case SQLITE_FULL, SQLITE_READONLY, SQLITE_PERM: self = .refused(cause)
        default: self = .unavailable(cause)
        }
    }
}
