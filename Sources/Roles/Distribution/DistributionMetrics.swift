internal import ClusterInterface
public import CoreMetrics
internal import MetricsModel
internal import Synchronization
internal import Telemetry

/// The metrics of distributors; their handles are made once and kept.
public final class DistributionMetrics: Sendable {
    /// Counters of one tenant's usage.
    private struct Tenant: Sendable {
        let samplesReceived: Counter
        let exemplarsReceived: Counter
        let metadataReceived: Counter
        let samplesDiscarded: [String: Counter]
    }

    /// The maximum number of tenants with counters of their own.
    ///
    /// All further tenants share one set of counters, so that invented tenant names cost no memory.
    private static let maximumTenants = 20_000
    private static let samplesDiscarded = (
        label: "engram_distributor_samples_discarded_total",
        help: "Samples that were refused and that no retry can store, by reason."
    )
    /// The `tenant` label of the shared counters; it is not a valid tenant name, so it cannot collide.
    static let otherTenants = "other tenants"

    private let factory: any MetricsFactory
    private let tenants = Mutex<[String: Tenant]>([:])
    private let requests: [String: Counter]
    private let requestDuration: Timer
    private let replicaWritesStored: Counter
    private let replicaWritesFailed: [ReplicaFailure: Counter]
    private let unconfirmedWithdrawals: Counter
    private let resentSeries: Counter
    private let inFlightBytes: Gauge
    private let inFlightRequests: Gauge
    private let elections: ElectionMetrics

    public init(factory: any MetricsFactory = MetricsSystem.factory) {
        self.factory = factory
        let outcomes = [
            "stored", "partial", "deduplicated", "malformed", "too_large", "overloaded",
            "rate_limited", "writes_blocked", "unavailable", "too_many_ha_clusters",
            "invalid_ha_label", "election_failed",
        ]
        requests = Dictionary(
            uniqueKeysWithValues: outcomes.map { outcome in
                (
                    outcome,
                    Counter(
                        label: "engram_distributor_requests_total",
                        help:
                            "Write requests, by outcome; overloaded, unavailable and election_failed are faults of the cluster.",
                        dimensions: [("outcome", outcome)],
                        factory: factory
                    )
                )
            }
        )
        replicaWritesStored = Counter(
            label: "engram_distributor_replica_writes_total",
            help:
                "Batches of samples sent to ingesters, one for each replica, by outcome, and by reason if they failed.",
            dimensions: [("outcome", "stored")],
            factory: factory
        )
        replicaWritesFailed = Dictionary(
            uniqueKeysWithValues: ReplicaFailure.allCases.map { reason in
                (
                    reason,
                    Counter(
                        label: "engram_distributor_replica_writes_total",
                        help:
                            "Batches of samples sent to ingesters, one for each replica, by outcome, and by reason if they failed.",
                        dimensions: [("outcome", "failed"), ("reason", reason.rawValue)],
                        factory: factory
                    )
                )
            }
        )
        requestDuration = Timer(
            label: "engram_distributor_request_duration_seconds",
            help: "Duration of write requests, accepted and refused ones.",
            factory: factory
        )
        unconfirmedWithdrawals = Counter(
            label: "engram_distributor_unconfirmed_withdrawals_total",
            help:
                "Requests with a refused second value for a timestamp that an ingester may have kept.",
            factory: factory
        )
        resentSeries = Counter(
            label: "engram_distributor_resent_series_total",
            help: "Series whose labels were sent again because an ingester did not know them.",
            factory: factory
        )
        inFlightBytes = Gauge(
            label: "engram_distributor_in_flight_bytes",
            help: "Bytes of the write requests in progress.",
            factory: factory
        )
        inFlightRequests = Gauge(
            label: "engram_distributor_in_flight_requests",
            help: "Write requests in progress.",
            factory: factory
        )
        elections = ElectionMetrics(factory: factory)
    }

    func count(_ outcome: PushOutcome, of write: PreparedWrite) {
        count(write)
        let tenant = tenant(write.tenant)
        for (reason, count) in outcome.refused {
            tenant.samplesDiscarded[reason.rawValue]?.increment(by: count)
        }
        for (refused, metric) in [
            (outcome.exemplarsRefused, Self.exemplarsDiscarded),
            (outcome.metadataRefused, Self.metadataDiscarded),
        ] {
            for (reason, count) in refused {
                self.count(count, reason.rawValue, of: write.tenant, metric)
            }
        }
        requests[outcome.isComplete ? "stored" : "partial"]?.increment()
        if let claim = write.claim, write.supersededCount > 0 {
            elections.count(deduplicated: write.supersededCount, of: claim.cluster)
        }
    }

    /// Counts a request of an HA replica that is not elected.
    func count(deduplicated write: PreparedWrite, of cluster: HAClusterID) {
        count(write)
        elections.count(deduplicated: write.received, of: cluster)
        requests["deduplicated"]?.increment()
    }

    func countElection(_ reason: ElectionMetrics.Reason) { elections.countElection(reason) }

    func countElectionFailure() { elections.storeFailures.increment() }

    func count(replayed outcome: PushOutcome) {
        elections.replayedSamples.increment(
            by: outcome.samplesWritten + outcome.histogramsWritten
        )
        elections.replayRefusedSamples.increment(by: outcome.refused.values.reduce(0, +))
    }

    func count(haRequestsDropped count: Int) {
        if count > 0 { elections.droppedRequests.increment(by: count) }
    }

    func record(haKeptBytes size: Int) { elections.keptBytes.record(size) }

    func record(haClusters count: Int) { elections.clusters.record(count) }

    func removeHACounters(unless isKnown: (HAClusterID) -> Bool) {
        elections.removeCounters(unless: isKnown)
    }

    func count(_ error: PushError) { requests[error.metricLabel]?.increment() }

    func countStoredReplica() { replicaWritesStored.increment() }

    func count(_ failure: ReplicaFailure) { replicaWritesFailed[failure]?.increment() }

    func countRequest(lasting duration: Duration) {
        requestDuration.recordNanoseconds(Int64(duration / .nanoseconds(1)))
    }

    func countUnconfirmedWithdrawal() { unconfirmedWithdrawals.increment() }

    func count(resentSeries count: Int) { resentSeries.increment(by: count) }

    func record(inFlightBytes bytes: Int) { inFlightBytes.record(bytes) }

    func record(inFlightRequests count: Int) { inFlightRequests.record(count) }

    /// Counts everything in a request that is refused as a whole.
    func countRefused(
        _ reason: String,
        of tenant: TenantID,
        samples: Int,
        exemplars: Int,
        metadata: Int
    ) {
        count(tenant, samples: samples, exemplars: exemplars, metadata: metadata)
        if let counter = self.tenant(tenant).samplesDiscarded[reason] {
            counter.increment(by: samples)
        } else {
            count(samples, reason, of: tenant, Self.samplesDiscarded)
        }
        if exemplars > 0 { count(exemplars, reason, of: tenant, Self.exemplarsDiscarded) }
        if metadata > 0 { count(metadata, reason, of: tenant, Self.metadataDiscarded) }
    }

    /// Counts the samples, exemplars and metadata entries that were received in a request.
    func count(_ write: PreparedWrite) {
        count(
            write.tenant,
            samples: write.received,
            exemplars: write.exemplarCount,
            metadata: write.metadataCount
        )
    }

    private func count(_ tenant: TenantID, samples: Int, exemplars: Int, metadata: Int) {
        let tenant = self.tenant(tenant)
        tenant.samplesReceived.increment(by: samples)
        if exemplars > 0 { tenant.exemplarsReceived.increment(by: exemplars) }
        if metadata > 0 { tenant.metadataReceived.increment(by: metadata) }
    }

    private static let exemplarsDiscarded = (
        label: "engram_distributor_exemplars_discarded_total",
        help: "Exemplars that were refused or not kept, by reason."
    )
    private static let metadataDiscarded = (
        label: "engram_distributor_metadata_discarded_total",
        help: "Metadata entries that were refused and that no retry can store, by reason."
    )

    /// Counts a rare kind of refusal; the counter is not cached here, because the metrics factory keeps one for each
    /// set of labels.
    private func count(
        _ count: Int,
        _ reason: String,
        of tenant: TenantID,
        _ metric: (label: String, help: String)
    ) {
        let isKnown = tenants.withLock { $0[tenant.name] != nil }
        let counter = Counter(
            label: metric.label,
            help: metric.help,
            dimensions: [
                ("tenant", isKnown ? tenant.name : Self.otherTenants), ("reason", reason),
            ],
            factory: factory
        )
        counter.increment(by: count)
    }

    private func tenant(_ tenant: TenantID) -> Tenant {
        tenants.withLock { tenants in
            if let known = tenants[tenant.name] { return known }
            let name = tenants.count < Self.maximumTenants ? tenant.name : Self.otherTenants
            if let shared = tenants[name] { return shared }
            let new = makeTenant(name)
            tenants[name] = new
            return new
        }
    }

    private func makeTenant(_ name: String) -> Tenant {
        var discarded: [String: Counter] = [:]
        let reasons = DiscardReason.allCases.filter(\.isOfSamples).map(\.rawValue)
        for reason in reasons + [RateLimited.blockedLabel] {
            discarded[reason] = Counter(
                label: Self.samplesDiscarded.label,
                help: Self.samplesDiscarded.help,
                dimensions: [("tenant", name), ("reason", reason)],
                factory: factory
            )
        }
        return Tenant(
            samplesReceived: Counter(
                label: "engram_distributor_samples_received_total",
                help: "Samples in valid write requests, including samples that are then refused.",
                dimensions: [("tenant", name)],
                factory: factory
            ),
            exemplarsReceived: Counter(
                label: "engram_distributor_exemplars_received_total",
                help:
                    "Exemplars in valid write requests, including exemplars that are then refused.",
                dimensions: [("tenant", name)],
                factory: factory
            ),
            metadataReceived: Counter(
                label: "engram_distributor_metadata_received_total",
                help:
                    "Metadata entries in valid write requests, including entries that are then refused.",
                dimensions: [("tenant", name)],
                factory: factory
            ),
            samplesDiscarded: discarded
        )
    }
}
