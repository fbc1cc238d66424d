internal import ArgumentParser
internal import Assembly
internal import BlockInspection
internal import ClusterInterface
internal import Compaction
internal import MetricsModel
internal import ObjectStorage
internal import Settings
internal import StorageSchema

extension BlocksCommand {
    /// `engram blocks drop`.
    struct Drop: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Give up a block whose bytes are lost or damaged for good.",
            discussion: """
                Needs --block, and refuses a block that is intact. Afterwards, queries, merges and \
                deletions in the block's time range work again, without its samples. engram losses \
                lists the gap.
                """
        )

        @OptionGroup var selection: Selection
        @OptionGroup(visibility: .private) private var format: Format
        @OptionGroup(visibility: .private) private var content: Content
        @OptionGroup var flags: ConfigurationFlags

        func validate() throws {
            if selection.block == nil { throw ValidationError("drop needs --block") }
            if format.json { throw ValidationError("drop has no option --json") }
            if content.directory { throw ValidationError("drop has no option --directory") }
        }

        func run() async throws {
            try await StoreAccess.open(flags.arguments, compacts: true) { access in
                let blocks = try await selection.selector.blocks(of: access.store, access.store)
                guard let block = blocks.first, blocks.count == 1 else {
                    throw CommandFailure(
                        "--block must select one block, and selects \(blocks.count)"
                    )
                }
                let report = try await BlockVerifier(store: access.store, concurrency: 1).verify(
                    blocks
                ) { _ in }
                guard report.damaged == 1 else {
                    throw CommandFailure("block \(block.id) is not damaged")
                }
                let isDropped = try await access.database
                    .drop(block, access.settings.roles.compactor) {
                        try await access.database.recordNew(
                            DataLoss(tenant: block.tenant, range: block.range, cause: .blockDropped)
                        )
                        try await access.awaitLossWarnings()
                    }
                guard isDropped else {
                    throw CommandFailure("another block of the tenant is being dropped; try again")
                }
                print(
                    "block \(block.id) of tenant \(block.tenant) dropped, with \(block.sampleCount.of("sample"))"
                )
                if access.settings.objects.bucket.url != nil {
                    print(
                        "other objects may still have these samples; run engram blocks recover before you acknowledge the loss"
                    )
                }
            }
        }
    }
}
