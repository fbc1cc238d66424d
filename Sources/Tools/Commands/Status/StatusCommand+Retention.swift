internal import ArgumentParser
internal import BlockInspection
internal import MetricsModel
internal import PromQL
internal import QueryClient

extension StatusCommand {
    /// `engram status retention`.
    struct Retention: ServerCommand {
        static let configuration = CommandConfiguration(
            abstract: "Show how long series are kept, or what would be removed.",
            discussion: """
                --rules and --period imply --dry-run. If you omit one of them, the tenant's \
                current setting is used for it. Nothing is changed. A dry run counts the samples \
                in blocks.
                """
        )

        @OptionGroup var options: Options

        @Flag(help: "Count the series, samples and bytes that each rule removes.")
        var dryRun = false

        @Option(
            parsing: .unconditional,
            help: ArgumentHelp(
                "Retention rules to try, in the form of limits.retentionRules.",
                valueName: "yaml"
            )
        )
        var rules: String?

        @Option(
            parsing: .unconditional,
            help: ArgumentHelp(
                "A retention period to try for series that match no rule.",
                valueName: "duration"
            )
        )
        var period: String?

        @Option(
            parsing: .unconditional,
            help: ArgumentHelp(
                "Count only blocks that begin at this time or later.",
                valueName: "time"
            ),
            transform: TimeText.time
        )
        var start: Int64?

        @Option(
            parsing: .unconditional,
            help: ArgumentHelp(
                "Count only blocks that begin at this time or earlier.",
                valueName: "time"
            ),
            transform: TimeText.time
        )
        var end: Int64?

        private struct Preview: Decodable {
            var losses: [Loss]
            var hasMoreSeries: Bool
            var storedSize: Int

            enum CodingKeys: String, CodingKey {
                case losses = "rules"
                case hasMoreSeries = "has_more_series"
                case storedSize = "stored_bytes"
            }
        }

        private struct Loss: Decodable {
            var selector: String?
            var period: String
            var series: Int
            var samples: Int
            var bytes: Int
        }

        private var parameters: [(String, String)] {
            [
                ("retention_rules", rules), ("retention", period),
                ("start", start.map(Self.seconds)), ("end", end.map(Self.seconds)),
            ]
            .compactMap { name, value in value.map { (name, $0) } }
        }

        private static func seconds(_ milliseconds: Int64) -> String {
            "\(Double(milliseconds) / 1000)"
        }

        func validate() throws {
            // Reject empty values, because the server would treat them as missing parameters.
            guard parameters.contains(where: \.1.isEmpty) else { return }
            throw ValidationError("an option is empty; for no rules, write --rules []")
        }

        func run() async throws {
            let api = try options.server.api
            let isDry = dryRun || !parameters.isEmpty
            let answer = try await options.answer(of: "querier") {
                try await api.text(isDry ? "retention/dry_run" : "retention", parameters)
            }
            if options.json { return print(answer) }
            if isDry {
                let preview: ServerAPI.Envelope<Preview> = try api.decode(answer)
                for warning in preview.warnings ?? [] {
                    printError("Warning: \(TerminalText.field(warning))\n")
                }
                return show(preview.data)
            }
            show((try api.decode(answer) as ServerAPI.Envelope<RetentionStatus>).data)
        }

        private func show(_ status: RetentionStatus) {
            let rows = status.allRules.map(\.cells)
            print(TextTable.text([["SELECTOR", "KEPT"]] + rows), terminator: "")
            guard let pending = status.pending,
                let minutes = Int32(exactly: (pending.time / 60).rounded(.down))
            else { return }
            let time = CalendarDate.text(milliseconds: Int64(minutes) * 60_000)
            let state =
                pending.isFirstRetention
                ? "The retention is new: it hides older samples, if there are any,"
                : "A change is pending: it hides samples now,"
            print(
                "\(state) and removes them from \(time) on"
                    + (pending.isRecorded ? "." : " at the earliest; no compactor has seen it yet.")
            )
        }

        private func show(_ preview: Preview) {
            let rows = preview.losses.map { loss in
                RetentionStatus.Rule(selector: loss.selector, period: loss.period).cells
                    + [loss.series, loss.samples, loss.bytes].map { "\($0)" }
            }
            let titles = ["SELECTOR", "KEPT", "SERIES", "SAMPLES", "BYTES"]
            print(TextTable.text([titles] + rows), terminator: "")
            if preview.hasMoreSeries { print("There are more series than could be counted.") }
            print("The blocks have \(preview.storedSize) bytes in all. Nothing was changed.")
        }
    }
}
