internal import ClusterInterface
internal import CoreMetrics
internal import HeadStorage
internal import MetricsModel
internal import Scheduling
internal import Synchronization
internal import Telemetry

/// Stores the series of a cut as blocks.
final class CutPublisher: Sendable {
    let settings: IngestionSettings
    let store: any BlockStore
    let workers: any WorkerPool
    let metrics: IngestionMetrics
    private let ledger: MemoryLedger
    let missedDeletions = Mutex(MissedDeletions())
    let deletionSource = Mutex<DeletionSource?>(nil)
    /// See ``Ingester/confirmRegistration(with:)``.
    let registration = Mutex<RegistrationCheck?>(nil)

    /// Wraps the closure, because a mutex must not hold a closure directly.
    struct RegistrationCheck: Sendable {
        let confirm: @Sendable () async throws -> Void
    }

    init(
        settings: IngestionSettings,
        store: any BlockStore,
        workers: any WorkerPool,
        metrics: IngestionMetrics,
        ledger: MemoryLedger
    ) {
        self.ledger = ledger
        self.settings = settings
        self.store = store
        self.workers = workers
        self.metrics = metrics
    }

    /// Specifies which series of a cut are stored.
    enum Part {
        case all
        /// The series for which this ingester is the first of the replicas to flush.
        case share(FlushShare.TenantShare)
        /// The series whose samples the store does not have yet.
        case missing
    }

    /// How a tenant's turn in a flush has ended.
    enum Turn {
        /// Everything that is due has been stored.
        case ended
        /// Further windows are due, and wait for the next turn.
        case paused
    }

    /// The maximum number of windows of a cut that one turn stores.
    ///
    /// With the default settings, out-of-order samples reach back 13 windows, so only a backfill needs more turns.
    static let windowsPerTurn = 16

    /// Stores `part` of a cut for up to ``windowsPerTurn`` of its remaining windows, newest first.
    ///
    /// Each window gets one or more blocks.
    func publish(
        _ cut: UInt64,
        of tenant: TenantHead,
        _ part: Part,
        report: inout FlushReport
    ) async throws -> Turn {
        let (all, progress) = tenant.state.withLock {
            ($0.head.cutWindows(cut), $0.cutProgress[cut] ?? CutProgress())
        }
        let due = all.prefix { progress.lacks(part, of: $0) }
        let windows = due.suffix(Self.windowsPerTurn)
        try await traced(.job("flush", of: tenant.tenant.name, isRare: true)) { span in
            let before = report
            try await settings.crashGuard.run("flush of tenant \(tenant.tenant)") {
                try await publish(cut, windows: windows, of: tenant, part, report: &report)
            }
            span?.set("engram.blocks", report.blocks - before.blocks)
            span?.set("engram.samples", report.samples - before.samples)
            if report.blocks > before.blocks { report.span = span }
        }
        guard windows.count < due.count, let oldest = windows.first else { return .ended }
        tenant.state.withLock {
            $0.cutProgress[cut, default: CutProgress()].note(part, from: oldest)
        }
        return .paused
    }

    private func publish(
        _ cut: UInt64,
        windows: ArraySlice<Int64>,
        of tenant: TenantHead,
        _ part: Part,
        report: inout FlushReport
    ) async throws {
        // Begin with the newest window, because ``Head/readCutSeries(_:window:at:count:size:)`` is fastest in that
        // order.
        for window in windows.reversed() {
            let isStored: @Sendable (Fingerprint) -> Bool
            switch part {
            case .all: isStored = { _ in false }
            case .share(let share): isStored = { !share.contains($0) }
            case .missing:
                let stored = try await storedSeries(cut, window: window, of: tenant)
                metrics.seriesFoundStored.increment(by: stored.count)
                isStored = { stored.contains($0) }
            }
            try await publish(cut, window: window, of: tenant, leavingOut: isStored, &report)
        }
    }

    /// Stores one window of a cut, one block after the other, so that only one of them is in memory.
    private func publish(
        _ cut: UInt64,
        window: Int64,
        of tenant: TenantHead,
        leavingOut isStored: @escaping @Sendable (Fingerprint) -> Bool,
        _ report: inout FlushReport
    ) async throws {
        let (exemplars, metadata) = tenant.state.withLock { state in
            let (end, isBeyond) = window.addingReportingOverflow(settings.blockDuration)
            return (state.exemplars.pending(before: isBeyond ? .max : end), state.metadata.newest)
        }
        var writer = WindowWriter(
            tenant: tenant.tenant,
            window: window,
            exemplars: exemplars,
            metadata: metadata,
            settings: settings,
            claim: ledger.claim(of: tenant.tenant, for: .blocks)
        )
        var series = WindowSeries(
            cut: cut,
            window: window,
            of: tenant,
            sliceSize: settings.maximumSeriesSize,
            leavingOut: isStored
        )
        while !series.isFinished {
            let block: NewBlock?
            (block, writer, series) = try await workers.run { [writer, series] in
                var (writer, series) = (writer, series)
                return (try writer.nextBlock(from: &series), writer, series)
            }
            guard let block else { continue }
            try await traced("store block") { span in
                span?.set("engram.block", "\(block.record.id)")
                span?.set("engram.bytes", block.record.size)
                tenant.state.withLock { _ = $0.unconfirmedBlocks.insert(block.record.id) }
                try await publish(block, from: cut)
                tenant.state.withLock { _ = $0.unconfirmedBlocks.remove(block.record.id) }
            }
            metrics.blocksFlushed.increment()
            report.blocks += 1
            report.samples += block.record.sampleCount
        }
        let stored = writer.storedExemplars
        tenant.state.withLock { $0.exemplars.markStored(exemplars, stored) }
    }

    private func publish(_ block: NewBlock, from cut: UInt64) async throws {
        var block = block
        let tenant = block.record.tenant
        var mark: Int64? { missedDeletions.withLock { $0.seen(by: cut, of: tenant) } }
        // The store exempts a block without a mark from all processed deletions. Read the mark again after the check,
        // because a registration may have set it meanwhile.
        if mark == nil { try await registration.withLock { $0 }?.confirm() }
        block.deletionsSeen = mark
        do {
            try await store.publish(block)
        } catch StoreError.deleted(_, let newest) where block.deletionsSeen == nil {
            // The store has refused the block because processed deletions overlap it. This ingester flushed all
            // affected samples before those deletions were processed, so the block has only samples that were written
            // afterwards. Retry with `deletionsSeen` set, which exempts the block from those deletions.
            block.deletionsSeen = newest
            try await store.publish(block)
        }
    }
}
