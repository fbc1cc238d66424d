internal import ArgumentParser
internal import Foundation
internal import QueryClient

/// `engram query`.
struct QueryCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "query",
        abstract: "Run a PromQL query on a server, and print the result.",
        usage: """
            engram query '<promql>' [<options>]
            engram query '<promql>' --start TIME [--end TIME] [--step DURATION] [<options>]
            """,
        discussion: """
            Without a time, the query is evaluated now. A time is now, -1h or now-1h, a
            date, RFC 3339, or seconds since 1970. A duration is seconds, or as in
            queries: 5m. The variables http_proxy, https_proxy, all_proxy and no_proxy
            choose a proxy; SSL_CERT_FILE names a PEM file with trusted authorities.
            """
    )

    // A query may begin with a minus sign, as an option does.
    @Argument(parsing: .allUnrecognized, help: "The query.")
    var expression: [String]

    @OptionGroup var server: ServerOptions

    @OptionGroup var time: QueryTimeOptions

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp("Seconds to wait for the answer.", valueName: "seconds")
    )
    var timeout = 150.0

    @Flag(help: "Print the plan of the query, and about how much it would read.")
    var explain = false

    func validate() throws { _ = try query }

    func run() async throws {
        var query = try query
        query.token = try server.token
        let output = try await query.run(environment: ProcessInfo.processInfo.environment)
        printError(output.standardError)
        print(output.standardOutput, terminator: "")
        guard output.isSuccess else { throw ArgumentParser.ExitCode.failure }
    }

    /// - Throws: A `ValidationError` if the options contradict each other.
    var query: Query {
        get throws {
            // Flags of the configuration stand behind a `--`.
            if let option = expression.first(where: { $0.hasPrefix("--") && $0 != "--" }) {
                throw ValidationError("unknown option \(option)")
            }
            guard expression.count == 1 else {
                throw ValidationError("expected one query; put it in quotes")
            }
            var query = Query(expression[0], server: try server.server)
            try check("--timeout", timeout, in: 0.001...86_400)
            query.timeout = timeout
            query.tenant = server.tenant
            query.explains = explain
            query.time = try time.value ?? .instant(nil)
            return query
        }
    }
}
