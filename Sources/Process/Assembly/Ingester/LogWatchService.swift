internal import BackgroundWork
internal import ClusterInterface
internal import CoreMetrics
internal import Ingestion
internal import LocalFiles
internal import Logging
internal import ServiceLifecycle
internal import Telemetry

/// Flushes early if memory is short, and begins a new write-ahead log after the old one has failed.
///
/// While the log cannot be written, for example because the disk is full, the process is not ready.
struct LogWatchService: Service {
    let ingester: Ingester
    let log: any ReplayableLog
    let readiness: Readiness
    let clock: any ProcessClock
    let logger: Logger

    private static let condition = "log"
    private static let interval = Duration.seconds(1)
    /// The time between two attempts to begin a new log; each attempt flushes the samples in memory.
    private static let recoveryInterval = Duration.seconds(5)

    func run() async throws {
        var metrics = LogMetrics()
        var nextRecovery = clock.uptime
        var lastFailure: String?
        await PeriodicJob(every: Self.interval, on: clock).run {
            metrics.record(log.statistics, hasFailed: log.failureReason != nil)
            if let report = await ingester.watchMemory() {
                logger.warning(
                    "flushed early because memory is short",
                    metadata: ["blocks": "\(report.blocks)", "samples": "\(report.samples)"]
                )
            }
            guard let failure = ingester.logFailure else {
                if lastFailure != nil { readiness.set(Self.condition, .ready) }
                lastFailure = nil
                return
            }
            if failure != lastFailure {
                readiness.set(
                    Self.condition,
                    .notReady(reason: "writes are refused: \(failure)")
                )
                logger.error(
                    "cannot write the write-ahead log, refusing writes",
                    metadata: ["error": "\(failure)"]
                )
            }
            lastFailure = failure
            guard clock.uptime >= nextRecovery else { return }
            if let outcome = await ingester.recoverLog() { report(outcome) }
            nextRecovery = clock.uptime + Self.recoveryInterval.milliseconds
        }
    }

    private func report(_ outcome: LogRecovery) {
        switch outcome {
        case .recovered(let report):
            logger.warning(
                "log is written again, accepting writes",
                metadata: ["blocks": "\(report.blocks)", "samples": "\(report.samples)"]
            )
        case .notFlushed(let report):
            logger.warning(
                "cannot flush everything, trying again",
                metadata: ["error": "\(report.failures.first?.cause ?? "")"]
            )
        case .notRestarted(let cause):
            logger.warning(
                "cannot create a log segment, trying again",
                metadata: ["error": "\(cause)"]
            )
        }
    }
}

/// The metrics of a write-ahead log.
struct LogMetrics {
    private let records = Counter(
        label: "engram_ingester_wal_records_total",
        help: "Records written to the write-ahead log, one for each batch."
    )
    private let bytes = Counter(
        label: "engram_ingester_wal_written_bytes_total",
        help: "Bytes written to the write-ahead log."
    )
    private let syncs = Counter(
        label: "engram_ingester_wal_syncs_total",
        help: "Syncs of the write-ahead log to disk; waiting records share one."
    )
    private let failures = Counter(
        label: "engram_ingester_wal_failures_total",
        help: "Times that the write-ahead log could no longer be written."
    )
    private let failed = Gauge(
        label: "engram_ingester_wal_failed",
        help: "1 while the write-ahead log cannot be written and writes are refused."
    )
    private var last = LogStatistics()

    mutating func record(_ now: LogStatistics, hasFailed: Bool) {
        records.increment(by: now.records - last.records)
        bytes.increment(by: now.bytes - last.bytes)
        syncs.increment(by: now.syncs - last.syncs)
        failures.increment(by: now.failures - last.failures)
        failed.record(hasFailed ? 1 : 0)
        last = now
    }
}
