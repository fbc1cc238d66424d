import ClusterInterface
import EmbeddedStorage
import MetricsModel
import StorageSchema
import Synchronization
import Testing

@testable import Compaction
@testable import StorageFixtures

/// A new or restored catalog warns for as long as it may differ from the bucket, and no longer.
@Suite struct FirstSweepTests {
    @Test(arguments: [false, true])
    func `a new or restored catalog awaits a sweep, which need not write`(
        hasBackup: Bool
    ) async throws {
        try await BucketScene.with { scene async throws in
            try await scene.place.sweep(scene.bucket)
            let backup = hasBackup ? try scene.backUp() : nil
            try await scene.write(0...3)
            try await scene.settle()
            scene.beginTerm("restarted")
            #expect(try await scene.managed.catalog.state().awaitsFirstSweep)
            _ = try await scene.managed.catalog.beginSweep("next", found: "", isOwner: false)
            #expect(try await scene.managed.catalog.state().awaitsFirstSweep)
            try await scene.managed.catalog.finishSweep("next", with: SweepResult())
            _ = try await scene.managed.catalog.beginSweep("later", found: "", isOwner: false)
            #expect(try await !scene.managed.catalog.state().awaitsFirstSweep)
            let objects = scene.bucket.objects.withLock { $0 }
            try await scene.withSuccessor(backup) { second async throws in
                let reader = second.place.managed(second.bucket) {
                    ($0.movesBlocks, $0.removesObjects) = (false, false)
                }
                #expect(try await reader.catalog.state().awaitsFirstSweep)
                #expect(
                    try await BucketSweep(reader).run(onlyIfDue: true)?.result.unknown.count == 1
                )
                #expect(try await BucketSweep(reader).run(onlyIfDue: true) == nil)
            }
            #expect(scene.bucket.objects.withLock { $0 } == objects)
        }
    }

    @Test(arguments: [1, nil], [false, true])
    func `a catalog that lacks a deletion warns until the recovery`(
        series: Int?,
        undoes: Bool
    ) async throws {
        try await BucketScene.with { scene async throws in
            try await scene.write(0...3)
            try await scene.settle()
            let (backup, range) = (try scene.backUp(), try await scene.blocks[0].range)
            try await scene.delete(series)
            try await BucketDescriber(scene.managed).describeDeletions()
            try await scene.withSuccessor(backup) { second async throws in
                _ = try await BucketSweep(second.managed).run(onlyIfDue: true)
                let losses = try await second.place.store.unacknowledgedLosses()
                #expect(losses.map { $0.affects(.anonymous, in: range) } == [true])
                try await second.recover { $0.undoesDeletions = undoes }
                #expect(try await second.place.store.unacknowledgedLosses() == [])
            }
        }
    }

    @Test func `a bucket that refuses writes is compared all the same`() async throws {
        try await BucketScene.with { scene async throws in
            scene.bucket.beforeEachRequest { request in
                if request == .put { throw ObjectStoreError(.refused, at: "", cause: "denied") }
            }
            await #expect(throws: ObjectStoreError.self) {
                try await BucketSweep(scene.managed).run(onlyIfDue: true)
            }
            #expect(try await !scene.managed.catalog.state().awaitsFirstSweep)
        }
    }

    @Test func `a new catalog soon stops warning of the objects of a live neighbour`() async throws
    {
        try await BucketScene.with { scene async throws in
            try await scene.write(0...3)
            try await scene.settle()
            let neighbour = scene.managed
            try await scene.withSuccessor(nil) { second async throws in
                let (sweep, store) = (BucketSweep(second.managed), second.place.store)
                #expect(try await sweep.run(onlyIfDue: true)?.result.unknown.count == 1)
                var state = try await neighbour.catalog.state()
                state.now += 1000
                try await second.bucket.put(
                    OwnerMark(state, interval: 1000).bytes,
                    as: state.keys.ownerMark
                )
                func sweepLater() async throws -> BucketSweep.Report? {
                    try await store.write(.cluster) {
                        _ = try $0.execute(
                            "update bucket set sweep_began_at = \(.ago(neighbour.interval))"
                        )
                    }
                    return try await sweep.run(onlyIfDue: true)
                }
                #expect(try await sweepLater()?.result.unknown.count == 0)
                #expect(try await store.unacknowledgedLosses() == [])
                #expect(try await sweepLater() == nil)
            }
        }
    }
}
