public import ClusterInterface
internal import CoreMetrics
internal import MetricsModel
internal import Synchronization
internal import Telemetry

/// Merges blocks, retires blocks at the end of their retention, and deletes retired blocks, for all tenants of a
/// store.
///
/// Any number of compactors may share a store: each day of a tenant has a lease.
public final class Compactor: Sendable {
    /// The protocols that a compactor's store has to conform to.
    public typealias Store = BlockMaintenance & LeaseStore & DeletionStore

    let settings: CompactionSettings
    let store: any Store
    let workers: any WorkerPool
    let retention: Retention
    /// What the compactor needs to apply retention rules and to delay policy changes.
    ///
    /// If it is nil, only whole blocks are retired, and policy changes take effect without a delay.
    let retentionSupport: RetentionSupport?
    private let filter: SampleFilter
    let deletions: DeletionSupport?
    private let now: @Sendable () -> Int64
    let clock: any Clock<Duration>
    private let order: @Sendable ([CompactionDay]) -> [CompactionDay]
    let onEvent: @Sendable (CompactionEvent) -> Void
    private let board = StatusBoard()
    let metrics = CompactionMetrics()

    /// The approximate maximum number of days that are queued for merging.
    ///
    /// When a pass has found this many days, it merges them before it lists more blocks.
    private static let maximumQueue = 10_000
    /// The maximum number of catalog rows or tenants in one call of the store.
    static let pageSize = 1000
    /// The maximum number of jobs for one day in one pass.
    ///
    /// This is only a safeguard against an endless loop: each job reduces the number of unmerged blocks, so a day runs
    /// out of jobs by itself.
    private static let maximumJobsPerDay = 64

    /// - Parameters:
    ///   - filter: Decides which samples merges drop.
    ///   - deletions: What is needed to process deletion requests; nil if other compactors process them.
    ///   - now: Returns the current time in milliseconds since the Unix epoch.
    ///   - clock: Measures the time until leases are renewed.
    ///   - order: Sorts the days of a pass. Among the days of one tenant, the last in this order is merged first. The
    ///     days of different tenants are then interleaved, so that each tenant gets about the same number of bytes
    ///     merged.
    ///   - onEvent: Called with each event; must return at once.
    public convenience init(
        settings: CompactionSettings,
        store: any Store,
        workers: any WorkerPool,
        retention: Retention = .forever,
        filter: SampleFilter = .keepAll,
        deletions: DeletionSupport? = nil,
        now: @escaping @Sendable () -> Int64,
        clock: any Clock<Duration> = ContinuousClock(),
        order: @escaping @Sendable ([CompactionDay]) -> [CompactionDay] = { $0.shuffled() },
        onEvent: @escaping @Sendable (CompactionEvent) -> Void = { _ in }
    ) {
        self.init(
            settings: settings,
            store: store,
            workers: workers,
            retention: retention,
            retentionSupport: nil,
            filter: filter,
            deletions: deletions,
            now: now,
            clock: clock,
            order: order,
            onEvent: onEvent
        )
    }

    package init(
        settings: CompactionSettings,
        store: any Store,
        workers: any WorkerPool,
        retention: Retention,
        retentionSupport: RetentionSupport?,
        filter: SampleFilter = .keepAll,
        deletions: DeletionSupport?,
        now: @escaping @Sendable () -> Int64,
        clock: any Clock<Duration> = ContinuousClock(),
        order: @escaping @Sendable ([CompactionDay]) -> [CompactionDay] = { $0.shuffled() },
        onEvent: @escaping @Sendable (CompactionEvent) -> Void
    ) {
        self.retentionSupport = retentionSupport
        self.settings = settings
        self.store = store
        self.workers = workers
        self.retention = retention
        self.filter = filter
        self.deletions = deletions
        self.now = now
        self.clock = clock
        self.order = order
        self.onEvent = onEvent
    }

    public var status: CompactionStatus { board.status }

    /// Runs one pass, which does all the work that is due for all tenants.
    ///
    /// The report lists the days and tenants that failed; their failure does not affect other days and tenants.
    ///
    /// - Throws: ``StoreError`` if the catalog cannot be read, `CancellationError`.
    public func runPass() async throws -> CompactionPassReport {
        let tally = PassTally()
        do {
            try await cleaning(tally) { try await self.store.maintain() }
            try await delete(tally)
            try await compact(tally)
            try await clean(tally)
            // Let the database reclaim the space of the blocks that were just removed.
            if tally.report.removed > 0 {
                try await cleaning(tally) { try await self.store.maintain() }
            }
        } catch {
            if !(error is CancellationError) { note("\(error)") }
            throw error
        }
        let report = tally.report
        if report.failures.isEmpty {
            let now = now()
            board.update { $0.lastSuccess = now }
            metrics.lastSuccess.record(Double(now) / 1000)
        }
        return report
    }

    /// Runs only the merges that are due; unlike ``runPass()``, this is not recorded as a successful pass.
    ///
    /// - Throws: As ``runPass()``.
    package func mergeDueDays() async throws -> CompactionPassReport {
        let tally = PassTally()
        try await compact(tally)
        return tally.report
    }

    // MARK: Merging

    private func compact(_ tally: PassTally) async throws {
        var last: BlockRecord?
        repeat {
            try await compact(try await dueDays(after: &last), tally)
        } while last != nil
    }

    private func compact(_ days: [CompactionDay], _ tally: PassTally) async throws {
        let queue = SharedQueue(days)
        defer { setQueueLength(0) }
        // Each task takes days from the queue one by one, and runs one merge at a time.
        try await withThrowingTaskGroup(of: CompactionPassReport.self) { group in
            for _ in 0..<max(1, settings.concurrency) {
                group.addTask {
                    var report = CompactionPassReport()
                    while let (day, left) = queue.next() {
                        self.setQueueLength(left)
                        try await self.work(on: day, &report)
                    }
                    return report
                }
            }
            for try await part in group { tally.update { $0.add(part) } }
        }
    }

    /// The days with blocks that may have to be merged, in a new order each time, so that workers begin with
    /// different days.
    ///
    /// - Parameter last: The last block that was listed; nil before the first call, and once all blocks are listed.
    private func dueDays(after last: inout BlockRecord?) async throws -> [CompactionDay] {
        /// For each day, the total size in bytes of its blocks that may have to be merged.
        var days: [CompactionDay: Int] = [:]
        let latestEnd = now() - min(settings.delay, CompactionPlan.comparisonTime)
        repeat {
            let page = try await store.liveBlocks(
                belowLevel: CompactionPlan.dayLevel,
                after: last,
                limit: Self.pageSize
            )
            last = page.last
            for block in page {
                let day = CompactionDay(tenant: block.tenant, containing: block.range.start)
                if block.range.end <= latestEnd { days[day, default: 0] += block.size }
            }
        } while last != nil && days.count < Self.maximumQueue
        let ordered = order(days.keys.sorted { ($0.tenant, $0.number) < ($1.tenant, $1.number) })
        return CompactionDay.interleaved(ordered, sizes: days)
    }

    var leaseKeeper: LeaseKeeper {
        LeaseKeeper(store: store, duration: settings.leaseDuration, clock: clock)
    }

    private func work(on day: CompactionDay, _ report: inout CompactionPassReport) async throws {
        do {
            // Check for jobs before acquiring the lease, because most days need no merge.
            guard try await !jobs(of: day).isEmpty else { return }
            let lease = try await store.acquireLease(
                day.leaseName,
                of: day.tenant,
                holder: settings.holder,
                lasting: settings.leaseDuration
            )
            guard let lease else {
                report.takenByOthers += 1
                return
            }
            do {
                let done = try await leaseKeeper.keep(lease) {
                    try await self.runJobs(of: day, under: lease)
                }
                report.add(done)
            } catch {
                try? await store.releaseLease(lease)
                throw error
            }
            try await store.releaseLease(lease)
        } catch let error as CancellationError {
            throw error
        } catch {
            metrics.failed.increment()
            board.update { $0.failedCount += 1 }
            let cause = "day \(day.number) of tenant \(day.tenant): \(error)"
            note(cause)
            report.failures.append(cause)
            onEvent(.failed(day, cause: "\(error)"))
        }
    }

    /// Raises a block to the level of a day without reading it.
    private func promote(_ block: BlockRecord, under lease: Lease) async throws {
        var block = block
        block.level = CompactionPlan.dayLevel
        try await store.replace([block], with: [block], under: lease, grace: settings.grace)
    }

    private func runJobs(
        of day: CompactionDay,
        under lease: Lease
    ) async throws -> CompactionPassReport {
        var report = CompactionPassReport()
        for _ in 0..<Self.maximumJobsPerDay {
            guard let job = try await jobs(of: day).first else { break }
            switch job {
            case .promote(let block):
                try await promote(block, under: lease)
                report.promoted += 1
            case .merge(let blocks, let level):
                try await traced(.job("merge", of: day.tenant.name, isRare: true)) { span in
                    span?.set("engram.blocks", blocks.count)
                    span?.set("engram.bytes", blocks.reduce(0) { $0 + $1.size })
                    span?.set("engram.level", level)
                    do {
                        try await merge(blocks, level: level, of: day, under: lease)
                    } catch let error as MergeTooLarge {
                        // A retry would fail too. So raise the blocks to the day level without merging them, which
                        // keeps later passes from retrying and reporting the failure again.
                        for block in blocks where block.level < CompactionPlan.dayLevel {
                            try await promote(block, under: lease)
                        }
                        throw error
                    }
                }
                report.merges += 1
            }
        }
        return report
    }

    private func jobs(of day: CompactionDay) async throws -> [CompactionPlan.Job] {
        // Read the deletion requests after the blocks, so that the list includes every request that has been applied to
        // these blocks.
        let found = try await store.blocks(of: day.tenant, overlapping: day.range)
        let inForce = try await store.deletionsInForce(of: day.tenant, overlapping: .all)
        // Hold back the blocks that a deletion still has to be applied to. Suppose that such a block were merged with a
        // block that the deletion no longer applies to. The result would either keep deleted samples, or lose samples
        // that were written after the deletion.
        let isMeant = { (block: BlockRecord) in
            inForce.contains { $0.number > block.deletionsSeen && $0.range.overlaps(block.range) }
        }
        return CompactionPlan(
            day: day,
            blocks: found.filter { !isMeant($0) },
            held: found.filter(isMeant),
            isQuiet: try await isQuiet(day, found),
            now: now(),
            settings: settings
        ).jobs
    }

    /// Whether no late samples have arrived recently for a day that is already in the bucket.
    private func isQuiet(_ day: CompactionDay, _ blocks: [BlockRecord]) async throws -> Bool {
        guard let bucket = settings.uploader?.bucket,
            blocks.contains(where: { $0.objectKey != nil }),
            let age = try await bucket.catalog.ageOfLateBlocks(of: day.tenant, in: day.range)
        else { return true }
        return .milliseconds(abs(age)) >= bucket.settings.quietTime
    }

    @discardableResult
    func merge(
        _ blocks: [BlockRecord],
        level: Int,
        of day: CompactionDay,
        under lease: Lease
    ) async throws -> CompactionReport {
        let start = CompactionStatus.Job(
            tenant: day.tenant,
            day: day.number,
            blocks: blocks.count,
            size: blocks.reduce(0) { $0 + $1.size },
            startedAt: now()
        )
        board.set(start, of: day)
        defer { board.set(nil, of: day) }
        let job = MergeJob(
            store: store,
            workers: workers,
            settings: settings,
            filter: filter,
            parents: blocks,
            level: level,
            lease: lease
        )
        let report = try await job.run(day: day) { progress in
            var job = start
            job.progress = progress
            board.set(job, of: day)
            metrics.progress.record(progress)
            onEvent(.progressed(job))
        }
        metrics.count(report)
        board.update { $0.finishedCount += 1 }
        onEvent(.merged(report))
        return report
    }

    private func setQueueLength(_ length: Int) {
        board.update { $0.queueLength = length }
        metrics.queue.record(length)
    }

    /// Runs a step; if it fails, the steps after it still run.
    func cleaning(
        _ tally: PassTally,
        deletionOf tenant: TenantID? = nil,
        _ body: () async throws -> Void
    ) async throws {
        do {
            try await body()
        } catch let error as CancellationError {
            throw error
        } catch {
            fail("\(error)", tally, deletionOf: tenant)
        }
    }

    func fail(_ cause: String, _ tally: PassTally, deletionOf tenant: TenantID? = nil) {
        note(cause)
        tally.update { $0.failures.append(cause) }
        onEvent(tenant.map { .deletionFailed($0, cause: cause) } ?? .cleaningFailed(cause: cause))
    }

    private func note(_ error: String) {
        let now = now()
        board.update { status in
            status.lastError = error
            status.lastErrorAt = now
        }
    }
}

extension CompactionPassReport {
    fileprivate mutating func add(_ other: Self) {
        merges += other.merges
        promoted += other.promoted
        takenByOthers += other.takenByOthers
        expired += other.expired
        removed += other.removed
        removedBytes += other.removedBytes
        failures += other.failures
    }
}

/// A queue of days that several tasks share.
private final class SharedQueue: Sendable {
    private let days: Mutex<[CompactionDay]>

    init(_ days: [CompactionDay]) { self.days = Mutex(days) }

    /// The next day, and how many days are left after it.
    func next() -> (day: CompactionDay, left: Int)? {
        days.withLock { days in
            guard let day = days.popLast() else { return nil }
            return (day, days.count)
        }
    }
}

/// The report of the running pass.
final class PassTally: Sendable {
    private let state = Mutex(CompactionPassReport())

    var report: CompactionPassReport { state.withLock { $0 } }

    func update(_ change: (inout CompactionPassReport) -> Void) { state.withLock { change(&$0) } }
}
