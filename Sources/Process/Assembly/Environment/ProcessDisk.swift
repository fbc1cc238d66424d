package import ClusterInterface
package import LocalFiles
package import WriteAheadLog

/// The files that a process keeps across restarts.
package protocol ProcessDisk: Sendable {
    /// Opens the write-ahead log, and locks the disk for this process.
    ///
    /// - Parameter queueSize: The maximum number of bytes that wait to be written.
    func openLog(sync: FileLog.Sync, queueSize: Int) throws -> any ReplayableLog

    /// Reads the identity of the open log, or creates a new identity if the log has no segments from an earlier
    /// process.
    func openLogIdentity(hasSegments: Bool) throws -> any LogIdentity

    func openFlushArchive() -> any FlushArchive

    /// Opens a cache of at most `size` bytes; nil if the disk has no room for one.
    func openBlockCache(size: Int) throws -> (any BlockBytesCache)?

    /// The text of a small file; nil if it does not exist, and empty if it cannot be read.
    func text(of name: String) -> String?

    /// Replaces a small file as a whole; nil removes it, if it exists.
    func setText(_ text: String?, of name: String) throws

    /// Makes the changes of ``setText(_:of:)`` survive a power failure.
    func syncTexts() throws
}

/// A write-ahead log that can also be read; `FileLog` describes the calls.
package protocol ReplayableLog: SampleLog {
    var statistics: LogStatistics { get }

    func segments(in range: Range<UInt64>) throws -> (numbers: [UInt64], report: ReplayReport)

    func readCheckpoint(_ visit: (UnsafeRawBufferPointer) throws -> Void) throws -> Int?

    /// Replays one segment from `start`: one worker reads the records, and `threads` other threads call `visit`.
    func replay(
        from start: LogPosition,
        on workers: any WorkerPool,
        threads: Int,
        visit: @escaping @Sendable (LogRecord, LogPosition) -> Void
    ) async throws -> ReplayReport

    func close()
}

/// The random ID of a log and the state saved with it; `LogIdentityFile` documents the members.
package protocol LogIdentity: Sendable {
    var id: String { get }
    var initial: LogIdentityFile.State { get }
    var state: LogIdentityFile.State { get }

    func save(_ change: (inout LogIdentityFile.State) -> Void) throws
}
