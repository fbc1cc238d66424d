internal import BackgroundWork
internal import ClusterInterface
internal import Compaction
internal import Logging
internal import MetricsModel
internal import ServiceLifecycle
internal import StorageSchema

/// Merges the blocks of recent days while the main compactor spends most of its time waiting for the bucket.
///
/// The service runs a second compactor, which skips the days whose blocks are old enough to move to the bucket.
struct RecentCompactionService: Service {
    private let compactor: Compactor
    private let reads: BackgroundRequests
    private let interval: Duration
    private let clock: any ProcessClock
    private let logger: Logger

    init(
        _ settings: CompactionSettings,
        _ moving: MovingSettings,
        store: any RoleStore,
        reads: BackgroundRequests,
        environment: ProcessEnvironment,
        logger: Logger
    ) {
        var settings = settings
        settings.concurrency = 1
        settings.uploader = nil
        let clock = environment.clock
        compactor = Compactor(
            settings: settings,
            store: store,
            workers: environment.threads.startInBackground(count: 1),
            now: { clock.wallClock },
            clock: environment.timer,
            order: { days in
                let end = moving.dueEnd(at: clock.wallClock)
                return clock.shuffled(days.filter { $0.range.end > end })
            }
        )
        self.reads = reads
        interval = settings.interval
        self.clock = clock
        self.logger = logger
    }

    func run() async throws {
        await PeriodicJob(every: interval, on: clock).run {
            // Ignore errors, because the main compactor reports an unreadable catalog.
            guard reads.takeWaitingTime() > interval / 2,
                let report = try? await compactor.mergeDueDays()
            else { return }
            for failure in report.failures {
                logger.warning(
                    "compaction failed, trying again later",
                    metadata: ["error": "\(failure)"]
                )
            }
            guard report.merges > 0 else { return }
            logger.info(
                "merged recent blocks while the compactor waits for the bucket",
                metadata: ["merges": "\(report.merges)"]
            )
        }
    }
}
