package import CoreMetrics

/// The metrics of one of the querier's caches.
package struct CacheMetrics: Sendable {
    package let hits: Counter
    package let misses: Counter
    /// Entries that were removed to make room.
    package let evictions: Counter
    /// Bytes in the cache.
    package let size: Gauge

    /// - Parameter cache: The value of the label `cache`.
    package init(cache: String) {
        let label = [("cache", cache)]
        hits = Counter(
            label: "engram_querier_cache_hits_total",
            help: "Parts of blocks found in a cache, by cache.",
            dimensions: label
        )
        misses = Counter(
            label: "engram_querier_cache_misses_total",
            help: "Parts of blocks not found in a cache, by cache.",
            dimensions: label
        )
        evictions = Counter(
            label: "engram_querier_cache_evictions_total",
            help: "Parts of blocks evicted to make room, by cache; whole files in the disk cache.",
            dimensions: label
        )
        size = Gauge(
            label: "engram_querier_cache_size_bytes",
            help: "Bytes in a cache, by cache.",
            dimensions: label
        )
    }
}
