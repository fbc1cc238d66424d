internal import ClusterInterface
internal import CoreMetrics
internal import MetricsModel
internal import Synchronization
internal import WriteAheadLog

/// Rebuilds the heads from the checkpoint and the log of the last run; ``Ingester`` describes the calls.
struct Replayer: Sendable {
    let gate = ReplayGate()
    private let heads: HeadTable
    private let journal: IngesterLog
    private let metrics: IngestionMetrics
    /// The trims that earlier runs of the ingester have saved, which say for each tenant which records the replay
    /// skips.
    private let trims: [TenantID: TenantTrim]

    init(heads: HeadTable, journal: IngesterLog, metrics: IngestionMetrics) {
        self.heads = heads
        self.journal = journal
        self.metrics = metrics
        trims = journal.log.earlierTrims
    }

    private var log: any SampleLog { journal.log }

    func begin() { gate.begin(heads.makeTemporary()) }

    func restore(
        _ read: ((UnsafeRawBufferPointer) throws -> Void) throws -> Int?
    ) throws -> RestoredLog? {
        var restore = CheckpointRestore(heads: heads, trims: trims)
        do {
            guard let size = try read({ try restore.add($0) }) else { return nil }
            let restored = try restore.finish()
            journal.noteCut(restore.newestCut)
            journal.checkpoints.withLock { $0.noteSize(size) }
            return restored
        } catch {
            // Clear the heads only if records of the checkpoint were already added. Otherwise the heads hold nothing
            // from the checkpoint, but may already hold new writes.
            if restore.hasBegun { heads.removeAll() }
            throw error
        }
    }

    func replayLog(before first: UInt64, _ read: (Range<UInt64>) async throws -> Void) async throws
    {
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

    func endArrivals() async -> (end: UInt64?, isLast: Bool) {
        let round = gate.beginRound()
        guard !round.isEmpty else { return (nil, round.isLast) }
        // An error can be ignored here. Writes were acknowledged only if their records are durable, and a log that has
        // failed accepts no further records.
        try? await log.waitUntilDurable(log.rotate())
        return (log.currentSegment + (log.failureReason == nil ? 0 : 1), round.isLast)
    }

    func replay(_ record: LogRecord, at position: LogPosition) {
        if case .cutBegun(_, let id, _) = record { journal.noteCut(id) }
        if trims[record.tenant]?.excludes(record, in: position.segment) == true { return }
        let tenant =
            switch record {
            case .cutBegun, .cutFinished: heads.existing(record.tenant)
            case .samples, .exemplars, .metadata: heads.replayedHead(of: record.tenant)
            }
        tenant?.replay(record, at: position)
    }

    func finish(_ outcome: ReplayOutcome) {
        for tenant in heads.all { tenant.state.withLock { $0.forgetReplay() } }
        metrics.replayDuration.record(outcome.seconds)
        metrics.recordsDamaged.record(outcome.damagedRecords)
        metrics.recordsUnreadable.record(outcome.unreadableBlocks)
        metrics.segmentsMissing.record(outcome.missingSegments)
        gate.open()
    }
}
