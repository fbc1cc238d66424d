internal import ArgumentParser
internal import BlockInspection
internal import Foundation
internal import Machine
internal import OutgoingHTTP
internal import QueryClient
internal import Ruling

extension RulesCommand {
    /// `engram rules backfill`.
    struct Backfill: ServerCommand {
        static let configuration = CommandConfiguration(
            abstract: "Compute and store past results of new recording rules.",
            discussion: """
                Evaluates the recording rules of a file at each evaluation time between start and \
                end, and writes the results. A rule that reads the results of other rules is \
                evaluated after those rules. Alerting rules are left out.

                The command can be repeated, for example after an interruption: an interval that \
                already has a result gets no second one. The server must accept old samples, see \
                limits.lateWindow.

                \(TimeText.explanation)
                """
        )

        @OptionGroup var options: ServerOptions

        @Option(
            parsing: .unconditional,
            help: ArgumentHelp(
                "The server to write to, if it differs from the server to query, as in a cluster.",
                valueName: "url"
            )
        )
        var writeURL: String?

        @Option(
            parsing: .unconditional,
            help: ArgumentHelp("The first time.", valueName: "time"),
            transform: TimeText.time
        )
        var start: Int64?

        @Option(
            parsing: .unconditional,
            help: ArgumentHelp("Begin this long ago, in place of --start.", valueName: "duration"),
            transform: TimeText.ago
        )
        var since: Int64?

        @Option(
            parsing: .unconditional,
            help: ArgumentHelp("The last time; now unless given.", valueName: "time"),
            transform: TimeText.time
        )
        var end: Int64?

        @Argument(help: "A rule file.", completion: .file())
        var file: String

        func validate() throws { _ = try times }

        /// The time range to backfill, in milliseconds since the Unix epoch.
        var times: ClosedRange<Int64> {
            get throws {
                guard let first = start ?? since, start == nil || since == nil else {
                    throw ValidationError("backfill needs either --start TIME or --since DURATION")
                }
                guard first <= end ?? .max else { throw ValidationError("--end is before --start") }
                let now = SystemClock.now()
                guard first <= now else { throw ValidationError("--start is in the future") }
                // Results for future times would lack their input, and would block the results of the live rule.
                return first...min(end ?? now, now)
            }
        }

        func run() async throws {
            let times = try times
            if let end, end > times.upperBound {
                printError(
                    "Warning: --end is in the future, so the backfill ends at the current time\n"
                )
            }
            let server = try RuleServer(options)
            let parts = try RulesCommand.file(at: file).parts
            let writing =
                try writeURL.map { try ServerOptions.server($0, "--write-url") } ?? server.server
            try await SeriesServer.connect(
                reading: server.server,
                writing: writing,
                tenant: server.tenant,
                token: server.token,
                environment: ProcessInfo.processInfo.environment
            ) { connection in
                var lookups = BackfillLookups()
                let deletions = await lookups.read(
                    otherwise: "pending deletions cannot be listed, and may delete the results"
                ) { try await connection.get("admin/tsdb/deletions", as: [ListedDeletion].self) }
                let groups = await lookups.read(
                    otherwise: "the live rules cannot be listed, and may have another schedule"
                ) { try await connection.ruleGroups() }
                var backfill = try RuleBackfill(
                    parts,
                    fileName: URL(fileURLWithPath: file).lastPathComponent,
                    known: groups ?? [],
                    deletions: try ListedDeletion.pending(in: deletions ?? [])
                )
                let retention = await lookups.read(
                    otherwise: "the retention cannot be read, and may hide series from the rules"
                ) { try await connection.get("retention", as: RetentionStatus.self) }
                let hidden = retention?.warnings(from: times.lowerBound, now: SystemClock.now())
                for text in hidden ?? [] {
                    printError(
                        "Warning: \(TerminalText.field(text)); earlier results lack these series\n"
                    )
                }
                var progress = BackfillProgress(isTerminal: isatty(STDERR_FILENO) == 1)
                do {
                    // Print the warnings even after a failure, because the results written before the failure remain
                    // stored.
                    defer {
                        StandardError.write(progress.end())
                        for text in backfill.warnings {
                            printError("Warning: \(TerminalText.field(text))\n")
                        }
                    }
                    try await backfill.run(
                        from: times.lowerBound,
                        through: times.upperBound,
                        on: connection
                    ) { time in
                        // Print the warnings about failed lookups only after the backfill has made progress. A wrong
                        // URL or token fails both the lookups and the backfill, and the user should then see only the
                        // backfill's error.
                        if time > times.lowerBound || time == times.upperBound {
                            for text in lookups.takeWarnings() {
                                printError("Warning: \(TerminalText.field(text))\n")
                            }
                        }
                        StandardError.write(progress.show(time, in: times))
                    }
                } catch let failure as QueryFailure where failure.isNotFound {
                    throw CommandFailure(
                        "\(failure)\nIn a cluster, --url must name a querier, and --write-url a distributor."
                    )
                }
                for line in backfill.summary { print(line) }
            }
        }
    }
}

/// Shows the progress of a backfill: in one redrawn line on a terminal, otherwise as one line per 10 %.
struct BackfillProgress {
    let isTerminal: Bool
    private var shownPercent = -1

    init(isTerminal: Bool) { self.isTerminal = isTerminal }

    /// Returns the progress text to write; empty if no update is due.
    ///
    /// - Parameter time: The time up to which the backfill is done.
    mutating func show(_ time: Int64, in range: ClosedRange<Int64>) -> String {
        let length = max(1, Double(range.upperBound - range.lowerBound))
        let percent = min(100, Int(100 * Double(time - range.lowerBound) / length))
        guard isTerminal ? percent != shownPercent : percent / 10 > max(0, shownPercent) / 10 else {
            return ""
        }
        shownPercent = percent
        let text = "\(percent) % · \(UTCTime.text(min(time, range.upperBound)))"
        return isTerminal ? "\r\u{1B}[K" + text : text + "\n"
    }

    /// Returns the escape sequence that erases the progress line; empty if none is shown.
    mutating func end() -> String {
        guard isTerminal, shownPercent >= 0 else { return "" }
        shownPercent = -1
        return "\r\u{1B}[K"
    }
}
