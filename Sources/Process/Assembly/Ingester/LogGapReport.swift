internal import ClusterInterface
internal import ClusterMembership
internal import CoreMetrics
internal import Ingestion
internal import LocalFiles
internal import Logging
internal import MetricsModel
internal import Telemetry

/// Reports that an ingester's write-ahead log has lost samples.
///
/// It records the loss in the identity file of the write-ahead log, in log messages and in a metric.
struct LogGapReport: Sendable {
    private let file: any LogIdentity
    private let keeper: FlushKeeper?
    private let logger: Logger
    private let isOpen = Gauge(
        label: "engram_ingester_log_gap",
        help:
            "1 while the log is new, damaged or outdated and other ingesters have not stored their copies yet, else 0."
    )

    init(file: any LogIdentity, keeper: FlushKeeper?, logger: Logger) {
        self.keeper = keeper
        self.file = file
        self.logger = logger
        isOpen.record(0)
    }

    func note(_ event: LogGapWatch.Event) {
        switch event {
        case .logChanged(let isComplete):
            do {
                try file.save { $0.isComplete = isComplete }
            } catch {
                logger.error("cannot save the state of the log", metadata: ["error": "\(error)"])
            }
        case .gapOpened(let range):
            keeper?.doubtPast()
            isOpen.record(1)
            logger.warning(
                "the log is new, damaged or outdated; queries count this ingester as missing until the others have flushed",
                metadata: [
                    "from": "\(CalendarDate.text(milliseconds: range.start))",
                    "to": "\(CalendarDate.text(milliseconds: range.end))",
                ]
            )
        case .gapNarrowed(let tenants):
            logger.warning(
                "this ingester answers queries again, except those of tenants whose flushes fail on other ingesters",
                metadata: ["tenants": "\(tenants.joined(separator: ", "))"]
            )
        case .gapClosed:
            isOpen.record(0)
            logger.info("the other ingesters have flushed; this one answers all queries again")
        case .lossRecorded(let loss): logger.report(loss)
        case .lossNotRecorded(let error):
            logger.error("cannot record that samples are lost", metadata: ["error": "\(error)"])
        }
    }
}
