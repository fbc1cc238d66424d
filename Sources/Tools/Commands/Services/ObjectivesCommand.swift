internal import ArgumentParser
internal import BlockInspection
internal import JSONCoding
internal import QueryClient

/// `engram objectives`.
struct ObjectivesCommand: ServerCommand {
    static let configuration = CommandConfiguration(
        commandName: "objectives",
        abstract: "Show how much of each error budget is left.",
        discussion:
            """
            Objectives are defined in rule files; see docs/guides/objectives.md. The exit status \
            is 1 if an objective cannot be evaluated.
            """
    )

    @Argument(help: "Show only this objective, with its incidents and earlier periods.")
    var name: String?

    @OptionGroup var options: ServerOptions

    @Option(
        parsing: .unconditional,
        help: "Report a month such as 2026-03 instead of each objective's own period."
    )
    var month: String?

    @Flag(help: "Print the server's answer as JSON.")
    var json = false

    @Flag(help: "Print a line of CSV for each budget.")
    var csv = false

    func validate() throws {
        guard !(json && csv) else { throw ValidationError("choose one of --json and --csv") }
    }

    func run() async throws {
        let (text, data) = try await options.report(
            "objectives",
            [("name", name ?? ""), ("month", month ?? "")]
        )
        let report = ObjectivesText(rows: data.elements)
        print(json ? text + "\n" : csv ? report.csv : report.text, terminator: "")
        let failed = report.rows.filter { $0["error"] != nil }
        guard let first = failed.first else { return }
        throw CommandFailure(
            "\(failed.count.of("objective")) cannot be counted: "
                + TerminalText.field(first.text(of: "error"))
        )
    }
}
