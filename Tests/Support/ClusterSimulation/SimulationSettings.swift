internal import Assembly
internal import ClusterInterface
internal import ClusterMembership
internal import Compaction
internal import Ingestion
internal import Machine
internal import Querying

/// The settings of a run besides its seed.
package struct SimulationSettings: Sendable {
    /// Kinds of faults that may occur.
    package var faults = FaultKinds.all
    /// A bug to plant, which the checks must find.
    package var plantedBug: PlantedBug?
    /// How long clients are active and faults occur, in seconds of virtual time.
    package var stormSeconds: Int64 = 750
    /// Whether ``run(seed:)`` leaves out the simulation of the cluster.
    package var hasOnlyRules = false
    /// Whether to keep the whole trace, not only its last lines.
    package var keepsWholeTrace = false

    /// Whether the run restarts and scales ingesters as Kubernetes does, instead of causing faults.
    ///
    /// No request may fail in such a run.
    package var hasRollouts = false

    /// Whether blocks move into a bucket, which has faults of its own unless ``faults`` is empty.
    package var hasBucket = false

    /// Whether it is a run of ``SimulatedRules``, in which ingesters flush as rarely as real ones.
    var hasRules = false
    /// The number of ingesters in each of three zones; nil if the seed decides.
    var ingestersPerZone: Int?
    /// Changes the settings of every server.
    var adjust: @Sendable (inout RoleSettings) -> Void = { _ in }

    /// How long ingesters keep flushed blocks, in seconds.
    static let keptSeconds: Int64 = 150
    /// How long queriers cache the catalog; far longer than in a real cluster, so that flushes happen meanwhile.
    static let catalogCacheTime = Duration.seconds(8)

    package init() {}

    var replicationFactor: Int { 3 }
    var limits: TenantLimits { hasRules ? RuleWorkload.limits : TenantLimits() }

    /// See ``SimulationReport/variables``.
    var variables: String {
        let names = faults.description.filter { $0 != " " }
        return (hasBucket ? " BUCKET=1" : "") + (hasRollouts ? " ROLLOUTS=1" : "")
            + (faults == .all || hasRules ? "" : " FAULTS=\(names)")
    }

    /// The settings of one server.
    func roles(of name: String) -> RoleSettings {
        var roles = RoleSettings()
        roles.instanceID = name
        // A run must not depend on the real machine.
        roles.resources.cores = 1
        roles.resources.memory = 4 << 30
        roles.membership = membership
        roles.ingestion = ingestion
        roles.writeTimeout = RemoteIngester.writeTimeout
        // There are few tokens, because each process lays out the ring after every change.
        roles.ingester.tokenCount = 16
        roles.ingester.keeping.duration = Self.keptSeconds * 1000
        // Zero turns off the slow query log, which measures real time and would differ from run to run.
        roles.querier.slowQuery = .zero
        if hasRules {
            roles.querying.lookbackDelta = RuleWorkload.lookback
        } else {
            roles.querier.catalogCacheTime = Self.catalogCacheTime
            // This is so low that all but the smallest queries are split among queriers.
            roles.querying.largeQuerySize = 250
        }
        roles.compactor.interval = .seconds(hasBucket ? 25 : 45)
        // As with the defaults, this is longer than all replicas need to flush a window.
        roles.compactor.delay = 100_000
        roles.compactor.lateTime = 450_000
        roles.compactor.grace = .seconds(75)
        roles.compactor.holder = name
        adjust(&roles)
        return roles
    }

    var membership: MembershipSettings {
        var settings = MembershipSettings()
        settings.replicationFactor = replicationFactor
        settings.heartbeatTimeout = .seconds(30)
        // Every process must learn of a changed shard size within twelve of these intervals. That is 96 s, which is
        // longer than any partition between a process and the database.
        settings.limitsInterval = .seconds(8)
        if hasRollouts { settings.leaveTimeout = .seconds(300) }
        return settings
    }

    var ingestion: IngestionSettings {
        var settings = IngestionSettings()
        guard !hasRules else { return settings }
        settings.blockDuration = 300_000
        settings.flushDelay = 15_000
        settings.flushSpread = 10_000
        settings.replicaDelay = 30_000
        // Small, so that most restarts use a checkpoint.
        settings.minimumLogPerCheckpoint = 2000
        // Small, so that most answers consist of several pieces.
        settings.pieceSize = 512
        return settings
    }
}
