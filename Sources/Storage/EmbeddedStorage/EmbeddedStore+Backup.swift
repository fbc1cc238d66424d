internal import ClusterInterface
internal import Glibc
internal import StorageSchema

extension EmbeddedStore {
    /// The suffix that a restore gives its files until all of them are complete.
    package static let unfinishedRestoreEnding = ".restoring"

    /// Throws if a restore was interrupted, so that a server does not start with an empty store or with the old data.
    static func requireNoRestore(of path: String) throws(StoreError) {
        guard access(path + unfinishedRestoreEnding, F_OK) == 0 else { return }
        throw .refused(
            "a restore has not finished; run engram restore again, or remove \(path)\(unfinishedRestoreEnding)"
        )
    }

    /// Copies a consistent snapshot of a file that another process may be changing.
    ///
    /// The call blocks its thread. Unlike SQLite's backup API, it does not restart whenever the file changes.
    package static func copy(_ path: String, to target: String) throws {
        try SQLiteConnection.reader(of: path, EmbeddedSettings()).execute("vacuum into \(target)")
    }

    /// Removes the auxiliary files of a store, so that its database file can be moved on its own.
    ///
    /// The main writer must have closed the store; the call throws if SQLite's write-ahead log is not empty.
    package static func makeSelfContained(_ path: String) throws {
        var status = stat()
        guard stat(path + "-wal", &status) != 0 || status.st_size == 0 else {
            throw StoreError.unavailable("SQLite could not copy its write-ahead log into \(path)")
        }
        removeAuxiliaryFiles(of: path)
    }

    /// Removes the lock file, SQLite's write-ahead log and the index of that log.
    package static func removeAuxiliaryFiles(of path: String) {
        for ending in ["-lock", "-wal", "-shm"] { unlink(path + ending) }
    }

    /// Reads the IDs of the access tokens in a file without changing the file; blocks the calling thread.
    ///
    /// - Returns: nil if the file does not belong to `cluster`, or if the version of its token list is at most
    ///   `version`. Each change to the tokens increments that version.
    package static func accessTokenIDs(
        in path: String,
        of cluster: String,
        after version: Int64
    ) throws -> [String]? {
        let file = try SQLiteConnection.reader(of: path, EmbeddedSettings())
        let clusters = try file.query("select id from cluster") { try $0.text(0) }
        let versions = try file.query("select version from access_token_changes") {
            try $0.integer(0)
        }
        guard clusters == [cluster], let found = versions.first, found > version else { return nil }
        return try file.query("select id from access_tokens") { try $0.text(0) }
    }

    /// The errors that SQLite finds in the structure of the file.
    package func structuralDamage() async throws -> [String] {
        try await read(.allTenants) {
            try $0.query("pragma integrity_check(10)") { try $0.text(0) }
        }
        .filter { $0 != "ok" }
    }

    /// The number of deletion requests that are flushed or processed.
    ///
    /// The ingester's write-ahead log no longer holds the samples that these requests delete.
    package func flushedDeletionCount() async throws -> Int {
        try await read(.allTenants) {
            try $0.query("select count(*) from deletions where phase <> 'ordered'") {
                try $0.count(0)
            }[0]
        }
    }

    /// Resets the stored log stamp, so that the store accepts a copy of the log that was made just before the store's
    /// backup.
    ///
    /// The log stamp is a number that increases as the ingester's write-ahead log grows. If a log's stamp is smaller
    /// than the stamp in the store, the log is treated as an outdated copy. Without the reset, this check could refuse
    /// the log in a backup, because that log is copied before the store.
    package func forgetLogStamp() async throws {
        try await write(.cluster) { _ = try $0.execute("update cluster set log_stamp = 0") }
    }
}
