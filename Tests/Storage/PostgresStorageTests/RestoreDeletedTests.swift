import ClusterInterface
import Foundation
import MetricsModel
import PostgresStorage
import StorageSchema
import TestSupport
import Testing

@testable import StorageFixtures

/// Tests the script `deploy/postgres/restore-deleted` on blocks whose samples a deletion has removed.
@Suite(.disabled(if: TestDatabase.isMissing, TestDatabase.skipReason))
struct RestoreDeletedTests {
    private static let script = Checkout.file("deploy/postgres/restore-deleted").path

    private static let old = block(number: 1)
    private static let rewritten = block(number: 2)

    /// Returns a block in a week of 2015, whose partition can be dropped once its blocks are removed.
    private static func block(number: UInt64) -> NewBlock {
        let record = BlockRecord(
            tenant: .anonymous,
            id: BlockID(high: 1, low: number),
            range: TimeRange(start: 1_420_070_400_000, end: 1_420_077_600_000),
            level: 2,
            seriesCount: 1,
            sampleCount: 1,
            size: 4,
            directory: 0..<4
        )
        return NewBlock(record: record, metrics: [], body: [UInt8(number), 2, 3, 4])
    }

    /// Publishes `old`, and has a deletion replace it by `rewritten`.
    ///
    /// - Returns: The number of the deletion, which is done.
    private func delete(in store: PostgresStore, grace: Duration) async throws -> Int64 {
        try await store.publish(Self.old)
        let deletion = try await store.order(["up"], of: .anonymous, in: .all)
        try await store.advance(deletion, to: .stored)
        let lease = try #require(
            try await store.acquireLease("l", of: .anonymous, holder: "h", lasting: .seconds(60))
        )
        try await store.stage(Self.rewritten, under: lease)
        try await store.rewrite(
            Self.old.record,
            as: [Self.rewritten.record],
            seen: deletion.number,
            removed: [deletion.number: 1],
            under: lease,
            grace: grace
        )
        try await store.advance(deletion, to: .done)
        return deletion.number
    }

    private func restore(_ deletion: Int64, _ urls: String...) throws -> String {
        try Command.run(
            [Self.script, "--tenant", "anonymous", "--deletion", "\(deletion)"] + urls
        )
    }

    /// Returns the first byte of each live block, keyed by the low half of the block's ID.
    private func live(in store: PostgresStore) async throws -> [UInt64: UInt8] {
        var found: [UInt64: UInt8] = [:]
        for record in try await store.blocks(of: .anonymous, overlapping: .all) {
            found[record.id.low] = try await store.read(record, ranges: [0..<1]).first?.first
        }
        return found
    }

    @Test func `blocks that the store still has are restored`() async throws {
        try await TestDatabase.withStore { database, store in
            let deletion = try await delete(in: store, grace: .seconds(900))
            #expect(try await live(in: store) == [2: 2])
            #expect(try restore(deletion, database.url) == "blocks restored: 1\n")
            #expect(try await live(in: store) == [1: 1, 2: 2])
            #expect(try await store.deletionsInForce(of: .anonymous, overlapping: .all).isEmpty)
        }
    }

    @Test func `removed blocks are restored from a copy of the database`() async throws {
        try await TestDatabase.withStore { database, store in
            try await TestDatabase.withStore { copy, copiedStore in
                let deletion = try await delete(in: store, grace: .zero)
                _ = try await delete(in: copiedStore, grace: .seconds(900))
                for _ in 0..<1000
                where try await store.removeRetiredBlocks(of: .anonymous, limit: 1).count == 1 {
                    break
                }
                #expect(try restore(deletion, database.url) == "blocks restored: 0\n")
                #expect(try await live(in: store) == [2: 2])
                for _ in 0..<2 {
                    #expect(
                        try restore(deletion, database.url, copy.url) == "blocks restored: 1\n"
                    )
                    #expect(try await live(in: store) == [1: 1, 2: 2])
                }
            }
        }
    }

    @Test func `a block that was in the bucket is restored with its object`() async throws {
        try await TestDatabase.withStore { database, store in
            let catalog = store.objectCatalog
            try await store.publish(Self.old)
            try #require(try await catalog.beginMove(of: Self.old.record, to: "k"))
            try #require(try await catalog.finishMove(of: Self.old.record, to: "k", in: ""))
            let deletion = try await delete(in: store, grace: .seconds(900))
            #expect(try restore(deletion, database.url) == "blocks restored: 1\n")
            let blocks = try await store.blocks(of: .anonymous, overlapping: .all)
            #expect(blocks.map(\.objectKey) == ["k", nil])
        }
    }

    @Test func `a deletion that is not processed is refused`() async throws {
        try await TestDatabase.withStore { database, store in
            let deletion = try await store.order(["up"], of: .anonymous, in: .all)
            #expect(throws: TestSupportError.self) { try restore(deletion.number, database.url) }
            #expect(throws: TestSupportError.self) { try restore(99, database.url) }
        }
    }
}
