internal import CoreMetrics
internal import Telemetry

/// The metrics of a ``BlockFileCache``.
struct BlockFileMetrics: Sendable {
    let cache = CacheMetrics(cache: "disk")
    /// Records whose bytes have changed since they were written.
    let damaged = Self.error("damaged")
    /// Writes that failed because the disk is full.
    let full = Self.error("full")
    /// Writes that failed for another reason.
    let unwritable = Self.error("write")
    /// Reads whose bytes were not cached, because the write queue was full or a write had failed recently.
    let skipped = Self.error("skipped")

    private static func error(_ reason: String) -> Counter {
        Counter(
            label: "engram_querier_cache_errors_total",
            help: "Errors of the disk cache, by reason; queries then read the store.",
            dimensions: [("cache", "disk"), ("reason", reason)]
        )
    }
}
