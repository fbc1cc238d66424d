internal import CoreMetrics
internal import MetricsModel
internal import Synchronization
internal import Telemetry

/// The metrics of HA deduplication.
final class ElectionMetrics: Sendable {
    /// Why a replica was elected.
    enum Reason: String, CaseIterable {
        /// The HA cluster had no elected replica.
        case first
        /// The elected replica was silent.
        case failover
        /// An operator elected another replica.
        case manual
    }

    /// The maximum number of HA clusters with a counter of their own.
    ///
    /// All further clusters share one counter, so that invented names cost no memory.
    private static let maximumClusters = 10_000
    /// The maximum number of counters that one call removes, because the registry searches all its series for each.
    private static let maximumRemovals = 100

    private let factory: any MetricsFactory
    private let deduplicated = Mutex<[HAClusterID: Counter]>([:])
    private let others: Counter
    private let elections: [Reason: Counter]
    let storeFailures: Counter
    let replayedSamples: Counter
    let replayRefusedSamples: Counter
    let droppedRequests: Counter
    let keptBytes: Gauge
    let clusters: Gauge

    init(factory: any MetricsFactory) {
        self.factory = factory

        others = Self.counter(tenant: "other tenants", cluster: "other clusters", factory)
        elections = Dictionary(
            uniqueKeysWithValues: Reason.allCases.map { reason in
                (
                    reason,
                    Counter(
                        label: "engram_distributor_ha_elections_total",
                        help: "Elections of HA replicas by this distributor, by reason.",
                        dimensions: [("reason", reason.rawValue)],
                        factory: factory
                    )
                )
            }
        )
        storeFailures = Counter(
            label: "engram_distributor_ha_store_failures_total",
            help:
                "Elections of HA replicas that could not be written because the store did not answer.",
            factory: factory
        )
        replayedSamples = Counter(
            label: "engram_distributor_ha_replayed_samples_total",
            help: "Samples stored from the failover buffer after their replica was elected.",
            factory: factory
        )
        replayRefusedSamples = Counter(
            label: "engram_distributor_ha_replay_refused_samples_total",
            help:
                "Samples from the failover buffer that were refused after their replica was elected.",
            factory: factory
        )
        droppedRequests = Counter(
            label: "engram_distributor_ha_dropped_requests_total",
            help: "Requests that the failover buffer had no room for.",
            factory: factory
        )
        keptBytes = Gauge(
            label: "engram_distributor_ha_kept_bytes",
            help: "Bytes in the failover buffer.",
            factory: factory
        )
        clusters = Gauge(
            label: "engram_distributor_ha_clusters",
            help: "HA clusters that this distributor knows.",
            factory: factory
        )
    }

    func countElection(_ reason: Reason) { elections[reason]?.increment() }

    /// `engram_distributor_deduped_samples_total{tenant,cluster}`: samples that were not stored because another replica
    /// was elected at their time.
    func count(deduplicated count: Int, of cluster: HAClusterID) {
        let counter = deduplicated.withLock { counters in
            if let known = counters[cluster] { return known }
            guard counters.count < Self.maximumClusters else { return others }
            let new = Self.counter(tenant: cluster.tenant.name, cluster: cluster.cluster, factory)
            counters[cluster] = new
            return new
        }
        counter.increment(by: count)
    }

    /// Removes the counters of HA clusters that are no longer known, which makes room for those of new clusters.
    func removeCounters(unless isKnown: (HAClusterID) -> Bool) {
        let counted = deduplicated.withLock { Array($0.keys) }
        for cluster in counted.filter({ !isKnown($0) }).prefix(Self.maximumRemovals) {
            // Destroy the counter under the lock. Otherwise, if the cluster sent a request at this moment, the metrics
            // factory could hand out the same counter again just before that counter is destroyed.
            deduplicated.withLock { counters in
                if let counter = counters.removeValue(forKey: cluster) { counter.destroy() }
            }
        }
    }

    private static func counter(
        tenant: String,
        cluster: String,
        _ factory: any MetricsFactory
    ) -> Counter {
        Counter(
            label: "engram_distributor_deduped_samples_total",
            help: "Samples that HA deduplication dropped because another replica is elected.",
            dimensions: [("tenant", tenant), ("cluster", cluster)],
            factory: factory
        )
    }
}
