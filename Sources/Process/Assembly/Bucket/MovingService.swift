internal import BackgroundWork
internal import ClusterInterface
internal import Compaction
internal import CoreMetrics
internal import Logging
internal import MetricsModel
internal import ServiceLifecycle
internal import Telemetry

/// Moves blocks and sweeps the bucket, apart from each other and from all work that a slow bucket must not hold up.
struct MovingService: Service {
    let mover: BlockMover
    let interval: Duration
    let clock: any ProcessClock
    let logger: Logger

    private let movedBytes = Counter(
        label: "engram_objects_moved_bytes_total",
        help: "Bytes of the blocks that this process has moved into the bucket."
    )
    private let removed = Counter(
        label: "engram_objects_removed_total",
        help: "Objects that this process has removed because no block named them."
    )

    func run() async throws {
        await withDiscardingTaskGroup { group in
            if mover.settings.movesBlocks {
                group.addTask {
                    await repeatedly(failure: "moving blocks failed, trying again later", move)
                }
            }
            if !mover.settings.isReadOnly {
                group.addTask {
                    await repeatedly(
                        failure: "sweep of the bucket failed, trying again later",
                        sweep
                    )
                }
            }
        }
        await GracefulStop.wait()
    }

    private func repeatedly(
        failure: Logger.Message,
        _ work: @escaping () async throws -> Void
    ) async {
        await PeriodicJob(every: interval, jitter: 0.75...1.25, on: clock).run {
            do {
                try await work()
            } catch {
                if !Task.isCancelled { logger.warning(failure, metadata: ["error": "\(error)"]) }
            }
        }
    }

    private func move() async throws {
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

    private func sweep() async throws {
        guard let report = try await mover.sweep(onlyIfDue: true) else { return }
        removed.increment(by: report.removed)
        logger.info(
            "swept the bucket",
            metadata: [
                "objects": "\(report.listed)", "unnamed": "\(report.unnamed)",
                "removed": "\(report.removed)",
            ]
        )
        if report.isRestarted { logger.warning("\(BlockMover.SweepReport.restartReason)") }
        guard report.missing > 0 else { return }
        logger.error(
            "the bucket lacks objects that the catalog names",
            metadata: ["objects": "\(report.missing)", "example": "\(report.missingExample)"]
        )
    }
}
