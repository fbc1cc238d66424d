internal import ArgumentParser
internal import BlockInspection
internal import ClusterInterface
internal import MetricsModel

/// `engram blocks`.
struct BlocksCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "blocks",
        abstract: "List, verify, print, move, drop or recover stored blocks.",
        discussion: TimeText.explanation,
        subcommands: [
            List.self, Verify.self, Dump.self, Move.self, MoveBack.self, Sweep.self, Drop.self,
            Recover.self, TakeOver.self,
        ]
    )

    // These options are declared here too, so that they may precede the subcommand.
    @OptionGroup(visibility: .private) private var selection: Selection
    @OptionGroup(visibility: .private) private var format: Format
    @OptionGroup(visibility: .private) private var content: Content
    @OptionGroup(visibility: .private) private var flags: ConfigurationFlags

    func run() throws { throw Self.missingSubcommand }

    /// Which blocks a command works on.
    struct Selection: ParsableArguments {
        @Option(
            parsing: .unconditional,
            help: "Only blocks of this tenant.",
            transform: TenantID.init
        )
        var tenant: TenantID?

        @Option(
            parsing: .unconditional,
            help: ArgumentHelp("Only blocks whose ID is this or begins with it.", valueName: "id")
        )
        var block: String?

        @Option(
            parsing: .unconditional,
            help: ArgumentHelp(
                "Only blocks with samples at this time or later.",
                valueName: "time"
            ),
            transform: TimeText.time
        )
        var from: Int64?

        @Option(
            parsing: .unconditional,
            help: ArgumentHelp(
                "The same as --from, as a duration before now.",
                valueName: "duration"
            ),
            transform: TimeText.ago
        )
        var since: Int64?

        @Option(
            parsing: .unconditional,
            help: ArgumentHelp("Only blocks with samples before this time.", valueName: "time"),
            transform: TimeText.time
        )
        var to: Int64?

        var selector: BlockSelector {
            var selection = BlockSelector()
            selection.tenant = tenant
            selection.block = block?.lowercased()
            selection.range.start = from ?? since ?? selection.range.start
            selection.range.end = to ?? selection.range.end
            return selection
        }

        func validate() throws {
            if let block, block.isEmpty || !block.allSatisfy(\.isHexDigit) {
                throw ValidationError("--block: \"\(block)\" is not hexadecimal")
            }
            if from != nil, since != nil {
                throw ValidationError("--since cannot be used with --from")
            }
        }
    }

    /// The option for the output format.
    struct Format: ParsableArguments {
        @Flag(help: "Print one JSON object per line.")
        var json = false
    }

    /// The option that makes `dump` print the structure of blocks instead of their samples.
    struct Content: ParsableArguments {
        @Flag(help: "Print the parts of the blocks, not their samples.")
        var directory = false
    }
}
