internal import ArgumentParser
internal import BlockInspection
internal import Compaction
internal import MetricsModel

extension BlocksCommand {
    /// `engram blocks recover`.
    struct Recover: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Add missing blocks from the bucket to the database's catalog.",
            discussion: """
                Use this command on a new or restored database. Deleted series stay deleted. The \
                command can run while servers are running, and can be stopped and repeated. To \
                rehearse a recovery, set objects.move and objects.remove to false, so that the \
                bucket is only read.
                """
        )

        @Flag(help: "Say what would be done, and change nothing.")
        var dryRun = false

        @Option(
            help: ArgumentHelp(
                "Adopt the objects of another database, whose name is the prefix of their keys.",
                valueName: "store"
            )
        )
        var adopt: String?

        @Flag(
            help: "Do not repeat deletions that are recorded in the bucket but not in the database."
        )
        var undoDeletions = false

        @Option(
            help: ArgumentHelp(
                "What to do with deletion requests that a database made before it owned the bucket.",
                valueName: "action"
            )
        )
        var unconfirmed: RecoveryOptions.Unconfirmed?

        @Option(
            help: ArgumentHelp(
                "Requests that get the opposite of the --unconfirmed action, separated by commas.",
                valueName: "names"
            ),
            transform: { $0.lowercased().split(separator: ",").map(String.init) }
        )
        var except: [String]?

        @Option(
            help: ArgumentHelp(
                "What to do with unknown objects that have no description.",
                valueName: "action"
            )
        )
        var undescribed = RecoveryOptions.Undescribed.leave

        @Option(
            name: .customLong("tenants"),
            help: ArgumentHelp(
                """
                Tenant names with special characters, which the keys of undescribed objects \
                replace with _; separated by commas.
                """,
                valueName: "names"
            ),
            transform: { try $0.split(separator: ",").map { try TenantID(String($0)) } }
        )
        var tenants: [TenantID]?

        @OptionGroup(visibility: .private) private var selection: Selection
        @OptionGroup(visibility: .private) private var format: Format
        @OptionGroup(visibility: .private) private var content: Content
        @OptionGroup var flags: ConfigurationFlags

        func validate() throws {
            if selection.selector != .init() || format.json || content.directory {
                throw ValidationError("recover works on all blocks, and has no such option")
            }
            if except != nil, unconfirmed == nil {
                throw ValidationError("--except needs --unconfirmed")
            }
            if unconfirmed != nil, undoDeletions {
                throw ValidationError(
                    "--undo-deletions repeats no deletion, so it takes no --unconfirmed"
                )
            }
            if tenants != nil, undescribed != .enter {
                throw ValidationError("--tenants needs --undescribed enter")
            }
        }

        func run() async throws {
            var options = RecoveryOptions()
            options.isDryRun = dryRun
            options.source = adopt.map { .store($0) } ?? .predecessor
            options.undoesDeletions = undoDeletions
            options.unconfirmed = unconfirmed
            options.exceptions = except ?? []
            options.undescribed = undescribed
            options.tenants = tenants ?? []
            try await StoreAccess.openForRecovery(flags.arguments, isDryRun: dryRun) { access in
                try await access.recover(options)
            }
        }
    }
}

extension RecoveryOptions.Undescribed: ExpressibleByArgument {}

extension RecoveryOptions.Unconfirmed: ExpressibleByArgument {}
