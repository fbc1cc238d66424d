internal import ArgumentParser
internal import BlockInspection
internal import Compaction

/// `engram compact`.
struct CompactCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "compact",
        abstract: "Merge and remove all blocks that are due, once.",
        discussion: """
            Servers do this all the time. The command can run beside them, but a store in an \
            SQLite file is compacted by one process at a time. The command runs at normal \
            priority; on a machine that serves queries, use "nice engram compact".
            """
    )

    @Flag(help: "Also rewrite old blocks that lack the summaries that speed up long queries.")
    var rewrite = false

    @OptionGroup var flags: ConfigurationFlags

    func run() async throws {
        try await StoreAccess.open(flags.arguments, compacts: true) { access in
            let progress = CompactionProgress()
            let compactor = try await access.compactor(
                onRetention: { progress.show($1, of: $0) },
                onEvent: { progress.show($0) }
            )
            let report = try await compactor.runPass()
            progress.end()
            print(
                "\(report.merges.of("merge")), \(report.promoted.of("block")) kept unchanged, "
                    + "\(report.expired.of("block")) expired, \(report.removed.of("block")) "
                    + "(\(report.removedBytes) bytes) removed"
            )
            if report.takenByOthers > 0 {
                print("other processes work on \(report.takenByOthers.of("day"))")
            }
            for failure in report.failures { printError("Error: \(failure)\n") }
            let isRewritten = rewrite ? try await rewriteBlocks(compactor, progress) : true
            try await access.describeObjects()
            if !report.failures.isEmpty || !isRewritten { throw ArgumentParser.ExitCode.failure }
        }
    }

    /// Rewrites blocks and prints a report.
    ///
    /// - Returns: false if a block could not be rewritten, or was skipped because another process is working on its
    ///   day.
    private func rewriteBlocks(
        _ compactor: Compactor,
        _ progress: CompactionProgress
    ) async throws -> Bool {
        let report = try await compactor.rewriteBlocks()
        progress.end()
        if report.unchanged > 0 {
            print(
                "\(report.unchanged.of("block")) kept unchanged: summaries would add more than a tenth"
            )
        }
        print(
            "\(report.count.of("block")) rewritten, from \(report.sizeBefore) to \(report.sizeAfter) bytes"
        )
        if report.takenByOthers > 0 {
            printError(
                "Error: other processes work on the days of \(report.takenByOthers.of("block")); run the command again\n"
            )
        }
        for failure in report.failures { printError("Error: \(failure)\n") }
        return report.failures.isEmpty && report.takenByOthers == 0
    }
}
