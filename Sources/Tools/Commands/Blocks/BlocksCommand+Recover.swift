internal import ArgumentParser
internal import BlockInspection
internal import Compaction
internal import MetricsModel

extension BlocksCommand {
    /// `engram blocks recover`.
    struct Recover: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Enter the blocks of the bucket that the catalog lacks.",
            discussion: """
                For a new database or a restored one. Deleted series stay deleted. It can run \
                beside servers, and can be stopped and repeated. With objects.move and \
                objects.remove false it only reads the bucket, as a rehearsal should.
                """
        )

        @Flag(help: "Say what would be done, and change nothing.")
        var dryRun = false

        @Option(
            help: ArgumentHelp(
                "Take the objects of this store; its name begins their keys.",
                valueName: "store"
            )
        )
        var adopt: String?

        @Flag(help: "Do not repeat the deletions that the database lacks.")
        var undoDeletions = false

        @Option(
            help: ArgumentHelp(
                "What to do with requests of a database that did not own the bucket yet.",
                valueName: "action"
            )
        )
        var unconfirmed: RecoveryOptions.Unconfirmed?

        @Option(
            help: ArgumentHelp(
                "Unconfirmed requests that get the other action, with commas.",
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
                "Tenants of undescribed objects whose keys do not spell them, with commas.",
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
