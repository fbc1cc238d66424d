import ClusterInterface
import EmbeddedStorage
import Foundation
import MetricsModel
import SchemaMigrations
import StorageSchema
import Synchronization
import Testing

/// The catalog with the bytes of its blocks outside the database.
@Suite struct BlockBodiesTests {
    private let tenant = TenantID.anonymous

    private func withStore(_ body: (SplitStore) async throws -> Void) async throws {
        let folder = FileManager.default.temporaryDirectory.appending(path: "engram-\(UUID())").path
        defer { try? FileManager.default.removeItem(atPath: folder) }
        let store = SplitStore(catalog: try EmbeddedStore(path: folder + "/engram.db"))
        try await store.migrate()
        try await body(store)
        await store.close()
    }

    @Test func `blocks are published, read and removed without a byte in the database`()
        async throws
    {
        try await withStore { store async throws in
            let block = SampleBlocks.block(tenant: tenant)
            #expect(try await store.publish(block))
            #expect(try await store.read(block.record, ranges: [4..<8]) == [Array("body".utf8)])
            #expect(try await store.rowCounts(of: tenant)["block_pages"] == 0)

            let lease = try #require(
                try await store.acquireLease(
                    "compaction",
                    of: tenant,
                    holder: "test",
                    lasting: .seconds(600)
                )
            )
            try await store.replace([block.record], with: [], under: lease, grace: .seconds(-1))
            #expect(try await store.removeRetiredBlocks(of: tenant, limit: 10).count == 1)
            #expect(store.outside.bytes.withLock { $0.isEmpty })
        }
    }

    @Test func `a block whose bytes cannot be stored is not in the catalog`() async throws {
        try await withStore { store async throws in
            store.outside.isAway.store(true, ordering: .relaxed)
            await #expect(throws: StoreError.unavailable("away")) {
                try await store.publish(SampleBlocks.block(tenant: tenant))
            }
            #expect(try await store.blocks(of: tenant, overlapping: .all).isEmpty)
        }
    }
}

private final class MemoryBodies: BlockBodies {
    typealias Connection = SQLiteConnection

    let bytes = Mutex<[BlockID: [UInt8]]>([:])
    let isAway = Atomic(false)

    func put<Value>(
        _ block: NewBlock,
        transaction: (@escaping @Sendable (Connection) throws -> Void) async throws -> Value
    ) async throws -> Value {
        if isAway.load(ordering: .relaxed) { throw StoreError.unavailable("away") }
        bytes.withLock { $0[block.record.id] = block.body }
        return try await transaction { _ in }
    }

    func read(_ wanted: [BlockRead]) async throws -> [[[UInt8]]] {
        try wanted.map { one in
            let body = try #require(bytes.withLock { $0[one.block.id] })
            return one.ranges.map { Array(body[$0]) }
        }
    }

    func delete(
        transaction: (@escaping @Sendable (StoredBody, Connection) throws -> Void) async throws ->
            [StoredBody]
    ) async throws -> [StoredBody] {
        let removed = try await transaction { _, _ in }
        for body in removed { bytes.withLock { $0[body.id] = nil } }
        return removed
    }
}

private struct SplitStore: SQLStore {
    static let migrations = EmbeddedStore.migrations

    let catalog: EmbeddedStore
    let outside = MemoryBodies()

    var memory: StoreMemory { catalog.memory }
    var bodies: any BlockBodies<SQLiteConnection> { outside }

    func transaction<Value: Sendable>(
        _ scope: RowScope,
        readOnly: Bool,
        _ work: @escaping @Sendable (SQLiteConnection) throws -> Value
    ) async throws -> Value {
        try await catalog.transaction(scope, readOnly: readOnly, work)
    }

    func maintain() async throws { try await catalog.maintain() }

    func close() async { await catalog.close() }
}
