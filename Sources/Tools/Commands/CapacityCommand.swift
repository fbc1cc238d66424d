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
        help: ArgumentHelp(
            "Number of active series; repeat the option to add a column to the table.",
            valueName: "n"
        )
    )
    var series: [Double] = []

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp(
            "Time between two samples of a series: seconds, or a duration such as 1m.",
            valueName: "seconds"
        ),
        transform: { try CapacityCommand.number($0, unitMilliseconds: 1000) }
    )
    var interval: Double = 15

    @Option(parsing: .unconditional, help: ArgumentHelp("Copies of each series.", valueName: "n"))
    var replicationFactor = 3

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp(
            "How long samples are kept: days, or a duration such as 1y.",
            valueName: "days"
        ),
        transform: { try CapacityCommand.number($0, unitMilliseconds: 86_400_000) }
    )
    var retention: Double = 30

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

    /// Parses a plain number, or a duration such as `15s`, which it converts to units of `unitMilliseconds`.
    private static func number(_ text: String, unitMilliseconds: Double) throws -> Double {
        if let number = Double(text) { return number }
        guard let milliseconds = TimeText.duration(text) else {
            throw ValidationError("expected a number, or a duration such as 15s or 30d")
        }
        return Double(milliseconds) / unitMilliseconds
    }
}
