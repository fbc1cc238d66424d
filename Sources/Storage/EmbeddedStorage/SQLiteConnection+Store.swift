import ClusterInterface
import Glibc
import StorageSchema

/// The connections of a store.
extension SQLiteConnection {
    /// Size of the write-ahead log that a main writer keeps, in bytes; a larger transaction makes the log larger for a
    /// while.
    private static let logSize = 16 << 20
    /// Bytes of the log at which a main writer copies it into the file.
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
        // SQLite makes a system call for each page that it reads, and most reads are of whole slabs. The vacuum lets the
        // file shrink after blocks were removed. An existing file keeps its settings.
        if try connection.number("pragma page_count") == 0 {
            try connection.run("pragma page_size = 16384; pragma auto_vacuum = incremental")
        }
        let mode = try connection.startLog(until: .now + settings.busyTimeout)
        guard mode == "wal" else {
            throw StoreError.unavailable("\(path) cannot have a write-ahead log")
        }
        // NORMAL would sync only at checkpoints: a power failure would lose the last commits. The ingester deletes
        // segments of its log after a commit, so acknowledged samples would be lost. FULL syncs with each commit, of
        // which there is one per block. EXTRA would only add a sync that WAL mode does not need.
        try connection.run("pragma synchronous = full; pragma foreign_keys = on")
        let copiedPages = copiedLogSize / (try connection.number("pragma page_size"))
        // SQLite before 3.51.3 can lose commits if two connections copy the log into the file.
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
        // In KiB. All bytes of blocks pass through this cache, which is faster if it fits into that of the processor.
        try connection.run("pragma cache_size = -256")
        return connection
    }

    /// The value of a pragma that has one number.
    func number(_ pragma: SQLStatement) throws -> Int {
        try query(pragma) { try $0.count(0) }.first ?? 0
    }

    /// Gives a new file its write-ahead log.
    ///
    /// If several connections do this at the same time, SQLite refuses all but one without waiting.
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
