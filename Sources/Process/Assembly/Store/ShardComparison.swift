internal import BackgroundWork
internal import ClusterInterface
package import ClusterMembership
internal import Logging
internal import MetricsModel
internal import ServiceLifecycle

/// Publishes a digest of the tenant shard sizes in the store, and compares it with the digests of other distributors
/// and queriers.
package struct ShardComparison: Service {
    private let shards: TenantShards
    private let holders: @Sendable (_ prefix: String) async throws -> [String]
    private let leases: ShardLeases
    private let clock: any ProcessClock
    private let logger: Logger

    /// - Parameter holders: Lists the holders of the leases whose names begin with the given prefix.
    package init(
        of watch: RingWatch,
        _ builder: RoleBuilder,
        holders: @escaping @Sendable (_ prefix: String) async throws -> [String]
    ) {
        (shards, self.holders, clock, logger) = (
            watch.shards, holders, builder.clock, builder.logger
        )
        leases = ShardLeases(builder)
        shards.setAnnounced(false)
    }

    package func run() async throws {
        await PeriodicJob(every: .milliseconds(20), startsAtOnce: true, on: clock).run(
            until: shards.areKnown
        ) {}
        var reminder = Reminder(every: .seconds(600), on: clock)
        var state = ShardRounds(interval: leases.interval.milliseconds)
        await PeriodicJob(every: leases.interval, startsAtOnce: true, on: clock).run {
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
            // Ignore `strayDigest`, because it does not mean that another process has different shard sizes. An
            // ingester announces that digest when it gets a write from a tenant whose shard does not include it. The
            // ingester logs such writes itself.
            let hasOtherSizes = (others ?? []).contains {
                $0 != own && $0 != ShardLeases.strayDigest
            }
            guard state.isDifferenceLasting, hasOtherSizes, reminder.isDue(while: true) else {
                return
            }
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
        if renewing { try await leases.announce(own) }
        return try await holders(ShardLeases.prefix)
    }
}
