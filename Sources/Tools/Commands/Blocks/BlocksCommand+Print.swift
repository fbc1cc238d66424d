internal import ArgumentParser
internal import BlockInspection
internal import ClusterInterface
internal import MetricsModel

extension BlocksCommand {
    /// `engram blocks list`.
    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(abstract: "Print each block, and totals.")

        @OptionGroup var selection: Selection
        @OptionGroup var format: Format
        @OptionGroup(visibility: .private) private var content: Content
        @OptionGroup var flags: ConfigurationFlags

        func validate() throws {
            if content.directory { throw ValidationError("list has no option --directory") }
        }

        func run() async throws {
            try await StoreAccess.open(flags.arguments) { access in
                let blocks = try await selection.selector.blocks(of: access.store, access.store)
                let table = BlockTable(blocks)
                print(format.json ? table.json : table.text, terminator: "")
            }
        }
    }

    /// `engram blocks dump`.
    struct Dump: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Print the samples, a line of JSON for each series of each block."
        )

        @OptionGroup var selection: Selection
        @OptionGroup var format: Format
        @OptionGroup var content: Content
        @OptionGroup var flags: ConfigurationFlags

        func run() async throws {
            try await StoreAccess.open(flags.arguments) { access in
                let blocks = try await selection.selector.blocks(of: access.store, access.store)
                try await dump(blocks, access.store)
            }
        }

        private func dump(_ blocks: [BlockRecord], _ store: any BlockStore) async throws {
            let dump = BlockDump(store: store)
            for block in blocks {
                if content.directory {
                    try await dump.structure(of: block, isJSON: format.json) {
                        print($0, terminator: "")
                    }
                } else {
                    try await dump.samples(of: block, in: selection.selector.range) {
                        print($0, terminator: "")
                    }
                }
            }
        }
    }
}
