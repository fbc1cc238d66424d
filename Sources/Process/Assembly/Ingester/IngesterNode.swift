internal import ClusterInterface
internal import Ingestion
internal import LocalFiles
internal import Logging
internal import Machine
internal import ServiceLifecycle
internal import Telemetry

/// An ingester and its write-ahead log, set up by the configuration.
struct IngesterNode: Sendable {
    let ingester: Ingester
    let identity: any LogIdentity
    let skippedStamps: SkippedStamps
    /// Keeps copies of flushed blocks, to store them again if a failover of the database loses them.
    ///
    /// It is nil if the store cannot lose commits while the ingester runs.
    let keeper: FlushKeeper?
    private let log: any ReplayableLog
    /// The first segment that this process writes; those before it are replayed.
    private let firstSegment: UInt64
    private let past: StoredPastFile
    private let workers: any WorkerPool
    private let cores: Int
    private let clock: any ProcessClock
    private let logger: Logger

    /// Opens the log, and locks the data directory for this process.
    ///
    /// - Parameter flushShare: The series that this ingester flushes before its replicas do; nil if there are no
    ///   replicas.
    init(
        _ settings: RoleSettings,
        limits: LimitsTable,
        store: any BlockStore,
        environment: ProcessEnvironment,
        flushShare: @escaping @Sendable () -> FlushShare?,
        logger: Logger
    ) throws {
        let (disk, clock) = (environment.disk, environment.clock)
        let workers = environment.threads.start(count: settings.resources.cores, spare: 0)
        log = try disk.openLog(
            sync: Self.sync(settings.ingester),
            queueSize: settings.writeQueueSize
        )
        firstSegment = log.currentSegment
        past = StoredPastFile(disk: disk)
        keeper = try (store as? any StoreHistory & DataLossStore).map { database in
            try FlushKeeper(
                settings: settings.ingester.keeping,
                instance: settings.instanceID,
                store: store,
                history: database,
                losses: database,
                archive: disk.openFlushArchive(),
                workers: workers
            )
        }
        ingester = Ingester(
            settings: Self.ingestion(settings, clock),
            limits: limits,
            log: log,
            store: keeper ?? store,
            workers: workers,
            now: { clock.wallClock },
            flushShare: flushShare
        )
        if let known = past.take(before: firstSegment) { ingester.setPast(known) }
        self.workers = workers
        cores = settings.resources.cores
        self.clock = clock
        self.logger = logger
        let hasSegments = try !log.segments(in: 0..<firstSegment).numbers.isEmpty
        identity = try disk.openLogIdentity(hasSegments: hasSegments)
        skippedStamps = SkippedStamps(after: identity.initial.stamp)
        if hasSegments { ingester.beginReplay() }
    }

    /// Rebuilds the heads from the previous run's log: one thread reads records, and other threads apply them.
    ///
    /// New writes may arrive during the replay. Their log records are replayed after those of the previous run.
    func replay() async throws -> ReplayReport {
        let began = clock.uptime
        do {
            var report = ReplayReport()
            let restored = try await restoreCheckpoint()
            try await ingester.replayLog(before: firstSegment) {
                report.add(try await read($0, after: restored))
            }
            finish(report, lasting: .milliseconds(clock.uptime - began))
            return report
        } catch {
            ingester.abandonReplay(String(describing: error))
            throw error
        }
    }

    /// Rebuilds the heads from the newest checkpoint, so that only the end of the log has to be replayed.
    private func restoreCheckpoint() async throws -> RestoredLog? {
        let (log, ingester) = (log, ingester)
        do {
            return try await workers.run { try ingester.restore { try log.readCheckpoint($0) } }
        } catch let error as CancellationError {
            throw error
        } catch {
            logger.warning(
                "cannot use the checkpoint, replaying the whole log",
                metadata: ["error": "\(error)"]
            )
            return nil
        }
    }

    /// Replays segments that are complete.
    ///
    /// - Parameter restored: The part of the log that a checkpoint restored, which is not replayed.
    private func read(
        _ range: Range<UInt64>,
        after restored: RestoredLog?
    ) async throws -> ReplayReport {
        let first = max(range.lowerBound, restored?.start.segment ?? 0)
        guard first < range.upperBound else { return ReplayReport() }
        var (segments, report) = try log.segments(in: first..<range.upperBound)
        for segment in segments {
            var start = LogPosition(segment: segment, offset: 0)
            if let restored { start = max(start, restored.start) }
            report.add(try await read(from: start))
            // Do not flush while replaying the segments that overlap the checkpoint. A flush may free series references
            // for reuse, but the replay still needs the references that the checkpoint has restored.
            if let restored, segment <= restored.end.segment { continue }
            if let flushed = await ingester.relieveReplay() {
                logger.info(
                    "flushed during the replay because memory is short",
                    metadata: ["blocks": "\(flushed.blocks)", "samples": "\(flushed.samples)"]
                )
            }
        }
        return report
    }

    private func read(from start: LogPosition) async throws -> ReplayReport {
        try await log.replay(from: start, on: workers, threads: max(1, cores - 1)) { [ingester] in
            ingester.replay($0, at: $1)
        }
    }

    /// Saves the `StoredPast`, which tells the next run what this and earlier runs have stored in blocks.
    ///
    /// Call it only after writes have stopped and all samples are flushed.
    func rememberStored() {
        do {
            try past.write(ingester.storedPast, after: log.currentSegment)
        } catch {
            logger.warning(
                "the next run will not know what is stored",
                metadata: ["error": "\(error)"]
            )
        }
    }

    var logEnd: LogPosition { log.end }

    /// Changes ``identity`` on a thread that may wait for the disk.
    func saveIdentity(
        _ change: @escaping @Sendable (inout LogIdentityFile.State) -> Void
    ) async throws {
        try await workers.run { [identity] in try identity.save(change) }
    }

    func close() { log.close() }

    /// Watches the log and the memory, and records the metrics of the log.
    ///
    /// - Parameter readiness: Set to not ready while the log cannot be written.
    func watch(_ readiness: Readiness) -> LogWatchService {
        LogWatchService(
            ingester: ingester,
            log: log,
            readiness: readiness,
            clock: clock,
            logger: logger
        )
    }

    var checkpoints: CheckpointService {
        CheckpointService(ingester: ingester, clock: clock, logger: logger)
    }

    /// The service that runs ``keeper``, if there is a keeper; the service has to stop after the last flush.
    ///
    /// - Parameters:
    ///   - ring: The ingester's part in recovering the ring; nil if the ingester is not a member of a ring.
    ///   - mayCheck: Returns true once the ingester knows whether its disk is an older copy; no check runs before that.
    func keeping(
        on ring: (any RingRecovery)? = nil,
        mayCheck: @escaping @Sendable () -> Bool
    ) -> [any Service] {
        keeper.map {
            [
                FlushKeeperService(
                    keeper: $0,
                    ring: ring,
                    mayCheck: mayCheck,
                    clock: clock,
                    logger: logger
                )
            ]
        } ?? []
    }

    private func finish(_ report: ReplayReport, lasting duration: Duration) {
        var outcome = ReplayOutcome()
        outcome.seconds = Double(duration.milliseconds) / 1000
        outcome.damagedRecords = report.damaged.count
        outcome.unreadableBlocks = report.unreadable.count
        outcome.missingSegments = report.missing.reduce(0) { $0 + $1.count }
        ingester.finishReplay(outcome)
        for damage in report.damaged {
            logger.error("skipped a damaged log record", metadata: ["position": "\(damage)"])
        }
        for position in report.unreadable {
            logger.error(
                "cannot read a part of the log from disk",
                metadata: ["position": "\(position)"]
            )
        }
        for missing in report.missing {
            logger.error(
                "log segments are missing",
                metadata: ["first": "\(missing.lowerBound)", "last": "\(missing.upperBound - 1)"]
            )
        }
        for position in report.tornTails {
            logger.info(
                "last record of a log segment is incomplete",
                metadata: ["position": "\(position)"]
            )
        }
        logger.info(
            "replayed the log",
            metadata: [
                "segments": "\(report.segmentCount)", "records": "\(report.recordCount)",
                "bytes": "\(report.byteCount)", "duration": "\(duration)",
            ]
        )
    }

    private static func ingestion(
        _ settings: RoleSettings,
        _ clock: any ProcessClock
    ) -> IngestionSettings {
        var ingestion = settings.ingestion
        ingestion.uptime = { [start = clock.uptime] in clock.uptime - start }
        // A distributor withdraws samples from this replica if their write did not reach a quorum. It does so only
        // after the slowest replica has answered, which can take the whole write timeout. Therefore add that timeout to
        // the time allowed for withdrawals.
        ingestion.withdrawalTime += settings.writeTimeout.milliseconds
        ingestion.pause = { try? await clock.sleep($0) }
        ingestion.flushSpread = min(
            ingestion.flushSpread,
            ingestion.blockDuration / IngesterSettings.flushSpreadDivisor
        )
        ingestion.readConcurrency = settings.resources.cores
        if settings.ingester.maxMemory > 0 { ingestion.maximumMemory = settings.ingester.maxMemory }
        return ingestion
    }

    private static func sync(_ settings: IngesterSettings) -> FileLog.Sync {
        switch settings.walSync {
        case .batch: .batch
        case .interval: .interval(settings.walSyncInterval)
        case .off: .off
        }
    }
}
