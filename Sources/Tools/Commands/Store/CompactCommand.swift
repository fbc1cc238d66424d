internal import ArgumentParser
internal import BlockInspection
internal import Compaction

/// `engram compact`.
struct CompactCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "compact",
        abstract: "Merge and remove all blocks that are due, once.",
        discussion: """
            Servers do this all the time. The command can run beside them, but a store in an
            SQLite file is compacted by one process at a time.
            """
    )

    @OptionGroup var flags: ConfigurationFlags

    func run() async throws {
        try await StoreAccess.open(flags.arguments, compacts: true) { access in
            let progress = CompactionProgress()
            let report = try await access.compactor { progress.show($0) }.runPass()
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
            if !report.failures.isEmpty { throw ArgumentParser.ExitCode.failure }
        }
    }
}
