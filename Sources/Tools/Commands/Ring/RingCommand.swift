internal import ArgumentParser
internal import HashRing

/// `engram ring`.
struct RingCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "ring",
        abstract: "Show the ingesters of a cluster, or remove a dead one.",
        discussion:
            "A cluster removes dead ingesters by itself as soon as their removal cannot lose samples.",
        subcommands: [Show.self, Forget.self, Clear.self, Simulate.self],
        defaultSubcommand: Show.self
    )

    // These options are declared here too, so that they may precede the subcommand.
    @OptionGroup(visibility: .private) private var shard: Shard
    @OptionGroup(visibility: .private) private var replication: Replication
    @OptionGroup(visibility: .private) private var removal: Removal
    @OptionGroup(visibility: .private) private var heartbeat: HeartbeatOption
    @OptionGroup(visibility: .private) private var size: Size
    @OptionGroup(visibility: .private) private var flags: ConfigurationFlags

    /// The options that select which ingesters are shown.
    struct Shard: ParsableArguments {
        @Option(parsing: .unconditional, help: "Show only the ingesters of this tenant.")
        var tenant: String?
    }

    /// The replication factor of the cluster.
    struct Replication: ParsableArguments {
        @Option(
            parsing: .unconditional,
            help: ArgumentHelp(
                "Copies of each series in the cluster; 3 unless given.",
                valueName: "n"
            )
        )
        var replicationFactor: Int?

        var copies: Int { replicationFactor ?? 3 }

        func validate() throws {
            try check("--replication-factor", copies, in: 1...ReplicaSet.maximumCount)
        }
    }

    /// The option that allows dead ingesters to be removed even if samples are then missing.
    struct Removal: ParsableArguments {
        @Flag(
            help:
                "Remove dead ingesters even if samples will be missing until those ingesters return."
        )
        var force = false
    }

    /// The size of a simulated ring.
    struct Size: ParsableArguments {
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

        func validate() throws {
            try check("--ingesters", ingesters, in: 1...10_000)
            try check("--zones", zones, in: 1...ReplicaSet.maximumCount)
        }
    }
}
