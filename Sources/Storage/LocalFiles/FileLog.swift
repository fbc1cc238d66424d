package import ClusterInterface
internal import Glibc
internal import Machine
package import MetricsModel
internal import Synchronization
package import WriteAheadLog

/// A write-ahead log in a directory of segment files, written by one thread.
///
/// Records of all callers are written in the order of ``append(_:encodedFor:)``. Records that arrive together share one
/// write and one sync. After a failed write or sync the file is not used any more: all tickets that are not yet durable
/// fail with the cause, and so do later ones, until ``restart()`` begins a new file.
package final class FileLog: SampleLog {
    /// When records are synced to stable storage.
    package enum Sync: Sendable, Equatable {
        /// Records are synced before the append is acknowledged.
        ///
        /// Acknowledged records survive a power failure.
        case batch
        /// Records are synced at most this long after the append is acknowledged.
        ///
        /// Until then records survive the end of the process, but not a power failure.
        case interval(Duration)
        /// Records are synced when the operating system decides to, when a segment ends, and when the log is closed.
        case off
    }

    /// The default size in bytes of a segment file.
    package static let defaultSegmentSize = 64 << 20
    /// The maximum number of bytes that may wait to be written; see ``hasRoom``.
    package static let defaultQueueSize = 64 << 20

    package let earlierTrims: [TenantID: TenantTrim]

    private let directory: LogDirectory
    private let queue: LogQueue
    private let firstSegment: UInt64
    private let mode: Sync
    private let segmentSize: Int
    private let calls: LogFileCalls
    private let counters = LogCounters()
    private let finished = Semaphore()
    /// Held while the log restarts, closes or writes a ``TenantTrim``.
    private let changing = Mutex(())

    /// Opens a log directory and begins a new segment after the existing ones.
    ///
    /// - Parameters:
    ///   - directory: The path of the directory, which is created if it does not exist.
    ///   - segmentSize: The usual size in bytes of a full segment. A segment with many series definitions may grow
    ///     larger, and a record that does not fit begins a new segment.
    ///   - queueSize: The number of bytes waiting to be written at which ``hasRoom`` becomes false.
    /// - Throws: ``FileLogError``.
    package convenience init(
        directory: String,
        sync: Sync = .batch,
        segmentSize: Int = defaultSegmentSize,
        queueSize: Int = defaultQueueSize
    ) throws {
        try self.init(
            directory: directory,
            sync: sync,
            segmentSize: segmentSize,
            queueSize: queueSize,
            calls: .posix
        )
    }

    init(
        directory path: String,
        sync: Sync,
        segmentSize: Int,
        queueSize: Int,
        calls: LogFileCalls
    ) throws(FileLogError) {
        let directory = try LogDirectory(path)
        try directory.removeUnfinished()
        // Delete checkpoints whose segment is gone. A new segment could reuse the missing segment's number, and the old
        // checkpoint would then seem to belong to the new segment.
        try directory.removeLostCheckpoints()
        try directory.extent.adopt(try directory.segments(), calls)
        // The extent file records which segments should exist. Continue after the last segment that it lists, even if
        // that segment is missing on disk, because reusing the missing segment's number would hide the loss.
        firstSegment = (directory.extent.segments.last ?? 0) + 1
        earlierTrims = try directory.readTrims(before: firstSegment, calls)
        let file = try SegmentFile.create(
            number: firstSegment,
            salt: .random(in: .min ... .max),
            capacity: segmentSize,
            in: directory,
            calls
        )
        self.directory = directory
        self.segmentSize = segmentSize
        self.calls = calls
        mode = sync
        queue = LogQueue(
            firstSegment: firstSegment,
            segmentCapacity: segmentSize,
            maximumWaitingSize: queueSize
        )
        try startWriting(file)
    }

    private func startWriting(_ file: consuming SegmentFile) throws(FileLogError) {
        let finished = finished
        var writer: LogWriter? = LogWriter(
            queue: queue,
            directory: directory,
            sync: mode,
            segmentCapacity: segmentSize,
            file: file,
            calls,
            counters
        )
        try SystemThread.startForLog {
            if var taken = writer.take() { taken.run() }
            finished.signal()
        }
    }

    deinit { queue.close() }

    package var currentSegment: UInt64 { queue.currentSegment }

    package var end: LogPosition { queue.end }

    package func append(
        _ record: [UInt8],
        definitionsSize: Int,
        encodedFor segment: UInt64
    ) -> LogTicket? {
        queue.append(record, definitionsSize: definitionsSize, encodedFor: segment)
    }

    package func waitUntilDurable(_ ticket: LogTicket) async throws {
        try await queue.waitUntilDurable(ticket)
    }

    @discardableResult
    package func rotate() -> LogTicket { queue.rotate() }

    package func removeSegments(below segment: UInt64) { queue.removeSegments(below: segment) }

    package func trim(_ tenant: TenantID, to trim: TenantTrim) throws {
        try changing.withLock { _ in
            // Do not write after the log is closed, because the directory may then belong to another process.
            if let failure { throw failure }
            try directory.write(trim, of: tenant, calls)
        }
    }

    /// Whether the number of bytes waiting to be written is below the limit, which means that the disk keeps up.
    ///
    /// Callers check this before they accept a request. An append itself never fails for lack of room, because a sample
    /// that is in a head must also be in the log.
    package var hasRoom: Bool { queue.hasRoom }

    /// Why the log accepts no more records; nil if it does.
    package var failure: FileLogError? { queue.failure }

    package var failureReason: String? { failure.map(String.init(describing:)) }

    package var statistics: LogStatistics { counters.value }

    package func restart() throws {
        try changing.withLock { _ in
            guard let failure else { return }
            guard failure != .closed else { throw failure }
            try directory.removeSegments(below: .max, calls)
            try directory.removeUnfinished()
            let number = queue.currentSegment + 1
            let file = try SegmentFile.create(
                number: number,
                salt: .random(in: .min ... .max),
                capacity: segmentSize,
                in: directory,
                calls
            )
            // Wait until the writer thread that failed has exited.
            finished.wait()
            queue.restart(in: number)
            do throws(FileLogError) {
                try startWriting(file)
            } catch {
                queue.fail(error)
                finished.signal()
                throw error
            }
        }
    }

    /// Writes and syncs all records and releases the directory.
    ///
    /// Later appends fail.
    ///
    /// The call returns when closing has finished or failed; ``failure`` reports the cause. It may be called more than
    /// once.
    package func close() {
        changing.withLock { _ in
            queue.close()
            finished.wait()
            directory.release()
            finished.signal()
        }
    }

    package func beginCheckpoint(from start: LogPosition) throws -> (any CheckpointWriter)? {
        try CheckpointFile(of: start.segment, in: directory, calls)
    }

    /// Reads the newest checkpoint of the segments that existed before this log was opened.
    ///
    /// - Parameter visit: Called with the bytes of each record.
    /// - Returns: The size of the checkpoint in bytes; nil if there is none.
    /// - Throws: Any error that `visit` throws, ``FileLogError``, or ``DamagedCheckpoint``.
    package func readCheckpoint(_ visit: (UnsafeRawBufferPointer) throws -> Void) throws -> Int? {
        try CheckpointFile.read(before: firstSegment, in: directory, calls, visit)
    }

    /// Returns the numbers of the existing segments in a range, and a report that lists the missing segments.
    package func segments(
        in range: Range<UInt64>
    ) throws -> (numbers: [UInt64], report: ReplayReport) {
        let (present, missing) = try LogReplay.segments(of: directory, in: range)
        var report = ReplayReport()
        report.missing = missing
        return (present, report)
    }

    /// Reads a segment, either from its beginning or from a given record.
    ///
    /// Its records are processed by other threads while reading continues.
    ///
    /// Returns when all records have been processed.
    ///
    /// - Parameters:
    ///   - start: The position of the first record to read, or the beginning of the segment.
    ///   - threads: Number of threads that process records, besides the calling thread, which reads.
    ///   - isStopped: Called repeatedly; when it returns true, the rest is not read.
    ///   - visit: Called with each record and its position. Records of the same tenant arrive in order, one at a
    ///     time; records of different tenants may arrive at the same time.
    package func replay(
        from start: LogPosition,
        threads: Int,
        isStopped: () -> Bool = { false },
        visit: @escaping @Sendable (_ record: LogRecord, _ position: LogPosition) -> Void
    ) throws -> ReplayReport {
        let lanes = try ReplayThreads(count: threads, visit: visit)
        defer { lanes.finish() }
        return try LogReplay.run(from: start, of: directory, calls) { record, position in
            guard !isStopped() else { throw CancellationError() }
            lanes.submit(record, at: position)
        }
    }

    /// Reads the segments that existed before this log was opened; see ``replay(directory:visit:)``.
    package func replay(
        visit: (_ record: LogRecord, _ segment: UInt64) throws -> Void
    ) throws -> ReplayReport {
        try Self.replay(directory, below: firstSegment, calls, visit)
    }

    /// Reads all segments of a directory in order.
    ///
    /// The directory must not be open in any ``FileLog``.
    ///
    /// Damaged records are skipped and reported.
    ///
    /// - Parameter visit: Called with each record and the number of its segment. The series references in a record are
    ///   valid only within that segment. If `visit` throws, the replay ends.
    /// - Throws: ``FileLogError``, or what `visit` throws.
    package static func replay(
        directory: String,
        visit: (_ record: LogRecord, _ segment: UInt64) throws -> Void
    ) throws -> ReplayReport {
        try replay(LogDirectory(directory), below: .max, .posix, visit)
    }

    private static func replay(
        _ directory: LogDirectory,
        below end: UInt64,
        _ calls: LogFileCalls,
        _ visit: (LogRecord, UInt64) throws -> Void
    ) throws -> ReplayReport {
        let (present, missing) = try LogReplay.segments(of: directory, in: 0..<end)
        var report = ReplayReport()
        report.missing = missing
        for number in present {
            let start = LogPosition(segment: number, offset: 0)
            report.add(
                try LogReplay.run(from: start, of: directory, calls) { try visit($0, $1.segment) }
            )
        }
        return report
    }
}
