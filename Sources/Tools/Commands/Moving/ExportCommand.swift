internal import ArgumentParser
internal import BlockInspection
internal import Exporting
internal import Machine
internal import MetricsModel
internal import PromQL
internal import QueryClient
internal import RemoteReading
internal import TextFormats

/// `engram export`.
struct ExportCommand: ServerCommand {
    static let configuration = CommandConfiguration(
        commandName: "export",
        abstract: "Write a tenant's samples as blocks of Prometheus, or as text.",
        discussion: """
            The command reads from a running server, so the export includes the newest samples. It \
            never overwrites a file. Files and blocks get their final names only after they are \
            fully written.

            --format blocks writes a folder that Prometheus can open. --format json writes the \
            JSON lines of VictoriaMetrics and loses nothing, so it is suitable for a backup. The \
            command says what a format leaves out. The exit status is 3 if the export is written, \
            but is not complete.

            \(TimeText.explanation)
            """
    )

    enum Format: String, CaseIterable, ExpressibleByArgument {
        case blocks, openmetrics, json
    }

    @OptionGroup var server: ServerOptions

    @Option(parsing: .unconditional, help: "What to write.")
    var format: Format

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp(
            "A new file or folder; - writes text to standard output.",
            valueName: "path"
        ),
        completion: .file()
    )
    var output: String

    @Option(
        parsing: .unconditionalSingleValue,
        help: ArgumentHelp(
            "Only series that match this or another --match.",
            valueName: "selector"
        ),
        transform: { try Parser.parseSelector($0).matchers }
    )
    var match: [[LabelMatcher]] = []

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp("Only samples at this time or later.", valueName: "time"),
        transform: TimeText.time
    )
    var start: Int64?

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp("Only samples at this time or earlier.", valueName: "time"),
        transform: TimeText.time
    )
    var end: Int64?

    @Flag(
        help:
            "Keep start timestamps in blocks. Older versions of Prometheus cannot read such blocks."
    )
    var startTimestamps = false

    @Flag(help: "Write OTLP delta metrics as counters, so that rate() works in other stores.")
    var runningTotals = false

    private static let incomplete = ArgumentParser.ExitCode(3)

    func validate() throws {
        if let start, let end, end < start { throw ValidationError("--end is before --start") }
        if output.isEmpty { throw ValidationError("--output needs a path") }
        if format == .blocks, output == "-" {
            throw ValidationError("blocks need a folder; only text can go to standard output")
        }
        if format != .blocks, startTimestamps {
            throw ValidationError("--start-timestamps is only for --format blocks")
        }
        if let tenant = server.tenant { _ = try TenantID(tenant) }
    }

    func run() async throws {
        try await Interruption.cancelling(message: "stopped; nothing is exported") {
            let source = try await ReadServer(
                at: try server.server,
                tenant: server.tenant,
                token: try server.token,
                options: "--tenant and --token-file"
            )
            ServerOptions.show(warning: try await server.api.tenantWarning())
            let range = TimeRange(start: start ?? .min, end: end.map { $0 + 1 } ?? .max)
            var line = ProgressLine()
            defer { line.clear() }
            var export = Export(from: source, selectors: match, range: range)
            export.writesRunningTotals = runningTotals
            let summary = try await export.run(into: try openOutput(), now: SystemClock.now()) {
                day,
                done in
                line.show(done, "day \(UTCTime.text(day).prefix(10))")
            }
            line.clear()
            show(summary)
            guard summary.warnings.isEmpty else { throw Self.incomplete }
        }
    }

    private func openOutput() throws -> any ExportOutput {
        switch format {
        case .blocks: try BlockFolder(output, keepsStarts: startTimestamps, now: SystemClock.now())
        case .openmetrics: try TextExport(output, writer: OpenMetricsWriter())
        case .json: try TextExport(output, writer: JSONLinesWriter())
        }
    }

    private func show(_ summary: Export.Summary) {
        let total =
            "exported \(summary.sampleCount.of("sample")) from \(UTCTime.text(summary.range.start)) "
            + "to \(UTCTime.text(summary.range.end - 1)) in \(summary.size) bytes"
        let text = ([total] + summary.notes.map { "  " + TerminalText.field($0) }).joined(
            separator: "\n"
        )
        if output == "-" { printError(text + "\n") } else { print(text) }
        for warning in summary.warnings {
            printError("Warning: the export is not complete: \(TerminalText.field(warning))\n")
        }
    }
}
