internal import BackgroundWork
internal import ClusterInterface
package import ClusterMembership
internal import Logging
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
    /// A lease lasts for so many rounds, and a difference is logged after half as many; a change takes two to spread.
    private static let rounds = 8

    package init(of watch: RingWatch, in store: any SQLStore & RoleStore, _ builder: RoleBuilder) {
        (shards, self.store, clock, logger) = (watch.shards, store, builder.clock, builder.logger)
        interval = min(builder.settings.membership.limitsInterval / 2, .seconds(5))
    }

    package func run() async throws {
        await PeriodicJob(every: .milliseconds(100), startsAtOnce: true, on: clock).run(
            until: shards.areKnown
        ) {}
        var reminder = Reminder(every: .seconds(600), on: clock)
        var (others, differingRounds) = ([String](), 0)
        await PeriodicJob(every: interval, startsAtOnce: true, on: clock).run {
            // While the store is away, the others are taken to stay as they were.
            others = (try? await store.leaseHolders(Self.leasePrefix)) ?? others
            differingRounds = shards.compare(with: others) ? differingRounds + 1 : 0
            if differingRounds > Self.rounds / 2, reminder.isDue(while: true) {
                logger.warning(
                    "another process has other values of limits.ingestionTenantShardSize, so queries ask all ingesters"
                )
            }
            guard shards.areKnown, case let own = shards.digest, !others.contains(own) else {
                return
            }
            _ = try? await store.acquireLease(
                Self.leasePrefix + own,
                of: KnownProcess.leaseTenant,
                holder: own,
                lasting: interval * Self.rounds
            )
        }
    }
}
