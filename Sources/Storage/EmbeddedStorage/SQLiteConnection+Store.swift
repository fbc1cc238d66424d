import ClusterInterface
import Glibc
import StorageSchema

/// The connections of a store.
extension SQLiteConnection {
    /// The size in bytes to which the main writer truncates SQLite's write-ahead log.
    ///
    /// During a large transaction, the log can temporarily grow beyond this size.
    private static let logSize = 16 << 20
    /// The log size in bytes at which the main writer checkpoints the log into the database file.
    private static let copiedLogSize = 4 << 20

    /// Opens the connection that writes, and creates the file if needed.
    static func writer(
        of path: String,
        _ settings: EmbeddedSettings
    ) throws -> SQLiteConnection {
        let connection = try SQLiteConnection(
            path: path,
            isReadOnly: false,
            busyTimeout: settings.busyTimeout
        )
        // Pages are large because SQLite makes a system call for each page that it reads, and most reads fetch whole
        // slabs (64 KiB rows of block bytes). Incremental auto-vacuum lets the file shrink after blocks have been
        // removed. An existing file keeps its settings.
        if try connection.number("pragma page_count") == 0 {
            try connection.run("pragma page_size = 16384; pragma auto_vacuum = incremental")
        }
        let mode = try connection.startLog(until: .now + settings.busyTimeout)
        guard mode == "wal" else {
            throw StoreError.unavailable("\(path) cannot have a write-ahead log")
        }
        // Use `synchronous = FULL`, which syncs with each commit; there is one commit per block. NORMAL would sync only
        // at checkpoints, so a power failure would lose the last commits. That would lose acknowledged samples, because
        // the ingester deletes segments of its log after a commit. EXTRA would only add a sync that WAL mode does not
        // need.
        try connection.run("pragma synchronous = full; pragma foreign_keys = on")
        let copiedPages = copiedLogSize / (try connection.number("pragma page_size"))
        // Only the main writer checkpoints: SQLite before 3.51.3 can lose commits if two connections run checkpoints.
        try connection.run(
            settings.isMainWriter
                ? "pragma journal_size_limit = \(logSize); pragma wal_autocheckpoint = \(copiedPages)"
                : "pragma wal_autocheckpoint = 0"
        )
        return connection
    }

    static func reader(
        of path: String,
        _ settings: EmbeddedSettings
    ) throws -> SQLiteConnection {
        let connection = try SQLiteConnection(
            path: path,
            isReadOnly: true,
            busyTimeout: settings.busyTimeout
        )
        // Use a page cache of only 256 KiB. All block bytes pass through the page cache, so reads are faster if the
        // page cache fits into the CPU cache.
        try connection.run("pragma cache_size = -256")
        return connection
    }

    /// The value of a pragma that has one number.
    func number(_ pragma: SQLStatement) throws -> Int {
        try query(pragma) { try $0.count(0) }.first ?? 0
    }

    /// Switches the file to WAL mode, retrying until the deadline.
    ///
    /// Retries are needed because, if several connections switch at the same time, SQLite refuses all but one without
    /// waiting.
    ///
    /// - Returns: The journal mode of the file.
    private func startLog(until deadline: ContinuousClock.Instant) throws -> String? {
        while true {
            do {
                return try query("pragma journal_mode = wal") { try $0.text(0) }.first
            } catch {
                guard wasBusy, .now < deadline else { throw error }
                usleep(1000)
            }
        }
    }
}
