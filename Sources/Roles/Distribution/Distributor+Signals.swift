public import ClusterInterface
public import HashRing
package import MetricsModel
package import RemoteWrite
internal import Synchronization

/// The operational signals of a distributor.
extension Distributor {
    /// The fraction of its ingestion rate limit that each limited tenant uses on this distributor.
    ///
    /// - Parameter now: Wall clock, in milliseconds since the Unix epoch.
    public func limitUsage(now: Int64) -> [LimitUsage] { rates.usage(now: now) }

    /// Returns the refused writes that are due to be reported; each is returned only once.
    ///
    /// - Parameter uptime: The time of a monotonic clock, in milliseconds.
    public func refusedWrites(uptime: Int64) -> [RefusedWrites] { refusals.take(at: uptime) }

    /// Records the duration of a request, from its first byte to its response.
    public func countRequest(lasting duration: Duration) { metrics.countRequest(lasting: duration) }

    /// Counts a request that was refused as a whole.
    ///
    /// - Parameters:
    ///   - tenant: The name of the request's tenant; empty if it is not known.
    ///   - samples: The number of samples and native histograms in the request, if it is known.
    public func count(_ error: PushError, of tenant: String, samples: Int = 0) {
        metrics.count(error)
        var samples = samples
        if case .rateLimited(let refusal) = error { samples = refusal.sampleCount }
        refusals.note(error.metricLabel, of: tenant, samples: samples) { error.description }
    }

    /// Looks for series that several senders write to, and adds them to the tenant's list of refused series.
    ///
    /// - Returns: A warning for the client, if there is such a series.
    package func check(_ senders: [SenderSample], of tenant: TenantID, at now: Int64) -> String? {
        let found = senders.compactMap { sharedSeries.note($0, of: tenant, at: now) }
        discarded.note(found.map(DiscardedSeries.init), of: tenant.name)
        return found.first.map { "\($0.series): \($0.fault)" }
    }

    /// Detects series that have several senders, even if each sender writes through a different distributor.
    ///
    /// Each distributor reports the senders that it has seen to one ingester. All distributors choose the same ingester
    /// for a tenant, so their reports can be compared there.
    package func compareSenders(at now: Int64) async {
        for (tenant, keys) in sharedSeries.takeQueued() {
            let targets = ring.current(for: tenant)
            let healthy = targets.clients.indices.filter { targets.ring.isHealthy[$0] }
            guard !healthy.isEmpty else { continue }
            let hash = Fingerprint(seed: TenantSeed(tenant), labels: .empty).token
            let ingester = targets.clients[healthy[Int(hash) % healthy.count]]
            // Ignore a failure, because the series are queued again when their next samples arrive.
            let found = try? await sharedSeries.compare(
                keys,
                of: tenant,
                through: ingester,
                at: now
            )
            discarded.note((found ?? []).map(DiscardedSeries.init), of: tenant.name)
        }
    }

    /// Returns one example per tenant of a series that several senders have recently written to.
    package func recentSharedSeries(at now: Int64) -> [SharedSeries] {
        sharedSeries.recent(at: now)
    }

    /// Why writes fail while ``isRingRefused(at:)`` is true.
    package static let outdatedRingCause =
        "this Engram process cannot read the ring from the database, and has missed that an ingester died or left"

    /// Whether ingesters have refused a write because of an outdated ring, and the ring has not been read since.
    ///
    /// The value returns to false after five minutes without a refusal, because the ingester may have come back.
    ///
    /// - Parameter now: Milliseconds since the Unix epoch.
    package func isRingRefused(at now: Int64) -> Bool {
        guard let time = ringRefusedAt.withLock({ $0 }),
            let outdated = ring.current().outdatedRing()
        else { return false }
        return (0..<min(outdated.age, 300_000)).contains(now - time)
    }

    /// The reason why most writes would fail now; nil if at least half of the series can reach a quorum.
    public var writeObstacle: WriteObstacle? {
        let targets = ring.current()
        let (ring, causes) = (targets.ring, targets.clients.map(\.unreachableCause))
        let share = ring.writableShare(quorum, isReachable: causes.map { $0 == nil })
        guard share < 0.5 else { return nil }
        let missing = ring.members.indices.filter { !ring.isHealthy[$0] || causes[$0] != nil }
        return WriteObstacle(
            needed: quorum.write,
            countsByZone: ring.hasZones(for: quorum.replicationFactor)
                && ring.members.contains { !$0.zone.isEmpty },
            ingesterCount: ring.members.count,
            missing: missing.map {
                WriteObstacle.Missing(member: ring.members[$0], cause: causes[$0])
            }
        )
    }
}

/// The reason why most writes would fail: too many ingesters are missing for most series to reach a quorum.
public struct WriteObstacle: Sendable, Equatable {
    /// An ingester that accepts no writes, because of its state, its heartbeat or its connection.
    public struct Missing: Sendable, Equatable {
        public var member: RingMember
        /// Why the ingester cannot be reached; nil if it is reachable.
        public var cause: String?
    }

    /// The number of ingesters that have to acknowledge a write.
    public var needed: Int
    /// Whether the acknowledging ingesters have to be in different zones.
    public var countsByZone: Bool
    /// The number of ingesters on the ring.
    public var ingesterCount: Int
    public var missing: [Missing]
}
