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
    /// - Parameter read: Calls its argument with each record of the checkpoint in order. It returns the total size in
    ///   bytes, or nil if there is no checkpoint.
    /// - Returns: Where the replay has to begin; nil if there is no checkpoint.
    /// - Throws: If the checkpoint cannot be used. All heads are then empty again, and the whole log has to be
    ///   replayed.
    public func restore(
        _ read: ((UnsafeRawBufferPointer) throws -> Void) throws -> Int?
    ) throws -> RestoredLog? {
        try replayer.restore(read)
    }

    /// Reads the log of the last run, and then the writes that have arrived meanwhile.
    ///
    /// - Parameters:
    ///   - first: The number of the first log segment that this run writes.
    ///   - read: Reads the given range of segments, and passes their records to ``replay(_:at:)``.
    package func replayLog(
        before first: UInt64,
        _ read: (Range<UInt64>) async throws -> Void
    ) async throws {
        try await replayer.replayLog(before: first, read)
    }

    /// Closes the log segment with the writes that have arrived during the replay, so that this segment can be replayed
    /// too.
    ///
    /// Call this method after the segments of the previous run were read. Then read the segments before `end`. Repeat
    /// both steps until `isLast` is true. New writes wait during that last round.
    ///
    /// - Returns: `end` is one past the number of the last segment to read; it is nil if there is nothing to read.
    public func endArrivals() async -> (end: UInt64?, isLast: Bool) {
        await replayer.endArrivals()
    }

    /// Reapplies a log record to the heads.
    ///
    /// Call it for each record of the old log, in order, before the ingester accepts reads, and then for the segments
    /// of ``endArrivals()``. The heads become the same as before, including unfinished cuts, which the next flush
    /// stores.
    public func replay(_ record: LogRecord, segment: UInt64) {
        replay(record, at: LogPosition(segment: segment, offset: .max))
    }

    /// Applies a log record, unless the restored checkpoint already includes it or a ``TenantTrim`` excludes it.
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
