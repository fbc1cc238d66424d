internal import CoreMetrics
internal import MetricsModel
internal import Synchronization
internal import Telemetry

/// The metrics of an ingester.
final class IngestionMetrics: Sendable {
    let samplesAppended = Counter(
        label: "engram_ingester_samples_appended_total",
        help: "Samples written to memory and to the write-ahead log."
    )
    let samplesDuplicate = Counter(
        label: "engram_ingester_samples_duplicate_total",
        help: "Samples that the ingester already had, with the same value."
    )
    let exemplarsAppended = Counter(
        label: "engram_ingester_exemplars_appended_total",
        help: "Exemplars written to memory and to the write-ahead log."
    )
    let exemplarsLost = Counter(
        label: "engram_ingester_exemplars_lost_total",
        help: "Exemplars that left memory before they were in a block."
    )
    /// The number of metadata entries that were refused because the tenant has too many metrics.
    ///
    /// ``metadataOfFullMetrics`` counts the entries that were refused because their metric has too many entries.
    let metadataOfNewMetrics = IngestionMetrics.metadataRefused("per_user_metadata_limit")
    let metadataOfFullMetrics = IngestionMetrics.metadataRefused("per_metric_metadata_limit")
    let blocksFlushed = Counter(
        label: "engram_ingester_blocks_flushed_total",
        help: "Blocks written to the store."
    )
    let seriesFoundStored = Counter(
        label: "engram_ingester_series_found_stored_total",
        help:
            "Series that a flush left out because the store already had them, for example from a replica."
    )
    let flushFailures = Counter(
        label: "engram_ingester_flush_failures_total",
        help: "Flushes of one tenant that failed; each is tried again."
    )
    private let flushDuration = Timer(
        label: "engram_ingester_flush_duration_seconds",
        help: "Duration of a flush of all tenants."
    )
    let replayDuration = Gauge(
        label: "engram_ingester_wal_replay_duration_seconds",
        help: "Duration of the replay of the write-ahead log at start."
    )
    let recordsDamaged = Gauge(
        label: "engram_ingester_wal_damaged_records",
        help: "Damaged records that the replay of the write-ahead log skipped."
    )
    let recordsUnreadable = Gauge(
        label: "engram_ingester_wal_unreadable_blocks",
        help: "Places of the write-ahead log that the disk could not read at start."
    )
    let segmentsMissing = Gauge(
        label: "engram_ingester_wal_missing_segments",
        help: "Segments that were missing from the write-ahead log at start."
    )
    let checkpointSize = Gauge(
        label: "engram_ingester_wal_checkpoint_bytes",
        help: "Size of the newest checkpoint of the write-ahead log."
    )
    let checkpointFailures = Counter(
        label: "engram_ingester_wal_checkpoint_failures_total",
        help: "Checkpoints of the write-ahead log that could not be written."
    )
    let memory = Gauge(
        label: "engram_ingester_memory_bytes",
        help: "Estimated bytes of the series and samples in memory."
    )
    let memoryLimit = Gauge(
        label: "engram_ingester_memory_limit_bytes",
        help: "Size of the series and samples in memory from which on writes are refused."
    )
    let earlyFlushes = Counter(
        label: "engram_ingester_early_flushes_total",
        help: "Flushes before the end of their time window because memory was short."
    )
    let tenants = Gauge(label: "engram_ingester_tenants", help: "Tenants with series in memory.")

    private let series = Mutex<[TenantID: Gauge]>([:])

    /// Returns the counter of the metadata entries that were refused for `reason`.
    ///
    /// The ingester still stores the samples of a series whose metadata it refuses.
    private static func metadataRefused(_ reason: String) -> Counter {
        Counter(
            label: "engram_ingester_metadata_refused_total",
            help: "Metadata entries over the limit of a tenant or a metric, by reason.",
            dimensions: [("reason", reason)]
        )
    }

    /// Counts a flush that has stored something.
    func countFlush(lasting duration: Duration) {
        let (seconds, attoseconds) = duration.components
        flushDuration.recordNanoseconds(seconds * 1_000_000_000 + attoseconds / 1_000_000_000)
    }

    /// Sets the gauge of a tenant's series in memory.
    func setSeries(_ count: Int, of tenant: TenantID) {
        series.withLock { gauges in
            if let gauge = gauges[tenant] {
                gauge.record(count)
            } else {
                let gauge = Gauge(
                    label: "engram_ingester_series",
                    help: "Series in memory.",
                    dimensions: [("tenant", tenant.name)]
                )
                gauge.record(count)
                gauges[tenant] = gauge
            }
        }
    }

    /// Removes a tenant's gauge of series in memory, once the tenant has no more series.
    func forgetSeries(of tenant: TenantID) {
        series.withLock { $0.removeValue(forKey: tenant)?.destroy() }
    }
}
