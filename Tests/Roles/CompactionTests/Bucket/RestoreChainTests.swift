import ClusterInterface
import EmbeddedStorage
import MetricsModel
import StorageSchema
import Synchronization
import TestSupport
import Testing

@testable import Compaction
@testable import StorageFixtures

/// A database is lost again and again, and each time a backup from any moment, or a new database, takes its place.
///
/// All samples are imported straight into the bucket, so every recovery must return exactly the expected samples.
@Suite struct RestoreChainTests {
    private static let (generationCount, stepCount) = (4, 2)

    /// In the seeds 88 and 116, the retirement marks of a catalog's blocks form a cycle.
    @Test(arguments: Effort.quick([0, 1, 2, 3, 88, 116] as [UInt64], thorough: Array(0..<400)))
    func `no chain of restores loses samples or brings back deleted ones`(seed: UInt64) async throws
    {
        try await BucketScene.with { scene async throws in
            try await scene.place.store.publish(try await scene.uploadImport(0...3))
            try await live(
                &scene,
                generation: 0,
                backups: [],
                isDelayed: !seed.isMultiple(of: 2),
                SeededGenerator(seed: seed)
            )
        }
    }

    private func live(
        _ scene: inout BucketScene,
        generation: Int,
        backups older: [String],
        isDelayed: Bool,
        _ generator: SeededGenerator
    ) async throws {
        var random = generator
        let backups = Mutex(older)
        scene.bucket.afterEachPut { [scene] in
            let path = try scene.backUp()
            backups.withLock { $0.append(path) }
        }
        for step in 1...Int.random(in: 1...Self.stepCount, using: &random) {
            try await work(&scene, number: generation * Self.stepCount + step, &random)
        }
        scene.bucket.afterEachPut {}
        try #require(try await scene.faults == [], "work of generation \(generation)")
        guard generation < Self.generationCount else { return }

        var paths = backups.withLock { $0 }
        let isNew = paths.isEmpty || Int.random(in: 0..<4, using: &random) == 0
        let backup = isNew ? nil : paths.remove(at: .random(in: paths.indices, using: &random))
        try await scene.withSuccessor(backup) { next async throws in
            if isDelayed { try await delayRecovery(next, isRestored: !isNew, random) }
            #expect(try await next.recover().failures == [])
            try #require(try await next.faults == [], "recovery of generation \(generation)")
            #expect(try await BucketOwner(next.managed).takeOver() == nil)
            try await live(
                &next,
                generation: generation + 1,
                backups: paths,
                isDelayed: isDelayed,
                random
            )
        }
    }

    /// Sometimes lets servers work on the outdated catalog, before and after an interrupted recovery.
    private func delayRecovery(
        _ scene: BucketScene,
        isRestored: Bool,
        _ generator: SeededGenerator
    ) async throws {
        var random = generator
        if isRestored, Int.random(in: 0..<3, using: &random) == 0 {
            try await serve(scene)
        }
        guard Bool.random(using: &random) else { return }
        try await scene.recover(failingAfter: .random(in: 0..<60, using: &random))
        if isRestored { try await serve(scene) }
    }

    private func serve(_ scene: BucketScene) async throws {
        #expect(try await BucketOwner(scene.managed).takeOver() == nil)
        #expect(try await scene.compact(maximumSeries: 3).failures == [])
        try await scene.removeRetiredBlocks()
        try await BucketDescriber(scene.managed).describeAll()
        _ = try await BucketSweep(scene.managed).run(onlyIfDue: false)
    }

    /// - Parameter number: A number that no other step has, which gives an import its own timestamps.
    private func work(
        _ scene: inout BucketScene,
        number: Int,
        _ random: inout SeededGenerator
    ) async throws {
        let series = Int.random(in: 0..<4, using: &random)
        func happens(_ percent: Int) -> Bool { Int.random(in: 0..<100, using: &random) < percent }
        if happens(60) {
            let block = try await scene.uploadImport(series...3, offset: Int64(number))
            try await scene.place.store.publish(block)
        }
        if happens(20) {
            try await scene.delete(series)
            try await BucketDescriber(scene.managed).describeDeletions()
        }
        if happens(70) {
            let maximumSeries = [1, 2, 4][.random(in: 0..<3, using: &random)]
            #expect(try await scene.compact(maximumSeries: maximumSeries).failures == [])
        }
        if happens(80) {
            try await scene.removeRetiredBlocks()
            try await BucketDescriber(scene.managed).describeAll()
        }
        if happens(20) {
            _ = try await BlockMover(BlockUploader(scene.managed)).moveDueBlocks { _ in }
            _ = try await BucketSweep(scene.managed).run(onlyIfDue: false)
        }
    }
}
