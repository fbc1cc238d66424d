internal import ArgumentParser
internal import Foundation
internal import QueryClient

/// `engram query`.
struct QueryCommand: ServerCommand {
    static let configuration = CommandConfiguration(
        commandName: "query",
        abstract: "Run a PromQL query on a server, and print the result.",
        usage: """
            engram query '<promql>' [<options>]
            engram query '<promql>' --since DURATION [<options>]
            engram query '<promql>' --start TIME [--end TIME] [--step DURATION]
                [<options>]
            """,
        discussion: """
            Without a time, the query is evaluated now.

            \(TimeText.explanation)

            In a terminal, values are rounded, labels common to all series are printed once, and a \
            range query is shown as a small graph. Otherwise each series is a line with all its \
            labels.

            The variables http_proxy, https_proxy, all_proxy and no_proxy choose a proxy; \
            SSL_CERT_FILE names a PEM file with trusted authorities.
            """
    )

    // Collect unrecognized arguments, because a query that begins with a minus sign looks like an option.
    @Argument(parsing: .allUnrecognized, help: "The query.")
    var expression: [String]

    @OptionGroup var server: ServerOptions

    @OptionGroup var time: QueryTimeOptions

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp("Seconds to wait for the answer.", valueName: "seconds")
    )
    var timeout = 150.0

    @Flag(help: "Print the query plan, and an estimate of how much the query would read.")
    var explain = false

    @Flag(help: "Use the terminal format even if the output is a pipe.")
    var pretty = false

    @Flag(help: "Print the answer of the server as it is.")
    var json = false

    @Flag(help: "Print a line of CSV for each sample.")
    var csv = false

    func validate() throws { _ = try query }

    func run() async throws {
        var query = try query
        query.token = try server.token
        if query.layout == .table, isatty(STDOUT_FILENO) == 1 { query.layout = .pretty }
        let output = try await query.run(environment: ProcessInfo.processInfo.environment)
        ServerOptions.show(warning: output.tenantWarning)
        printError(output.standardError)
        print(output.standardOutput, terminator: "")
        if output.lacksSeries {
            let reason = await EmptyResult(api: try server.api).explanation(of: query.expression)
            printError(TerminalText.field(reason) + "\n")
        }
        guard output.isSuccess else { throw ArgumentParser.ExitCode.failure }
    }

    /// - Throws: A `ValidationError` if the options contradict each other.
    var query: Query {
        get throws {
            // Report an unknown option. A bare `--` is skipped: it only precedes configuration flags, and the error
            // should name the flag itself.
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
            guard [pretty, json, csv].count(where: \.self) <= 1 else {
                throw ValidationError("choose one of --pretty, --json and --csv")
            }
            if csv, explain { throw ValidationError("--csv cannot be used with --explain") }
            query.layout = pretty ? .pretty : json ? .json : csv ? .csv : .table
            return query
        }
    }
}
