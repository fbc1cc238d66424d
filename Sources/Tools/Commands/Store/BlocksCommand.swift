internal import ArgumentParser
internal import BlockInspection
internal import ClusterInterface
internal import Glibc
internal import Machine
internal import MetricsModel

/// `engram blocks`.
struct BlocksCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "blocks",
        abstract: "List, verify or print stored blocks.",
        usage: """
            engram blocks list [<selection>] [--json]
            engram blocks verify [<selection>]
            engram blocks dump [<selection>] [--directory] [--json]
            """,
        discussion: """
            list    Prints each block, and totals.
            verify  Reads all bytes of the blocks and checks them: checksums, structure,
                    order, times, digests and the catalog. Prints each damage and where it
                    is, and ends with status 1 if there is any.
            dump    Prints the samples, a line of JSON for each series of each block; with
                    --directory, the parts of each block and their sizes in bytes.

            A time is seconds since 1970, or a date with or without a time of day, such as
            2026-01-31 or 2026-01-31T12:00:00Z.
            """
    )

    private static let actions = ["list", "verify", "dump"]

    @Argument(help: "list, verify or dump.", completion: .list(actions))
    var action: String

    @Option(parsing: .unconditional, help: "Only blocks of this tenant.", transform: TenantID.init)
    var tenant: TenantID?

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp("Only blocks whose ID is this or begins with it.", valueName: "id")
    )
    var block: String?

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp("Only blocks with samples at this time or later.", valueName: "time"),
        transform: time
    )
    var from: Int64?

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp("Only blocks with samples before this time.", valueName: "time"),
        transform: time
    )
    var to: Int64?

    @Flag(help: "Print a JSON object a line.")
    var json = false

    @Flag(help: "With dump: print the parts of the blocks, not their samples.")
    var directory = false

    @OptionGroup var flags: ConfigurationFlags

    var selection: BlockSelector {
        var selection = BlockSelector()
        selection.tenant = tenant
        selection.block = block?.lowercased()
        selection.range.start = from ?? selection.range.start
        selection.range.end = to ?? selection.range.end
        return selection
    }

    func validate() throws {
        guard Self.actions.contains(action) else {
            throw EngramCommand.refusal(of: action, commands: Self.actions)
        }
        if let block, block.isEmpty || !block.allSatisfy(\.isHexDigit) {
            throw ValidationError("--block: \"\(block)\" is not hexadecimal")
        }
        if json, action == "verify" { throw ValidationError("verify has no option --json") }
        if directory, action != "dump" {
            throw ValidationError("\(action) has no option --directory")
        }
    }

    func run() async throws {
        try await StoreAccess.open(flags.arguments) { access in
            let blocks = try await selection.blocks(of: access.store, access.store)
            switch action {
            case "verify": try await verify(blocks, access.store)
            case "dump": try await dump(blocks, access.store)
            default:
                let table = BlockTable(blocks)
                print(json ? table.json : table.text, terminator: "")
            }
        }
    }

    private func dump(_ blocks: [BlockRecord], _ store: any BlockStore) async throws {
        let dump = BlockDump(store: store)
        for block in blocks {
            if directory {
                try await dump.structure(of: block, isJSON: json) { print($0, terminator: "") }
            } else {
                try await dump.samples(of: block, in: selection.range) {
                    print($0, terminator: "")
                }
            }
        }
    }

    /// Blocks verified at the same time; more would only wait for the store or for a core.
    private static let maximumVerifiedBlocks = 8

    private func verify(_ blocks: [BlockRecord], _ store: any BlockStore) async throws {
        let cores = Int(sysconf(Int32(_SC_NPROCESSORS_ONLN)))
        let verifier = BlockVerifier(
            store: store,
            concurrency: min(max(1, cores) * 2, Self.maximumVerifiedBlocks)
        )
        var display = VerificationDisplay(isTerminal: isatty(STDERR_FILENO) == 1)
        let report = try await verifier.verify(blocks) { event in
            let (output, error) = display.show(event)
            StandardError.write(error)
            if !output.isEmpty { print(output, terminator: "") }
        }
        StandardError.write(display.end())
        if report.gone > 0 { print("\(report.gone) blocks were removed meanwhile") }
        print("\(report.verified) blocks verified, \(report.damaged) damaged")
        if report.damaged > 0 { throw ArgumentParser.ExitCode.failure }
    }

    private static func time(_ text: String) throws -> Int64 {
        guard let time = UTCTime.milliseconds(text) else {
            throw ValidationError("expected seconds since 1970 or a date such as 2026-01-31")
        }
        return time
    }
}
