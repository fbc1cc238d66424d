import CSQLite
import ClusterInterface

extension StoreError {
    /// The store error for what failed last on a connection.
    ///
    /// - Parameter connection: nil if there was no memory for one.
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
