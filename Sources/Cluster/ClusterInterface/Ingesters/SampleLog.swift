public import MetricsModel

/// The write-ahead log, which makes samples durable before they are acknowledged.
///
/// It consists of numbered segments that hold records. The target `WriteAheadLog` encodes the records. A record names
/// its series by references that are valid only within one segment, so the caller says for which segment it encoded the
/// record.
public protocol SampleLog: Sendable {
    /// The segment that gets new records; numbers only grow.
    var currentSegment: UInt64 { get }

    /// Whether the disk keeps up with the queued records.
    ///
    /// Check this before accepting a request, because appending never fails.
    var hasRoom: Bool { get }

    /// Why the log accepts no records until ``restart()``; nil if it does.
    var failureReason: String? { get }

    /// Queues a record after all earlier ones; cheap enough to be called under the lock that orders appends.
    ///
    /// - Parameter definitionsSize: The number of bytes in the record that define series references. A segment with
    ///   many definitions is allowed to grow longer, because the next segment has to repeat them.
    /// - Returns: A ticket to wait for. The result is nil if `segment` is no longer current, and the caller then has to
    ///   encode the record again.
    func append(
        _ record: [UInt8],
        definitionsSize: Int,
        encodedFor segment: UInt64
    ) -> LogTicket?

    /// Returns once the record is as durable as the sync mode promises (`batch`: after fsync).
    ///
    /// - Throws: The reason why the log cannot write; the failure lasts until ``restart()``.
    func waitUntilDurable(_ ticket: LogTicket) async throws

    /// Starts a new segment.
    ///
    /// - Returns: A ticket. In every sync mode, waiting for this ticket returns only when the previous segment is on
    ///   stable storage.
    @discardableResult
    func rotate() -> LogTicket

    /// Deletes all segments with smaller numbers, but never the current one.
    func removeSegments(below segment: UInt64)

    /// Records durably, outside of the segments, that a tenant's older records must not be replayed.
    ///
    /// The call blocks the thread.
    func trim(_ tenant: TenantID, to trim: TenantTrim) throws

    /// The trims that earlier runs of the ingester have saved with ``trim(_:to:)``.
    var earlierTrims: [TenantID: TenantTrim] { get }

    /// Resumes writing after a failure: deletes all segments and starts a new one.
    ///
    /// It does nothing if the log has not failed.
    ///
    /// Call it only when everything in memory is flushed. After a failure, a head may hold samples that are in no log
    /// record. If these samples were still in the head when the client resends them, the head would acknowledge them as
    /// already stored, although they are not durable.
    ///
    /// - Throws: If the log is closed, if the old segments cannot be deleted, or if the new segment cannot be started.
    ///   The log then still accepts no records, but the old segments may already be gone.
    func restart() throws

    /// The position after the last record that was appended.
    var end: LogPosition { get }

    /// Begins to write a checkpoint: the state that results from all records before a position.
    ///
    /// Replaying the checkpoint is quicker than replaying those records, but the log still keeps the records.
    ///
    /// - Returns: nil if this log keeps no checkpoints.
    func beginCheckpoint(from start: LogPosition) throws -> (any CheckpointWriter)?
}

/// A checkpoint that is being written.
///
/// If ``finish()`` is not called, the new checkpoint is discarded and the previous checkpoint stays.
public protocol CheckpointWriter: AnyObject, Sendable {
    func append(_ record: [UInt8]) throws

    /// Completes the checkpoint, which replaces the previous one.
    ///
    /// - Returns: The size in bytes.
    func finish() throws -> Int
}

extension SampleLog {
    public var end: LogPosition { LogPosition(segment: currentSegment, offset: 0) }

    public func beginCheckpoint(from start: LogPosition) throws -> (any CheckpointWriter)? { nil }

    /// Does nothing by default.
    ///
    /// A saved trim matters only if the log's records are damaged, because a replay otherwise learns from the records
    /// which samples were flushed.
    public func trim(_ tenant: TenantID, to trim: TenantTrim) throws {}

    public var earlierTrims: [TenantID: TenantTrim] { [:] }

    /// Queues a record that defines no series references; see ``append(_:definitionsSize:encodedFor:)``.
    public func append(_ record: [UInt8], encodedFor segment: UInt64) -> LogTicket? {
        append(record, definitionsSize: 0, encodedFor: segment)
    }
}

/// A position in the files of a log.
public struct LogPosition: Sendable, Hashable, Comparable, CustomStringConvertible {
    public var segment: UInt64
    /// Bytes from the beginning of the segment.
    public var offset: Int

    public init(segment: UInt64, offset: Int) {
        self.segment = segment
        self.offset = offset
    }

    public static func < (left: LogPosition, right: LogPosition) -> Bool {
        (left.segment, left.offset) < (right.segment, right.offset)
    }

    public var description: String { "segment \(segment), offset \(offset)" }
}

/// The sequence number of a log record, used to wait until the record is durable.
public struct LogTicket: Sendable, Hashable, Comparable {
    public var sequence: UInt64

    public init(sequence: UInt64) { self.sequence = sequence }

    public static func < (left: LogTicket, right: LogTicket) -> Bool {
        left.sequence < right.sequence
    }
}
