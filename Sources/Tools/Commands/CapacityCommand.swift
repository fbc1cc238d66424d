internal import ArgumentParser
internal import CapacityPlanning

/// `engram capacity`.
struct CapacityCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "capacity",
        abstract: "Estimate what a cluster needs for its load.",
        discussion: """
            Prints a Markdown table of processes, memory, network and database load. The estimates \
            come from measurements that docs/operation/scaling.md explains.
            """
    )

    @Option(
        parsing: .unconditionalSingleValue,
        help: ArgumentHelp("Active series; give it again for another column.", valueName: "n")
    )
    var series: [Double] = []

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp("Seconds between two samples of a series.", valueName: "seconds")
    )
    var interval = 15.0

    @Option(parsing: .unconditional, help: ArgumentHelp("Copies of each series.", valueName: "n"))
    var replicationFactor = 3

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp("Days that samples are kept.", valueName: "days")
    )
    var retention = 30.0

    @Option(parsing: .unconditional, help: ArgumentHelp("Tenants that write.", valueName: "n"))
    var tenants = 100.0

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp("Ingesters for each tenant; all unless given.", valueName: "n")
    )
    var shardSize: Double?

    func validate() throws {
        for count in series { try check("--series", count, in: 1...1e12) }
        try check("--interval", interval, in: 1...3600)
        try check("--replication-factor", replicationFactor, in: 1...8)
        try check("--retention", retention, in: 1...36_500)
        try check("--tenants", tenants, in: 1...1e7)
        if let shardSize { try check("--shard-size", shardSize, in: 1...10_000) }
    }

    func run() {
        print(CapacityTable(loads.map { CapacityModel(load: $0) }).text, terminator: "")
    }

    /// One load for each given number of series.
    var loads: [ClusterLoad] {
        (series.isEmpty ? [1e5, 1e6, 1e7, 1e8, 1e9] : series).map { count in
            var load = ClusterLoad(activeSeries: count)
            load.scrapeInterval = interval
            load.replicationFactor = replicationFactor
            load.retentionDays = retention
            load.tenants = tenants
            load.shardSize = shardSize
            return load
        }
    }
}
