internal import ArgumentParser
internal import BlockInspection
internal import QueryClient

/// `engram status`.
struct StatusCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "status",
        abstract: "Show a tenant's alerts, refusals, costly queries or retention.",
        subcommands: [Alerts.self, Refused.self, Top.self, Retention.self],
        defaultSubcommand: Alerts.self
    )

    // These options are declared here too, so that they may precede the subcommand.
    @OptionGroup(visibility: .private) private var options: Options

    /// The options for the server to query and the output format.
    struct Options: ParsableArguments {
        @OptionGroup var server: ServerOptions

        @Flag(help: "Print the answer of the server as it is.")
        var json = false

        /// Runs a request that only one role of a cluster serves.
        ///
        /// If the server does not have the route, the error tells the user to send the request to that role.
        func answer(of role: String, _ read: () async throws -> String) async throws -> String {
            do {
                return try await read()
            } catch let error as QueryFailure where error.isNotFound {
                throw CommandFailure("\(error)\nIn a cluster, --url has to name a \(role).")
            }
        }

        /// Prints a table, or a sentence if it has no rows.
        func show(_ titles: [String], _ rows: [[String]], otherwise sentence: String) {
            print(rows.isEmpty ? sentence + "\n" : TextTable.text([titles] + rows), terminator: "")
        }
    }
}
