internal import ArgumentParser
internal import BlockInspection
internal import ClusterInterface
internal import Glibc
internal import Machine

extension BlocksCommand {
    /// `engram blocks verify`.
    struct Verify: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Read all bytes of the blocks, and check them.",
            discussion: """
                Checks checksums, structure, order, times, digests and the catalog. Prints what is \
                damaged and where. The exit status is 1 if anything is damaged.
                """
        )

        @OptionGroup var selection: Selection
        @OptionGroup(visibility: .private) private var format: Format
        @OptionGroup(visibility: .private) private var content: Content
        @OptionGroup var flags: ConfigurationFlags

        func validate() throws {
            if format.json { throw ValidationError("verify has no option --json") }
            if content.directory { throw ValidationError("verify has no option --directory") }
        }

        func run() async throws {
            try await StoreAccess.open(flags.arguments) { access in
                let blocks = try await selection.selector.blocks(of: access.store, access.store)
                try await verify(blocks, access.store)
            }
        }

        /// The maximum number of blocks verified at the same time; more would only wait for the store or for a core.
        private static let maximumVerifiedBlocks = 8

        private func verify(_ blocks: [BlockRecord], _ store: any BlockStore) async throws {
            let verifier = BlockVerifier(
                store: store,
                concurrency: min(ProcessResources.system.cores * 2, Self.maximumVerifiedBlocks)
            )
            var display = VerificationDisplay(isTerminal: isatty(STDERR_FILENO) == 1)
            let report = try await verifier.verify(blocks) { event in
                let (output, error) = display.show(event)
                StandardError.write(error)
                if !output.isEmpty { print(output, terminator: "") }
            }
            StandardError.write(display.end())
            if report.gone > 0 { print("removed meanwhile: \(report.gone.of("block"))") }
            print("\(report.verified.of("block")) verified, \(report.damaged) damaged")
            if report.damaged > 0 { throw ArgumentParser.ExitCode.failure }
        }
    }
}
