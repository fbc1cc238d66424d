internal import ArgumentParser
internal import CapacityPlanning
internal import ClusterInterface
internal import ConfigurationText
internal import Glibc
internal import HashRing
internal import Machine
internal import MetricsModel
internal import Querying

/// `engram ring`.
struct RingCommand: AsyncParsableCommand {
    private static let actions = ["show", "forget", "clear", "simulate"]

    static let configuration = CommandConfiguration(
        commandName: "ring",
        abstract: "Show the ingesters of a cluster, or remove a dead one.",
        usage: """
            engram ring [show] [--tenant TENANT] [--replication-factor N]
            engram ring forget INSTANCE (--replication-factor N | --force)
            engram ring clear [--force]
            engram ring simulate [--ingesters N] [--zones N] [--replication-factor N]
            """,
        discussion: """
            show      Lists the ingesters, and says why dead ones are still on the ring.
                      OWNS is the share of all tokens, COPIES the share of new samples,
                      which is what an ingester has to do. Zones share it equally.
                      With --tenant, lists only the ingesters that hold series of the
                      tenant, by limits.ingestionTenantShardSize.
            forget    Removes a dead ingester from the ring. Without --force, it does so
                      only if other ingesters or the store have all samples of it.
            clear     Prepares a restored database for a cluster: removes the ingesters
                      that do not run, and skips numbers that later states had. Use the
                      role that owns the tables, and --force if ingesters run already.
            simulate  Builds a ring of many ingesters in memory, and measures how even it
                      is, how long a lookup takes, and how many series move when an
                      ingester joins or leaves.

            A cluster removes dead ingesters by itself as soon as no samples can be lost.
            """
    )

    @Argument(help: "show, forget, clear or simulate.", completion: .list(actions))
    var action = "show"

    @Argument(help: "The ingester to forget, as show names it.")
    var instance: String?

    @Option(parsing: .unconditional, help: "Show only the ingesters of this tenant.")
    var tenant: String?

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp("Copies of each series in the cluster; 3 unless given.", valueName: "n")
    )
    var replicationFactor: Int?

    @Flag(help: "Remove dead ingesters even if samples are missing until they come back.")
    var force = false

    @OptionGroup var heartbeat: HeartbeatOption

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp("Ingesters of the simulated ring.", valueName: "n")
    )
    var ingesters = 1000

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp("Zones of the simulated ring.", valueName: "n")
    )
    var zones = 3

    @OptionGroup var flags: ConfigurationFlags

    private var heartbeatTimeout: Int64 { heartbeat.timeout }
    private var copies: Int { replicationFactor ?? 3 }

    func validate() throws {
        guard Self.actions.contains(action) else {
            throw EngramCommand.refusal(of: action, commands: Self.actions)
        }
        let factors = 1...ReplicaSet.maximumCount
        try check("--replication-factor", copies, in: factors)
        try check("--ingesters", ingesters, in: 1...10_000)
        try check("--zones", zones, in: factors)
        guard action == "forget" else { return }
        guard instance != nil else { throw ValidationError("forget needs the name of an ingester") }
        guard replicationFactor != nil || force else {
            throw ValidationError("forget needs --replication-factor N or --force")
        }
    }

    func run() async throws {
        if action == "simulate" { return simulate() }
        try await StoreAccess.open(flags.arguments) { access in
            if action == "forget", let instance {
                return try await forget(instance, access)
            }
            let members = try await access.store.members()
            switch (action, tenant) {
            case ("clear", _): try await clear(members, access)
            case (_, let tenant?): try show(members, of: tenant, access.limits)
            default:
                print(
                    RingTable(
                        members,
                        heartbeatTimeout: heartbeatTimeout,
                        replicationFactor: copies
                    ).text,
                    terminator: ""
                )
            }
        }
    }

    private func show(_ members: [RingMember], of tenant: String, _ limits: LimitsTable) throws {
        let size = limits.limits(for: try TenantID(tenant)).ingestionTenantShardSize
        let shard = ShuffleShard(tenant: tenant, size: size)
        let table = RingTable(
            members,
            heartbeatTimeout: heartbeatTimeout,
            replicationFactor: copies
        ) {
            shard.writers(of: $0, replicationFactor: copies)
        }
        print(table.text, terminator: "")
        print("tenant \"\(tenant)\": shard size \(size)" + (size == 0 ? ", all ingesters" : ""))
    }

    private func forget(_ instance: String, _ access: StoreAccess) async throws {
        let missing: String?
        do {
            missing = try await access.store.forget(
                instance,
                heartbeatTimeout: heartbeatTimeout,
                replicationFactor: replicationFactor ?? 1,
                force: force
            ) { try await record($0, access) }
        } catch let refusal as ForgetRefusal {
            throw CommandFailure(refusal.description)
        }
        print("\(instance) was removed from the ring" + (missing.map { ", although \($0)" } ?? ""))
    }

    private func clear(_ members: [RingMember], _ access: StoreAccess) async throws {
        guard case .postgres = access.url else {
            throw CommandFailure("a store in an SQLite file has no ring")
        }
        let dead = members.filter { $0.heartbeatAge > heartbeatTimeout }
        if !force, let living = members.first(where: { $0.heartbeatAge <= heartbeatTimeout }) {
            throw CommandFailure(
                "the last heartbeat of \(living.instance) is \(living.heartbeatAge / 1000) s old, so it may be running. "
                    + "If this database was restored from a backup, wait until the heartbeat is "
                    + "\(heartbeatTimeout / 1000) s old, or use --force, which removes only ingesters with an older one; "
                    + "otherwise use engram ring forget"
            )
        }
        let withdrawn = try await access.acceptAsRestored()
        if withdrawn > 0 {
            print("deletion requests from after the backup that stay undone: \(withdrawn)")
        }
        let rule = DeadMembers(
            heartbeatTimeout: heartbeatTimeout,
            quorum: Quorum(replicationFactor: copies)
        )
        let lost = dead.compactMap { rule.loss(byRemoving: $0, among: members) }
        if let start = lost.map(\.startAge).max(), let end = lost.map(\.endAge).min() {
            try await record(LogGap(startAge: start, endAge: end), access)
        }
        for member in dead { try await access.store.unregister(member) }
        print("the database is ready for a cluster; ingesters removed from the ring: \(dead.count)")
    }

    private func record(_ lost: LogGap, _ access: StoreAccess) async throws {
        let loss = try await access.recordLoss(byRemoving: lost)
        print("\(loss.sentence); see engram losses")
    }

    private func simulate() {
        let simulation = RingSimulation(
            ingesters: ingesters,
            zones: zones,
            replicationFactor: copies
        )
        var generator = SystemRandomNumberGenerator()
        let isTerminal = isatty(STDERR_FILENO) == 1
        let report = simulation.run(using: &generator) { joined in
            if isTerminal { StandardError.write("\r\(joined) of \(ingesters) have joined") }
        }
        if isTerminal { StandardError.write("\n") }
        print(RingSimulationText(simulation, report).text, terminator: "")
    }
}
