import ClusterInterface
import EmbeddedStorage
import Foundation
import MetricsModel
import PromQL
import Querying
import StorageSchema
import Synchronization
import TestSupport
import Testing

@testable import Compaction
@testable import StorageFixtures

/// A store with a bucket, and the samples that queries of it must return.
struct BucketScene {
    let place: StoreFixture
    let bucket: MemoryBucket
    var expected: [Labels: SampleColumns] = [:]
    /// The file of the store, if it is not the first store of the folder.
    var path: String?

    static let deletions = DeletionSupport(
        parse: { try Parser.parseSelector($0).matchers },
        storeSamples: { _ in }
    )

    /// The bucket, set up so that late samples are merged without a wait, and released objects are kept for an hour.
    var managed: ManagedBucket {
        place.managed(bucket) { ($0.quietTime, $0.keepingTime) = (.zero, .seconds(3600)) }
    }

    var blocks: [BlockRecord] {
        get async throws { try await place.store.blocks(of: .anonymous, overlapping: .all) }
    }

    var faults: [String] {
        get async throws {
            place.store.readMovedBlocks(from: bucket)
            return try await place.faults(expected.filter { !$0.value.isEmpty }, place.querier())
        }
    }

    static func with(_ body: (inout BucketScene) async throws -> Void) async throws {
        try await StoreFixture.with { place in
            var scene = BucketScene(place: place, bucket: MemoryBucket())
            try await body(&scene)
        }
    }

    /// Flushes samples of some series into one of the first two days of ``DayFixture``.
    mutating func write(
        _ series: some Sequence<Int>,
        day: Int64 = 0,
        offset: Int64 = 0,
        count: Int = 20
    ) async throws {
        var block = try makeBlock(series, day: day, offset: offset, count: count)
        do {
            try await place.store.publish(block)
        } catch StoreError.deleted(_, let newest) {
            block.deletionsSeen = newest
            try await place.store.publish(block)
        }
    }

    /// Uploads a block as an import does; the caller still has to publish it.
    mutating func uploadImport(
        _ series: some Sequence<Int>,
        day: Int64 = 0,
        offset: Int64 = 0
    ) async throws -> NewBlock {
        var block = try makeBlock(series, day: day, offset: offset, count: 20)
        let deletions = try await managed.catalog.deletions(of: .anonymous, overlapping: .all)
        block.deletionsSeen = deletions.map(\.number).max() ?? 0
        block = try await BlockUploader(managed).place(block, from: .import)
        try #require(block.record.objectKey != nil)
        return block
    }

    private mutating func makeBlock(
        _ series: some Sequence<Int>,
        day: Int64,
        offset: Int64,
        count: Int
    ) throws -> NewBlock {
        var fixture = DayFixture(expected: expected)
        let start = DayFixture.day + day * 24 * DayFixture.hour + offset
        try fixture.add(
            from: start,
            series.map {
                (DayFixture.labels($0), DayFixture.samples($0, from: start, count: count))
            }
        )
        expected = fixture.expected
        return fixture.blocks[0]
    }

    /// - Parameter series: nil for the whole tenant.
    mutating func delete(_ series: Int?, in range: TimeRange = .all) async throws {
        let selectors = series.map { [#"{instance="host-\#($0)"}"#] } ?? []
        let deletion = try await place.store.order(selectors, of: .anonymous, in: range)
        try await place.store.advance(deletion, to: .stored)
        for labels in expected.keys where series.map({ DayFixture.labels($0) == labels }) ?? true {
            expected[labels]?.removeAll(where: range.contains)
        }
        // Two equal requests made in the same millisecond would have the same name in the bucket, so shift their times.
        try await place.store.write(.allTenants) {
            _ = try $0.execute(
                "update deletions set requested_at = requested_at + number where number = \(deletion.number)"
            )
        }
    }

    @discardableResult
    func compact(
        _ bucket: ManagedBucket? = nil,
        maximumSeries: Int = CompactionSettings().maximumSeries
    ) async throws -> CompactionPassReport {
        let uploader = BlockUploader(bucket ?? managed)
        return try await place.compactor(
            deletions: Self.deletions,
            change: { ($0.uploader, $0.maximumSeries) = (uploader, maximumSeries) }
        ).runPass()
    }

    /// Does the background work that servers would eventually do.
    ///
    /// It compacts, moves blocks to the bucket, removes retired blocks, and describes the catalog in the bucket.
    func settle() async throws {
        #expect(try await compact().failures == [])
        _ = try await BlockMover(BlockUploader(managed)).moveDueBlocks { _ in }
        try await removeRetiredBlocks()
        try await BucketDescriber(managed).describeAll()
    }

    func removeRetiredBlocks() async throws {
        try await place.store.write(.allTenants) {
            _ = try $0.execute("update blocks set remove_after = 0 where state = 'retired'")
        }
        _ = try await place.store.removeRetiredBlocks(of: .anonymous, limit: 1000)
    }

    /// Does what `engram blocks drop` does.
    func drop(_ block: BlockRecord) async throws {
        let isDropped = try await place.store.drop(block, CompactionSettings()) {
            [store = place.store] in
            try await store.recordNew(
                DataLoss(tenant: block.tenant, range: block.range, cause: .blockDropped)
            )
        }
        try #require(isDropped)
    }

    /// Makes the store look like a PostgreSQL that was restarted.
    func beginTerm(_ name: String) { place.store.memory.fileIdentity.withLock { $0?.term = name } }

    /// Copies the file of the store.
    func backUp() throws -> String {
        let copy = "\(place.folder)/\(UUID().uuidString).db"
        try EmbeddedStore.copy(path ?? place.folder + "/engram.db", to: copy)
        return copy
    }

    /// Runs `body` with the same bucket and another store, which is the given backup, or empty if `backup` is nil.
    func withSuccessor(
        _ backup: String?,
        _ body: (inout BucketScene) async throws -> Void
    ) async throws {
        let path = backup ?? "\(place.folder)/\(UUID().uuidString).db"
        let store = try EmbeddedStore(path: path)
        try await store.migrate()
        var scene = BucketScene(
            place: StoreFixture(store: store, folder: place.folder),
            bucket: bucket,
            expected: expected,
            path: path
        )
        try await body(&scene)
        await store.close()
    }

    /// Runs a recovery during which the bucket fails after `count` requests; listings are not counted and never fail.
    ///
    /// - Returns: Whether the recovery has finished.
    @discardableResult
    func recover(failingAfter count: Int) async throws -> Bool {
        let left = Atomic(count)
        bucket.beforeEachRequest { request in
            guard request != .list, left.subtract(1, ordering: .relaxed).newValue < 0 else {
                return
            }
            throw ObjectStoreError(.unavailable, at: "", cause: "")
        }
        defer { bucket.beforeEachRequest { _ in } }
        do {
            try await recover()
            return true
        } catch let error as ObjectStoreError where error.kind == .unavailable {
            return false
        }
    }

    @discardableResult
    func recover(
        change: (inout RecoveryOptions) -> Void = { _ in },
        awaitLossWarnings: @escaping @Sendable () async throws -> Void = {}
    ) async throws -> RecoveryReport {
        var options = RecoveryOptions()
        change(&options)
        return try await CatalogRecovery(
            managed,
            store: place.store,
            workers: InlineWorkers(),
            settings: CompactionSettings(),
            deletions: Self.deletions,
            options: options,
            awaitLossWarnings: awaitLossWarnings
        ).run()
    }
}
