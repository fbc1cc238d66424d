internal import ArgumentParser
internal import Foundation
internal import Machine
internal import QueryClient

/// `engram compare`.
struct CompareCommand: ServerCommand {
    static let configuration = CommandConfiguration(
        commandName: "compare",
        abstract: "Ask two servers the same queries, and compare the answers.",
        usage: """
            engram compare --with URL [--queries FILE] [<options>]
            engram compare --with URL --start TIME [--end TIME] [<options>]
            """,
        discussion: """
            --url names server A, and --with names server B. The servers may be Engram, Cortex, \
            Mimir, Thanos or Prometheus. The file of --queries has one query per line, or JSON \
            lines as in the query log of Prometheus. Without this file, the command runs the most \
            expensive recent queries of server A. The exit status is 1 if any results differ, or \
            if no query returns series.

            Queries without a time are evaluated at --time, which defaults to five minutes ago. \
            Times are as in engram query. The order of series does not matter.

            A selector with a range, such as up[1h], compares the raw samples. With --start, they \
            are compared at each step.
            """
    )

    @OptionGroup var server: ServerOptions

    @Option(parsing: .unconditional, help: "Server B.")
    var with: String

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp("The queries.", valueName: "file"),
        completion: .file()
    )
    var queries: String?

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp(
            "How many of server A's most expensive queries to compare if --queries is not given.",
            valueName: "n"
        )
    )
    var last = 100

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp("The tenant at B, if it has another name.", valueName: "tenant")
    )
    var withTenant: String?

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp("A file with the access token for B.", valueName: "file"),
        completion: .file()
    )
    var withTokenFile: String?

    @OptionGroup var time: QueryTimeOptions

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp(
            "Labels that only one server has, such as cluster,replica.",
            valueName: "names"
        )
    )
    var ignoreLabels: String?

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp(
            "Largest relative difference at which values count as equal (default: 1e-6; for raw samples, 1e-14).",
            valueName: "share"
        )
    )
    var tolerance: Double?

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp("Seconds to wait for each answer.", valueName: "seconds")
    )
    var timeout = 150.0

    /// The default evaluation time of queries, in seconds before now.
    ///
    /// The default lies in the past, because newer samples may have reached only one of the two servers.
    private static let usualAge = 300.0

    func validate() throws {
        _ = try comparison
        try check("--last", last, in: 1...10_000)
        if let tolerance { try check("--tolerance", tolerance, in: 0...1) }
        try check("--timeout", timeout, in: 0.001...86_400)
    }

    func run() async throws {
        var comparison = try comparison
        comparison.first.token = try server.token
        comparison.second.token = try withTokenFile.map(TextFile.readToken)
        let environment = ProcessInfo.processInfo.environment
        var compared = try readQueries() ?? []
        if queries == nil {
            compared = try await comparison.topQueries(limit: last, environment: environment)
        }
        guard !compared.isEmpty else {
            throw CommandFailure("there are no queries to compare; name a file with --queries")
        }
        compared = try compared.flatMap { try $0.windows(at: try queryTime) }
        if tolerance == nil { compared = compared.map(\.strictForSamples) }
        var table = ComparisonTable()
        print(table.head(comparison.first.server, comparison.second.server), terminator: "")
        try await comparison.run(compared, environment: environment) {
            print(table.add($0), terminator: "")
        }
        print(table.summary, terminator: "")
        guard table.isAgreement else { throw ArgumentParser.ExitCode.failure }
        guard table.confirmsSomething else {
            throw CommandFailure(
                "no samples were compared; check --tenant, the queries and the times"
            )
        }
    }

    private func readQueries() throws -> [ComparedQuery]? {
        guard let queries else { return nil }
        do {
            return try ComparedQuery.read(lines: try TextFile.read(queries))
        } catch {
            throw CommandFailure("cannot read \(queries): \(error)")
        }
    }

    /// - Throws: A `ValidationError` if the options contradict each other.
    var comparison: ServerComparison {
        get throws {
            let second = try ServerOptions.server(with, "--with")
            var comparison = ServerComparison(
                .init(try server.server, tenant: server.tenant),
                .init(second, tenant: withTenant ?? server.tenant),
                time: try queryTime.aligned
            )
            if let tolerance { comparison.tolerance = tolerance }
            comparison.timeout = timeout
            comparison.ignoredLabels = (ignoreLabels ?? "").split(separator: ",").map {
                $0.trimmingCharacters(in: .whitespaces)
            }
            return comparison
        }
    }

    private var queryTime: Query.Time {
        get throws {
            let usual = (SystemClock.seconds() - Self.usualAge).rounded(.down)
            return try time.value ?? .instant("\(Int(usual))")
        }
    }
}
