internal import BackgroundWork
internal import ClusterInterface
internal import Compaction
internal import CoreMetrics
internal import Logging
internal import MetricsModel
internal import ServiceLifecycle
internal import Telemetry

/// Runs the maintenance jobs of the bucket, in separate loops so that a slow job does not hold up other work.
struct MovingService: Service {
    let bucket: ManagedBucket
    /// Whether the first sweep runs even if the database has a record of a recent sweep.
    let sweepsAtStart: Bool
    let term: StoreTerm
    let interval: Duration
    let clock: any ProcessClock
    let logger: Logger

    private let movedBytes = Counter(
        label: "engram_objects_moved_bytes_total",
        help: "Bytes of the blocks that this process has moved into the bucket."
    )
    private let removed = Counter(
        label: "engram_objects_removed_total",
        help: "Objects that this process has removed because the catalog had released them."
    )

    /// The interval at which new deletion requests are written to the bucket.
    private static let deletionInterval = Duration.seconds(5)
    private static let reminderInterval = Duration.seconds(3600)

    func run() async throws {
        let uploader = BlockUploader(bucket)
        await withDiscardingTaskGroup { group in
            group.addTask {
                var isFirst = sweepsAtStart && !bucket.settings.isReadOnly
                await inEachTerm(failure: "sweep of the bucket failed, trying again later") {
                    try await sweep(onlyIfDue: !isFirst)
                    isFirst = false
                }
            }
            guard !bucket.settings.isReadOnly else { return }
            group.addTask { await claim(uploader) }
            group.addTask { await describeDeletions() }
            group.addTask {
                await PeriodicJob(every: interval, jitter: 0.75...1.25, on: clock).run {
                    await attempt(failure: "describing objects failed, trying again later") {
                        try await BucketDescriber(bucket).describeAll()
                    }
                }
            }
            // These two jobs share one loop so that they never run at once, because each holds a whole block in memory.
            group.addTask {
                await PeriodicJob(every: interval, jitter: 0.75...1.25, on: clock).run {
                    await attempt(failure: "moving blocks failed, trying again later") {
                        if bucket.settings.movesBlocks { try await move(BlockMover(uploader)) }
                    }
                    await attempt(failure: "check of objects failed, trying again later") {
                        report(try await ObjectCheck(bucket).checkDueObjects())
                    }
                }
            }
        }
        await GracefulStop.wait()
    }

    /// Runs a job at the start, after each interval, and as soon as the database has begun a new term.
    ///
    /// A term is one run of a PostgreSQL server on one copy of the data; see `docs/design/failover.md`.
    private func inEachTerm(
        failure: Logger.Message,
        _ work: @escaping () async throws -> Void
    ) async {
        var last: (term: String?, next: Int64)?
        await PeriodicJob(every: min(interval / 4, .seconds(1)), startsAtOnce: true, on: clock).run
        {
            let current = term.current
            if let last, last.term == current, clock.uptime < last.next { return }
            await attempt(failure: failure, work)
            last = (current, clock.uptime + (interval * clock.random(in: 0.75...1.25)).milliseconds)
        }
    }

    private func attempt(failure: Logger.Message, _ work: () async throws -> Void) async {
        do {
            try await work()
        } catch is NotOwner {
            // Ignore the error, because `claim(_:)` reports that this database does not own the bucket.
        } catch {
            if !Task.isCancelled { logger.warning(failure, metadata: ["error": "\(error)"]) }
        }
    }

    /// Regularly renews the owner mark, and tests that the bucket works.
    ///
    /// The owner mark is an object in the bucket. It names the database that may change the bucket. The test reveals a
    /// fault before a block is due to move to the bucket.
    private func claim(_ uploader: BlockUploader) async {
        var (waiting, copy) = (false, Reminder(every: Self.reminderInterval, on: clock))
        var owned: DatabaseIdentity?
        await inEachTerm(failure: "the bucket cannot be used, trying again later") {
            let right = try await BucketOwner(bucket).claim(remembering: &owned)
            let wasWaiting = waiting
            let isCopy = if case .copy = right { true } else { false }
            waiting = right != .owner && !isCopy
            Gauge(
                label: "engram_objects_owner",
                help: "1 while the database of this process may change the bucket, else 0."
            ).record(right == .owner ? 1 : 0)
            if copy.isDue(while: isCopy) {
                logger.error("the bucket is only read", metadata: ["error": "\(NotOwner(right))"])
            } else if waiting, !wasWaiting {
                logger.info(
                    "the bucket is only read for now",
                    metadata: ["cause": "\(NotOwner(right))"]
                )
            }
            guard right == .owner, bucket.settings.movesBlocks else { return }
            try await uploader.probe(bucket.catalog.state().keys)
        }
    }

    private func describeDeletions() async {
        var pause = min(interval, Self.deletionInterval)
        await PeriodicJob(every: pause, jitter: 0.75...1.25, on: clock).run {
            // Failures are not logged here, because the loop that calls `describeAll()` logs them.
            var isDone = true
            do { try await BucketDescriber(bucket).describeDeletions() } catch {
                isDone = if case .waiting = (error as? NotOwner)?.right { true } else { false }
            }
            pause = min(interval, isDone ? Self.deletionInterval : pause * 2)
        }
    }

    private func report(_ damage: [ObjectCheck.Damage]) {
        for (block, cause) in damage {
            logger.error(
                "an object in the bucket is lost or damaged",
                metadata: [
                    "tenant": "\(block.tenant)", "block": "\(block.id)", "error": "\(cause)",
                ]
            )
        }
    }

    private func move(_ mover: BlockMover) async throws {
        _ = try await mover.moveDueBlocks { event in
            switch event {
            case .moved(let block):
                movedBytes.increment(by: block.size)
                logger.info(
                    "moved block into the bucket",
                    metadata: [
                        "tenant": "\(block.tenant)", "block": "\(block.id)",
                        "bytes": "\(block.size)",
                    ]
                )
            case .failed(let block, let cause):
                logger.warning(
                    "block stays in the database, trying again later",
                    metadata: [
                        "tenant": "\(block.tenant)", "block": "\(block.id)", "error": "\(cause)",
                    ]
                )
            }
        }
    }

    private func sweep(onlyIfDue: Bool) async throws {
        guard let report = try await BucketSweep(bucket).run(onlyIfDue: onlyIfDue) else { return }
        removed.increment(by: report.removed)
        logger.info(
            "swept the bucket",
            metadata: [
                "objects": "\(report.listed)", "unnamed": "\(report.unnamed)",
                "removed": "\(report.removed)",
            ]
        )
        if report.isRestarted { logger.warning("\(BucketSweep.Report.restartReason)") }
        if report.result.unknown.count > 0 {
            logger.error(
                "the bucket has objects that the catalog has never known; run engram blocks recover",
                metadata: ["objects": "\(report.result.unknown.count)"]
            )
        }
        guard report.result.missingCount > 0 else { return }
        logger.error(
            "the bucket lacks objects that the catalog names",
            metadata: [
                "objects": "\(report.result.missingCount)",
                "example": "\(report.result.missingExample)",
            ]
        )
    }
}
