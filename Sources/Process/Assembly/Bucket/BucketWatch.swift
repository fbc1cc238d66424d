internal import BackgroundWork
internal import ClusterInterface
internal import Compaction
internal import CoreMetrics
internal import Logging
internal import ServiceLifecycle
internal import StorageSchema
internal import Telemetry

/// Reports in metrics whether this process can read blocks in the bucket, and whether block moves and sweeps keep up.
///
/// These metrics are absent if no bucket is configured and the store has never used one. Problems with the bucket do
/// not affect the readiness of the process.
struct BucketWatch: Service {
    let store: any RoleStore
    let bucket: (any ObjectStore)?
    /// The settings for moving blocks to the bucket; nil if this process neither moves blocks nor sweeps.
    let moving: MovingSettings?
    let interval: Duration
    let clock: any ProcessClock
    let logger: Logger

    private static let reminderInterval = Duration.seconds(3600)

    func run() async throws {
        var failing = Reminder(every: Self.reminderInterval, on: clock)
        var (stopped, refused) = (failing, failing)
        let job = PeriodicJob(every: interval, jitter: 0.8...1.2, startsAtOnce: true, on: clock)
        await job.run {
            guard let state = await readState(&refused), bucket != nil || !state.location.isEmpty
            else { return }
            await record(state)
            if stopped.isDue(while: state.isMovedBack && moving?.movesBlocks == true) {
                logger.warning(
                    "blocks were moved back, and none moves until 'engram blocks move'"
                )
            }
            let failure = await failure(state)
            if Task.isCancelled { return }
            Gauge(
                label: "engram_objects_up",
                help: "1 while this process can read the blocks in the bucket, else 0."
            ).record(failure == nil ? 1 : 0)
            if failing.isDue(while: failure != nil), let failure {
                logger.warning("cannot read the bucket", metadata: ["error": "\(failure)"])
            }
        }
    }

    /// Reads the state of the bucket from the catalog; nil if that fails.
    ///
    /// An error is logged only if the database refused the read, because `StoreWatch` reports a database that does not
    /// answer.
    private func readState(_ reminder: inout Reminder) async -> BucketState? {
        do {
            return try await store.objectCatalog.state()
        } catch {
            if let cause = (error as? StoreError)?.refusal, reminder.isDue(while: true) {
                logger.warning(
                    "cannot read the state of the bucket",
                    metadata: ["error": "\(cause)"]
                )
            }
            return nil
        }
    }

    private func failure(_ state: BucketState) async -> (any Error)? {
        do {
            try await state.check(bucket)
            return nil
        } catch {
            return error
        }
    }

    private func record(_ state: BucketState) async {
        Gauge(
            label: "engram_objects_missing",
            help: "Objects that the catalog names and the last sweep did not find, up to 1000."
        ).record(state.movedBlock == nil ? 0 : state.missingCount)
        Gauge(
            label: "engram_objects_damaged",
            help: "Objects that were lost or had other bytes at their last check, up to 1000."
        ).record(state.damagedBlocks.count)
        Gauge(
            label: "engram_objects_unknown",
            help: "Objects that the last sweep found and that the catalog has never known."
        ).record(state.unknownCount)
        guard let moving, !moving.isReadOnly else { return }
        let now = clock.wallClock
        Gauge(
            label: "engram_objects_last_sweep_timestamp_seconds",
            help: "Time at which any process last finished a sweep of the bucket; 0 if none has."
        ).record(state.sweepFinishedAge.map { Double(now - $0) / 1000 } ?? 0)
        let patience = MovingSettings.patience
        guard moving.movesBlocks,
            let overdue = try? await store.totalToMove(
                endingBy: moving.dueEnd(at: now - Int64(patience / .milliseconds(1))),
                storedFor: patience
            )
        else { return }
        Gauge(
            label: "engram_objects_overdue_blocks",
            help: "Blocks that should have moved into the bucket more than six hours ago."
        ).record(state.isMovedBack ? 0 : overdue.count)
    }
}
