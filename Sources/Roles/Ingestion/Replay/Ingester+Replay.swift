public import ClusterInterface
internal import CoreMetrics
internal import HeadStorage
internal import MetricsModel
internal import Synchronization
public import WriteAheadLog

extension Ingester {
    /// Keeps new writes out of the heads until the replay has ended; call it before the first write.
    public func beginReplay() { replayer.begin() }

    /// Rebuilds the heads from a checkpoint; call it before the log is replayed.
    ///
    /// - Parameter read: Passes the bytes of all records in order, and returns their size; nil if there is no checkpoint.
    /// - Returns: Where the replay has to begin; nil if there is no checkpoint.
    /// - Throws: If the checkpoint cannot be used. All heads are then empty again, and the whole log has to be replayed.
    public func restore(
        _ read: ((UnsafeRawBufferPointer) throws -> Void) throws -> Int?
    ) throws -> RestoredLog? {
        try replayer.restore(read)
    }

    /// Reads the log of the last run, and then the writes that have arrived meanwhile.
    ///
    /// - Parameters:
    ///   - first: The first segment of this run.
    ///   - read: Passes the records of these segments to ``replay(_:segment:)``.
    package func replayLog(
        before first: UInt64,
        _ read: (Range<UInt64>) async throws -> Void
    ) async throws {
        try await replayer.replayLog(before: first, read)
    }

    /// Ends the segment of the writes that have arrived during the replay, so that it can be read too.
    ///
    /// Call it after the old segments were read, and again after each part until the last one. Writes wait during the
    /// last part.
    ///
    /// - Returns: The number after the last segment to be read; nil if there is nothing to read.
    public func endArrivals() async -> (end: UInt64?, isLast: Bool) {
        await replayer.endArrivals()
    }

    /// Repeats what a record of the log describes.
    ///
    /// Call it for each record of the old log, in order, before the ingester accepts reads, and then for the segments
    /// of ``endArrivals()``. The heads become the same as before, including unfinished cuts, which the next flush
    /// stores.
    public func replay(_ record: LogRecord, segment: UInt64) {
        replay(record, at: LogPosition(segment: segment, offset: .max))
    }

    /// Repeats what a record of the log describes, unless the checkpoint that was restored includes it or it was trimmed.
    public func replay(_ record: LogRecord, at position: LogPosition) {
        replayer.replay(record, at: position)
    }

    /// Ends the replay; from now on the ingester accepts reads and writes if its state allows it.
    public func finishReplay(_ outcome: ReplayOutcome) {
        // Invalidate all withdrawal receipts: a write during the replay may have treated a sample as new although the
        // previous run had already stored it.
        if heads.all.contains(where: { $0.state.withReadLock { !$0.loggedTwice.isEmpty } }) {
            repeated.withLock { $0.forget() }
        }
        replayer.finish(outcome)
    }

    /// Makes the ingester refuse writes, because the log cannot be read.
    public func abandonReplay(_ cause: String) { replayer.gate.fail(cause) }
}

/// The result of replaying a log.
public struct ReplayOutcome: Sendable, Equatable {
    public var seconds = 0.0
    public var damagedRecords = 0
    public var unreadableBlocks = 0
    public var missingSegments = 0

    public init() {}
}
