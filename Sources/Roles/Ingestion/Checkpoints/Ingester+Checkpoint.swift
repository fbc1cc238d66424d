internal import ClusterInterface
internal import CoreMetrics
internal import HeadStorage
internal import MetricsModel
internal import Scheduling
internal import Synchronization
internal import WriteAheadLog

extension Ingester {
    /// Writes a checkpoint if the log has grown enough since the last checkpoint; call this several times a second.
    ///
    /// A checkpoint holds the contents of all heads, so that a restart does not have to repeat every write since the
    /// last flush. The heads are copied in slices while writes continue. Each slice says how much of the log it
    /// includes.
    ///
    /// - Returns: Whether there is a new checkpoint.
    /// - Throws: If it cannot be written. The previous checkpoint then stays in place.
    public func checkpointIfDue() async throws -> Bool {
        guard life.takesReads, log.failureReason == nil,
            journal.checkpoints.withLock({ $0.isDue(least: settings.minimumLogPerCheckpoint) })
        else { return false }
        // Read the log position before listing the heads. If a head is created too late to be listed, all its records
        // then come after that position.
        let start = log.end
        guard let writer = try log.beginCheckpoint(from: start) else { return false }
        journal.checkpoints.withLock { $0.begin() }
        do {
            let size = try await copyHeads(from: start, to: writer)
            journal.checkpoints.withLock { $0.noteSize(size) }
            metrics.checkpointSize.record(size)
            return true
        } catch {
            metrics.checkpointFailures.increment()
            throw error
        }
    }

    private func copyHeads(
        from start: LogPosition,
        to writer: any CheckpointWriter
    ) async throws -> Int {
        try writer.append(
            CheckpointRecord.begin(start, newestCut: journal.newestCut.withLock { $0 })
        )
        for tenant in heads.all { try await copy(tenant, to: writer) }
        // A checkpoint must not be ahead of the log. Otherwise, after a crash, a sample could be in the checkpoint but
        // not in the log. A retry of that sample would be acknowledged as a duplicate, and would never be logged.
        try await journal.waitForAll()
        try writer.append(CheckpointRecord.endBytes)
        return try writer.finish()
    }

    /// The maximum number of attempts to copy a tenant; a flush that begins or ends invalidates an attempt.
    private static let attempts = 3

    private func copy(_ tenant: TenantHead, to writer: any CheckpointWriter) async throws {
        for _ in 0..<Self.attempts {
            // Before copying, complete the remaining work of a cut that has just begun or ended.
            while tenant.state.withLock({ state in
                state.head.continueCut(limit: Flusher.seriesPerSlice)
                    || state.head.continueFinishing(limit: Flusher.seriesPerSlice)
                    || state.isRemovingSeries
            }) {
                await Task.yield()
            }
            guard
                let copy = try CheckpointCopy(
                    of: tenant,
                    log,
                    to: writer,
                    sliceSize: settings.maximumSeriesSize,
                    claim: ledger.claim(of: tenant.tenant, for: .blocks)
                )
            else { continue }
            if try await finish(copy) { return }
            try writer.append(CheckpointRecord.interruptedBytes)
            if tenant.state.withReadLock({ $0.isForgotten }) { return }
        }
        throw InterruptedCheckpoint(tenant: tenant.tenant)
    }

    /// - Returns: false if a flush has begun or ended meanwhile, so that the copy is of no use.
    private func finish(_ copy: CheckpointCopy) async throws -> Bool {
        var copy = copy
        while !copy.isComplete {
            guard let next = try await workers.run({ [copy] in try copy.advanced() }) else {
                return false
            }
            copy = next
        }
        return true
    }
}

/// The error for a tenant that could not be copied into a checkpoint, because flushes interrupted every attempt.
struct InterruptedCheckpoint: Error, CustomStringConvertible {
    let tenant: TenantID

    var description: String { "tenant \"\(tenant)\" was flushed while it was copied" }
}

/// The state of copying one tenant into a checkpoint.
struct CheckpointCopy: Sendable {
    private let tenant: TenantHead
    private let log: any SampleLog
    private let writer: any CheckpointWriter
    private let start: LogPosition
    private let cutState: Head.CutState
    /// The bytes of samples that are copied at a time.
    private let sliceSize: Int
    /// The memory claim for copying a series that is larger than a slice.
    private let claim: MemoryClaim
    private var labels = CopiedLabels()
    /// The number of the next series to copy.
    private var next = 0
    private(set) var isComplete = false

    /// The number of slices that are copied before the thread is yielded to other work.
    private static let slicesInARow = 16

    /// Starts the copy by writing all of the tenant's state except its series.
    ///
    /// - Returns: nil if the head is still starting or finishing a cut, and so cannot be copied.
    init?(
        of tenant: TenantHead,
        _ log: any SampleLog,
        to writer: any CheckpointWriter,
        sliceSize: Int,
        claim: MemoryClaim
    ) throws {
        self.claim = claim
        self.sliceSize = sliceSize
        let begun = tenant.state.withReadLock { state -> (LogPosition, Head.CutState, [UInt8])? in
            guard !state.head.isCutting else { return nil }
            let position = log.end
            return (position, state.head.cutState, state.copy(of: tenant.tenant, at: position))
        }
        guard let (start, cutState, record) = begun else { return nil }
        try writer.append(record)
        self.tenant = tenant
        self.log = log
        self.writer = writer
        self.start = start
        self.cutState = cutState
    }

    /// Copies the next few slices of series, and returns the updated state.
    ///
    /// - Returns: nil if the copy would be inconsistent, because a flush has set samples aside or released them since
    ///   the copy began, or because series were removed or renumbered.
    func advanced() throws -> CheckpointCopy? {
        var copy = self
        for _ in 0..<Self.slicesInARow where !copy.isComplete {
            guard try copy.copySlice() else { return nil }
        }
        return copy
    }

    private mutating func copySlice() throws -> Bool {
        // While the tenant's lock is held, no record of the tenant can be appended to the log. So the slice includes
        // exactly the tenant's records up to the current end of the log.
        let records = try tenant.state.withReadLock { state -> [[UInt8]]? in
            guard state.head.cutState == cutState, !state.isForgotten else { return nil }
            let (added, isWhole) = state.head.copyLabels(
                &labels,
                after: CheckpointRecord.labelsHeader
            )
            guard isWhole else { return [added] }
            let all = state.head.seriesNumbers
            let wanted = next..<min(next + Flusher.seriesPerSlice, all.upperBound)
            let (slice, size) = state.head.prefix(of: wanted, size: sliceSize)
            // The record is in memory twice while it is written.
            if size > sliceSize { try claim.cover(2 * size) }
            next = slice.upperBound
            isComplete = next == all.upperBound
            let header = CheckpointRecord.seriesHeader(at: log.end)
            return [
                added, state.head.copySeries(slice, definedIn: start.segment, after: header),
            ]
        }
        guard let records else { return false }
        for record in records { try writer.append(record) }
        return true
    }
}

extension TenantHead.State {
    /// Encodes all of the tenant's state except its series as a checkpoint record.
    fileprivate func copy(of tenant: TenantID, at position: LogPosition) -> [UInt8] {
        let oldest = [exemplars.oldestSegmentNeeded, metadata.oldestSegmentNeeded]
        return CopiedTenant.encode(
            tenant,
            at: position,
            oldestSegment: oldest.compactMap(\.self).min() ?? position.segment,
            outline: head.copyOutline(),
            records: exemplarAndMetadataRecords(of: tenant)
        )
    }
}
