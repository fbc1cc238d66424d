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

/// The space that merges and deletions use in the database and in the bucket, and what they do if the bucket fails.
@Suite struct BucketCostTests {
    private func refuse(
        _ request: MemoryBucket.Request,
        in bucket: MemoryBucket,
        _ kind: ObjectStoreError.Kind = .refused
    ) {
        bucket.beforeEachRequest {
            if $0 == request { throw ObjectStoreError(kind, at: "b", cause: "no") }
        }
    }

    private func phases(_ scene: BucketScene) async throws -> [SeriesDeletion.Phase] {
        try await scene.place.store.deletions(of: .anonymous, overlapping: .all).map(\.phase)
    }

    @Test func `merges and deletions of old days store no byte in the database`() async throws {
        try await BucketScene.with { scene async throws in
            for offset: Int64 in 0..<2 { try await scene.write(0...5, offset: offset) }
            #expect(try await scene.compact().merges == 1)
            try await scene.removeRetiredBlocks()
            try await scene.delete(1)
            try await scene.compact()
            #expect(try await scene.place.store.rowCounts(of: .anonymous)["block_pages"] == 0)
            #expect(try await scene.faults == [] && scene.bucket.keys.count == 2)
        }
    }

    /// - Parameter hasPauses: Whether `quietTime`, the wait for more late samples, ends between one flush and the next.
    @Test(arguments: [1, 40], [true, false])
    func `late samples keep the bucket within three times the live bytes`(
        seriesCount: Int,
        hasPauses: Bool
    ) async throws {
        try await BucketScene.with { scene async throws in
            try await scene.write(0..<40, count: 200)
            try await scene.settle()
            for flush: Int64 in 1...24 {
                try await scene.write(0..<seriesCount, offset: flush * 1_800_000 + 1)
                if hasPauses {
                    try await scene.settle()
                } else {
                    try await scene.compact(scene.place.managed(scene.bucket))
                }
            }
            try await scene.settle()
            let (blocks, keys) = (try await scene.blocks, scene.bucket.keys)
            let stored = scene.bucket.objects.withLock { objects in
                keys.reduce(0) { $0 + (objects[$1]?.count ?? 0) }
            }
            #expect(stored <= 3 * blocks.reduce(0) { $0 + $1.size })
            #expect(blocks.allSatisfy { $0.objectKey != nil } && (hasPauses || keys.count == 2))
            #expect(try await scene.faults == [])
        }
    }

    @Test func `a full bucket can be emptied`() async throws {
        try await BucketScene.with { scene async throws in
            try await scene.write(0...3)
            try await scene.settle()
            refuse(.put, in: scene.bucket)
            try await scene.delete(nil)
            #expect(try await scene.compact().failures == [])
            try await scene.removeRetiredBlocks()
            #expect(try await scene.place.sweep(scene.bucket)?.removed == 1)
            #expect(scene.bucket.keys.isEmpty)
        }
    }

    @Test(arguments: [true, false])
    func `a lost object or a stalled bucket stops no other deletion`(isLost: Bool) async throws {
        try await BucketScene.with { scene async throws in
            try await scene.write(0...3)
            try await scene.settle()
            try await scene.write(0...3, day: 1)
            if isLost {
                try await scene.bucket.delete(scene.bucket.keys)
            } else {
                refuse(.read, in: scene.bucket, .unavailable)
            }
            try await scene.delete(1)
            try await scene.delete(
                2,
                in: TimeRange(start: DayFixture.day + 24 * DayFixture.hour, end: .max)
            )
            #expect(try await scene.compact().failures.count == 1)
            #expect(try await phases(scene) == [.stored, .done])
            try await scene.delete(nil)
            #expect(try await scene.compact().failures == [])
            #expect(try await phases(scene) == [.done, .done, .done])
            #expect(try await scene.blocks.isEmpty)
        }
    }

    @Test(arguments: [MemoryBucket.Request.list, .delete])
    func `no block is uploaded until a probe has worked`(request: MemoryBucket.Request) async throws
    {
        try await BucketScene.with { scene async throws in
            for offset: Int64 in 0..<2 { try await scene.write(0...3, offset: offset) }
            refuse(request, in: scene.bucket)
            #expect(try await scene.compact().merges == 1)
            let error = await #expect(throws: ObjectStoreError.self) {
                try await scene.place.mover(scene.bucket).moveDueBlocks { _ in }
            }
            #expect(error?.cause.hasPrefix("a probe cannot \(request) ") == true)
            #expect(try await scene.faults == [] && scene.bucket.keys.isEmpty)
        }
    }

    @Test func `the background check finds a damaged object, and that it is whole again`()
        async throws
    {
        try await BucketScene.with { scene async throws in
            try await scene.write(0...3)
            try await scene.settle()
            let (key, catalog) = (scene.bucket.keys[0], scene.place.store.objectCatalog)
            scene.bucket.objects.withLock { $0[key]?[200] ^= 1 }
            let check = ObjectCheck(scene.managed)
            #expect(try await check.checkDueObjects().isEmpty)
            try await scene.place.store.write(.allTenants) {
                _ = try $0.execute("update blocks set checked_at = 0")
            }
            #expect(try await check.checkDueObjects().map(\.block.objectKey) == [key])
            #expect(try await catalog.state().damagedBlocks.count == 1)
            scene.bucket.objects.withLock { $0[key]?[200] ^= 1 }
            #expect(try await check.checkDamagedObjects().isEmpty)
            #expect(try await catalog.state().damagedBlocks.isEmpty)
        }
    }
}
