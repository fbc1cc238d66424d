internal import CoreMetrics
internal import MetricsModel
internal import Synchronization

/// The metrics of an ingester.
final class IngestionMetrics: Sendable {
    /// New samples, added to memory and log.
    let samplesAppended = Counter(label: "engram_ingester_samples_appended_total")
    /// Samples that were in memory before, with the same value.
    let samplesDuplicate = Counter(label: "engram_ingester_samples_duplicate_total")
    /// New exemplars, added to memory and log.
    let exemplarsAppended = Counter(label: "engram_ingester_exemplars_appended_total")
    /// Exemplars that left memory before they were stored, to make room or because their series had no samples.
    let exemplarsLost = Counter(label: "engram_ingester_exemplars_lost_total")
    /// Metadata entries that were refused because of the limits on metrics of a tenant and on entries of a metric.
    let metadataOfNewMetrics = IngestionMetrics.metadataRefused("per_user_metadata_limit")
    let metadataOfFullMetrics = IngestionMetrics.metadataRefused("per_metric_metadata_limit")
    /// Blocks that were stored, and blocks that the store had already.
    let blocksFlushed = Counter(label: "engram_ingester_blocks_flushed_total")
    let seriesFoundStored = Counter(label: "engram_ingester_series_found_stored_total")
    /// Flushes that failed and will be tried again.
    let flushFailures = Counter(label: "engram_ingester_flush_failures_total")
    private let flushDuration = Timer(label: "engram_ingester_flush_duration_seconds")
    let replayDuration = Gauge(label: "engram_ingester_wal_replay_duration_seconds")
    /// Damaged records that were skipped at the last start.
    let recordsDamaged = Gauge(label: "engram_ingester_wal_damaged_records")
    /// Places in the log that could not be read at the last start.
    let recordsUnreadable = Gauge(label: "engram_ingester_wal_unreadable_blocks")
    /// Segments that were missing at the last start.
    let segmentsMissing = Gauge(label: "engram_ingester_wal_missing_segments")
    let checkpointSize = Gauge(label: "engram_ingester_wal_checkpoint_bytes")
    let checkpointFailures = Counter(label: "engram_ingester_wal_checkpoint_failures_total")
    /// Bytes of memory of all heads, about.
    let memory = Gauge(label: "engram_ingester_memory_bytes")
    let memoryLimit = Gauge(label: "engram_ingester_memory_limit_bytes")
    /// Flushes before the end of a window, for lack of memory.
    let earlyFlushes = Counter(label: "engram_ingester_early_flushes_total")
    let tenants = Gauge(label: "engram_ingester_tenants")

    private let series = Mutex<[TenantID: Gauge]>([:])

    /// `engram_ingester_metadata_refused_total{reason}`; series are stored even if their metadata is refused.
    private static func metadataRefused(_ reason: String) -> Counter {
        Counter(
            label: "engram_ingester_metadata_refused_total",
            dimensions: [("reason", reason)]
        )
    }

    /// Counts a flush that has stored something.
    func countFlush(lasting duration: Duration) {
        let (seconds, attoseconds) = duration.components
        flushDuration.recordNanoseconds(seconds * 1_000_000_000 + attoseconds / 1_000_000_000)
    }

    /// Series in memory, by tenant.
    func setSeries(_ count: Int, of tenant: TenantID) {
        series.withLock { gauges in
            if let gauge = gauges[tenant] {
                gauge.record(count)
            } else {
                let gauge = Gauge(
                    label: "engram_ingester_series",
                    dimensions: [("tenant", tenant.name)]
                )
                gauge.record(count)
                gauges[tenant] = gauge
            }
        }
    }

    /// Removes the metric of a tenant that has no more series.
    func forgetSeries(of tenant: TenantID) {
        series.withLock { $0.removeValue(forKey: tenant)?.destroy() }
    }
}
