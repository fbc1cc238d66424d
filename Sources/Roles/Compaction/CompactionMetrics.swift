internal import CoreMetrics
internal import MetricsModel
internal import Synchronization
internal import Telemetry

/// The metrics of a compactor.
final class CompactionMetrics: Sendable {
    let succeeded = CompactionMetrics.jobs("success")
    let failed = CompactionMetrics.jobs("error")
    let blocksIn = Counter(
        label: "engram_compactor_blocks_merged_total",
        help: "Blocks that merges replaced."
    )
    let blocksOut = Counter(
        label: "engram_compactor_blocks_written_total",
        help: "Blocks that merges wrote."
    )
    let bytesIn = Counter(
        label: "engram_compactor_read_bytes_total",
        help: "Bytes of the blocks that merges replaced."
    )
    let bytesOut = Counter(
        label: "engram_compactor_written_bytes_total",
        help: "Bytes of the blocks that merges wrote."
    )
    let expired = Counter(
        label: "engram_compactor_blocks_expired_total",
        help: "Blocks older than the retention of their tenant."
    )
    let samplesExpired = Counter(
        label: "engram_compactor_samples_expired_total",
        help: "Samples that retention rules removed from blocks."
    )
    let samplesDeleted = Counter(
        label: "engram_compactor_samples_deleted_total",
        help: "Samples that deletion requests removed from blocks."
    )
    let removed = Counter(
        label: "engram_compactor_blocks_removed_total",
        help: "Replaced and expired blocks whose bytes were removed."
    )
    let removedBytes = Counter(
        label: "engram_compactor_removed_bytes_total",
        help: "Bytes of the replaced and expired blocks that were removed."
    )
    let progress = Gauge(
        label: "engram_compactor_job_progress_ratio",
        help: "Progress of the current merge, 0 to 1."
    )
    let queue = Gauge(
        label: "engram_compactor_queue_days",
        help: "Days that wait for the compactor, each tenant's counted."
    )
    let lastSuccess = Gauge(
        label: "engram_compactor_last_success_timestamp_seconds",
        help: "Time at which the compactor last checked all tenants without a failure."
    )
    private let duration = Timer(
        label: "engram_compactor_job_duration_seconds",
        help: "Duration of a merge."
    )
    private let retentionChanges = Mutex<[TenantID: Gauge]>([:])

    private static func jobs(_ status: String) -> Counter {
        Counter(
            label: "engram_compactor_jobs_total",
            help: "Merges of blocks, by outcome.",
            dimensions: [("status", status)]
        )
    }

    /// - Parameter time: When the tenant's pending change of retention begins to remove samples, in milliseconds since
    ///   the Unix epoch; nil if no change is pending.
    func setRetentionChange(_ time: Int64?, of tenant: TenantID) {
        retentionChanges.withLock { gauges in
            guard let time else {
                gauges.removeValue(forKey: tenant)?.destroy()
                return
            }
            let gauge =
                gauges[tenant]
                ?? Gauge(
                    label: "engram_compactor_retention_change_timestamp_seconds",
                    help: "Time from which a pending change of retention removes samples.",
                    dimensions: [("tenant", tenant.name)]
                )
            gauge.record(Double(time) / 1000)
            gauges[tenant] = gauge
        }
    }

    func count(_ report: CompactionReport) {
        succeeded.increment()
        blocksIn.increment(by: report.blocksIn)
        blocksOut.increment(by: report.blocksOut)
        bytesIn.increment(by: report.bytesIn)
        bytesOut.increment(by: report.bytesOut)
        let (seconds, attoseconds) = report.duration.components
        duration.recordNanoseconds(seconds * 1_000_000_000 + attoseconds / 1_000_000_000)
    }
}
