public import ClusterInterface
internal import CoreMetrics
internal import HeadStorage
internal import MetricsModel
internal import Synchronization
public import WriteAheadLog

extension Ingester {
    /// Keeps new writes out of the heads until the replay has ended; call it before the first write.
    public func beginReplay() {
        replayGate.begin(
            HeadTable(settings: settings, limits: limits, isAside: true, now: now)
        )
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
        try await read(0..<first)
        var next = first
        var isLast = false
        while !isLast {
            let part = await endArrivals()
            isLast = part.isLast
            guard let end = part.end else { continue }
            try await read(next..<end)
            next = end
        }
    }

    /// Ends the segment of the writes that have arrived during the replay, so that it can be read too.
    ///
    /// Call it after the old segments were read, and again after each part until the last one. Writes wait during the
    /// last part.
    ///
    /// - Returns: The number after the last segment to be read; nil if there is nothing to read.
    public func endArrivals() async -> (end: UInt64?, isLast: Bool) {
        let round = replayGate.beginRound()
        guard !round.isEmpty else { return (nil, round.isLast) }
        // Only durable records were acknowledged. If the log has failed, there are no others.
        try? await log.waitUntilDurable(log.rotate())
        return (log.currentSegment + (log.failureReason == nil ? 0 : 1), round.isLast)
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
        if case .cutBegun(_, let id, _) = record { noteCut(id) }
        if trims[record.tenant]?.excludes(record, in: position.segment) == true { return }
        let tenant =
            switch record {
            case .cutBegun, .cutFinished: heads.existing(record.tenant)
            case .samples, .exemplars, .metadata: heads.replayedHead(of: record.tenant)
            }
        tenant?.replay(record, at: position)
    }

    /// Ends the replay; from now on the ingester accepts reads and writes if its state allows it.
    public func finishReplay(_ outcome: ReplayOutcome) {
        for tenant in heads.all { tenant.state.withLock { $0.forgetReplay() } }
        metrics.replayDuration.record(outcome.seconds)
        metrics.recordsDamaged.record(outcome.damagedRecords)
        metrics.recordsUnreadable.record(outcome.unreadableBlocks)
        metrics.segmentsMissing.record(outcome.missingSegments)
        replayGate.open()
    }

    /// Makes the ingester refuse writes, because the log cannot be read.
    public func abandonReplay(_ cause: String) { replayGate.fail(cause) }
}

/// The result of replaying a log.
public struct ReplayOutcome: Sendable, Equatable {
    public var seconds = 0.0
    public var damagedRecords = 0
    public var unreadableBlocks = 0
    public var missingSegments = 0

    public init() {}
}
