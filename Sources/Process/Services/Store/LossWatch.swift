internal import ClusterInterface
internal import CoreMetrics
internal import Logging
internal import MetricsModel
internal import PromQL
internal import Querying
internal import ServiceLifecycle

/// Keeps the copy of unacknowledged losses up to date, and reports them in the log and in a metric.
struct LossWatch: Service {
    let copy: LossCopy
    let interval: Duration
    let logger: Logger

    func run() async throws {
        let count = Gauge(label: "engram_data_losses")
        await cancelWhenGracefulShutdown {
            var reported: Set<DataLoss> = []
            repeat {
                // `StoreWatch` reports a store that is away.
                guard (try? await copy.refresh()) != nil else { continue }
                let losses = copy.losses
                count.record(losses.count)
                for loss in losses where !reported.contains(loss) { logger.report(loss) }
                reported = Set(losses)
            } while (try? await Task.sleep(for: interval)) != nil
        }
    }
}

extension Logger {
    func report(_ loss: DataLoss) {
        error(
            "samples may be lost for good; see engram losses",
            metadata: [
                "tenant": "\(loss.tenant?.name ?? "all")",
                "from": "\(CalendarDate.text(milliseconds: loss.range.start))",
                "to": "\(CalendarDate.text(milliseconds: loss.range.end))",
                "cause": "\(loss.cause.rawValue)",
            ]
        )
    }
}
