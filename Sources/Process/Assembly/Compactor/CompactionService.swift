internal import BackgroundWork
internal import ClusterInterface
package import Compaction
internal import Logging
internal import MetricsModel
internal import ServiceLifecycle
internal import StorageSchema

/// Compacts the blocks of all tenants at an interval until the process stops.
package struct CompactionService: Service {
    package let compactor: Compactor
    private let interval: Duration
    private let clock: any ProcessClock
    private let logger: Logger

    init(
        _ settings: CompactionSettings,
        store: any RoleStore,
        follower: StoreFollower?,
        environment: ProcessEnvironment,
        retention: Retention,
        deletions: DeletionSupport,
        logger: Logger
    ) {
        let clock = environment.clock
        var support = RetentionSupport.parsing(store: store.retention) {
            Self.log($1, of: $0, logger)
        }
        support.follower = follower
        compactor = Compactor(
            settings: settings,
            store: store,
            workers: environment.threads.startInBackground(count: settings.concurrency),
            retention: retention,
            retentionSupport: support,
            deletions: deletions,
            now: { clock.wallClock },
            clock: environment.timer,
            order: { clock.shuffled($0) },
            onEvent: { Self.log($0, logger) }
        )
        interval = settings.interval
        self.clock = clock
        self.logger = logger
    }

    func run() async throws {
        await PeriodicJob(every: interval, jitter: 0.75...1.25, on: clock).run {
            do {
                let report = try await compactor.runPass()
                guard report.expired + report.removed > 0 else { return }
                logger.info(
                    "removed blocks",
                    metadata: [
                        "expired": "\(report.expired)", "removed": "\(report.removed)",
                        "bytes": "\(report.removedBytes)",
                    ]
                )
            } catch is CancellationError {
                return
            } catch {
                logger.warning(
                    "compaction failed, trying again later",
                    metadata: ["error": "\(error)"]
                )
            }
        }
    }

    private static func log(_ event: RetentionEvent, of tenant: TenantID, _ logger: Logger) {
        switch event {
        case .pending(let until):
            logger.info(
                "retention changed, samples are hidden now and removed later",
                metadata: [
                    "tenant": "\(tenant)",
                    "takes_effect_at": "\(CalendarDate.text(milliseconds: until))",
                ]
            )
        case .inForce: logger.info("retention in force", metadata: ["tenant": "\(tenant)"])
        case .takenBack:
            logger.info("retention change taken back", metadata: ["tenant": "\(tenant)"])
        case .removed(let blocks, let samples, let size):
            logger.info(
                "removed expired series",
                metadata: [
                    "tenant": "\(tenant)", "blocks": "\(blocks)", "samples": "\(samples)",
                    "bytes": "\(size)",
                ]
            )
        case .unfinished:
            logger.info("retention continues at the next pass", metadata: ["tenant": "\(tenant)"])
        }
    }

    private static func log(_ event: CompactionEvent, _ logger: Logger) {
        switch event {
        case .progressed: break
        case .merged(let report):
            logger.info(
                "merged blocks",
                metadata: [
                    "tenant": "\(report.day.tenant)", "day": "\(report.day.number)",
                    "blocks_in": "\(report.blocksIn)", "blocks_out": "\(report.blocksOut)",
                    "bytes_in": "\(report.bytesIn)", "bytes_out": "\(report.bytesOut)",
                    "series": "\(report.seriesOut)", "samples": "\(report.samplesOut)",
                    "seconds": "\(report.duration / .seconds(1))",
                ]
            )
        case .failed(let day, let cause):
            logger.warning(
                "merge failed, trying again later",
                metadata: [
                    "tenant": "\(day.tenant)", "day": "\(day.number)", "error": "\(cause)",
                ]
            )
        case .deleted(let tenant, let blocks, let samples):
            logger.info(
                "deleted samples",
                metadata: [
                    "tenant": "\(tenant)", "blocks": "\(blocks)", "samples": "\(samples)",
                ]
            )
        case .deletionFailed(let tenant, let cause):
            logger.warning(
                "deletion request still pending, trying again later",
                metadata: ["tenant": "\(tenant)", "error": "\(cause)"]
            )
        case .cleaningFailed(let cause):
            logger.warning(
                "removing blocks failed, trying again later",
                metadata: ["error": "\(cause)"]
            )
        }
    }
}
