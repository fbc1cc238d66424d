internal import BackgroundWork
internal import ClusterInterface
internal import Ingestion
internal import Logging
internal import ServiceLifecycle

/// Flushes completed time windows at an interval until the process stops.
struct FlushService: Service {
    let ingester: Ingester
    let interval: Duration
    let clock: any ProcessClock
    let logger: Logger

    func run() async throws {
        await PeriodicJob(every: interval, on: clock).run {
            report(await ingester.flushDue())
        }
    }

    private func report(_ report: FlushReport) {
        if report.blocks > 0 {
            logger.info(
                "flushed",
                metadata: ["blocks": "\(report.blocks)", "samples": "\(report.samples)"]
            )
        }
        for failure in report.failures {
            logger.warning(
                "flush failed, trying again later",
                metadata: ["tenant": "\(failure.tenant)", "error": "\(failure.cause)"]
            )
        }
    }
}
