internal import ClusterInterface
internal import Compaction
internal import Logging
internal import MetricsModel
internal import ServiceLifecycle
internal import ServiceSupport

/// Compacts the blocks of all tenants at an interval until the process stops.
struct CompactionService: Service {
    let compactor: Compactor
    private let interval: Duration
    private let logger: Logger

    init(
        _ settings: ServiceSettings,
        store: Store,
        retention: Retention,
        deletions: DeletionSupport,
        logger: Logger
    ) {
        let workers = BackgroundThreads(count: settings.compactor.concurrency)
        compactor = Compactor(
            settings: Self.settings(settings),
            store: store.kind,
            workers: workers,
            retention: retention,
            deletions: deletions,
            now: WallClock.milliseconds,
            onEvent: { Self.log($0, logger) }
        )
        interval = settings.compactor.interval
        self.logger = logger
    }

    func run() async throws {
        await cancelWhenGracefulShutdown {
            // Spreads the passes of processes that started together.
            while (try? await Task.sleep(for: interval * Double.random(in: 0.75...1.25))) != nil {
                do {
                    let report = try await compactor.runPass()
                    guard report.expired + report.removed > 0 else { continue }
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
    }

    static func settings(_ settings: ServiceSettings) -> CompactionSettings {
        var result = settings.compactor
        result.holder = settings.http.listen.reachable().description
        return result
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
