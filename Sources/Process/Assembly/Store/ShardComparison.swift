internal import BackgroundWork
internal import ClusterInterface
package import ClusterMembership
internal import Logging
internal import MetricsModel
internal import ServiceLifecycle
package import StorageSchema

/// Keeps a hash of the sizes of shards in the store, and compares it with those of other distributors and queriers.
package struct ShardComparison: Service {
    private let shards: TenantShards
    private let store: any SQLStore & RoleStore
    private let interval: Duration
    private let clock: any ProcessClock
    private let logger: Logger

    private static let leasePrefix = "processes/shards/"

    package init(of watch: RingWatch, in store: any SQLStore & RoleStore, _ builder: RoleBuilder) {
        (shards, self.store, clock, logger) = (watch.shards, store, builder.clock, builder.logger)
        interval = min(builder.settings.membership.limitsInterval / 2, .seconds(5))
        shards.setAnnounced(false)
    }

    package func run() async throws {
        await PeriodicJob(every: .milliseconds(20), startsAtOnce: true, on: clock).run(
            until: shards.areKnown
        ) {}
        var reminder = Reminder(every: .seconds(600), on: clock)
        var state = ShardRounds(interval: interval.milliseconds)
        await PeriodicJob(every: interval, startsAtOnce: true, on: clock).run {
            guard shards.areKnown else { return }
            let (own, began) = (shards.digest, clock.uptime)
            let others = try? await exchange(own, renewing: state.mustRenew(own))
            state.record(
                own,
                differs: others.map(shards.compare),
                during: began...clock.uptime
            )
            shards.trust(until: state.trustedUntil)
            shards.setAnnounced(state.mayWrite)
            guard state.isDifferenceLasting, reminder.isDue(while: true) else { return }
            logger.warning(
                "another process has other values of limits.ingestionTenantShardSize, so queries ask all ingesters",
                metadata: [
                    "default_and_hash": "\(own)", "in_cluster": "\(Set(others ?? []).sorted())",
                ]
            )
        }
    }

    /// Returns the digests of all processes.
    private func exchange(_ own: String, renewing: Bool) async throws -> [String] {
        if renewing {
            // Processes share the leases of a digest, and a held one cannot be acquired. So leases take turns and overlap.
            let turn = clock.wallClock / max(1, (interval * 3).milliseconds) % 4
            _ = try await store.acquireLease(
                "\(Self.leasePrefix)\(own)/\(turn)",
                of: KnownProcess.leaseTenant,
                holder: own,
                lasting: interval * ShardRounds.leaseRounds
            )
        }
        return try await store.leaseHolders(Self.leasePrefix)
    }
}
