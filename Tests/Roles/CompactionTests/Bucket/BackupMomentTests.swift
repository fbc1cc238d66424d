import ClusterInterface
import EmbeddedStorage
import Foundation
import MetricsModel
import StorageSchema
import Synchronization
import Testing

@testable import Compaction
@testable import StorageFixtures

/// Recoveries from database backups, with one backup made after each write to the bucket.
@Suite struct BackupMomentTests {
    enum Work: CaseIterable {
        case move, merge, deletion, `import`
        /// A merge whose parents are all in the bucket.
        case mergeInBucket
    }

    @Test(arguments: Work.allCases)
    func `a backup from any moment of some work gets all samples back`(work: Work) async throws {
        try await withEachBackup(during: work) { restored, moment async throws in
            #expect(try await restored.recover().failures == [])
            #expect(try await restored.faults == [], moment)
            #expect(try await restored.recover().entered.count == 0, moment)
        }
    }

    @Test(arguments: Work.allCases)
    func `sweeps before the recovery warn of missing samples, and keep them`(
        work: Work
    ) async throws {
        try await withEachBackup(during: work) { restored, moment async throws in
            let isComplete = try await restored.faults == []
            #expect(try await BucketOwner(restored.managed).takeOver() == nil)
            for _ in 0..<3 {
                try await restored.place.sweep(restored.bucket)
                let losses = try await restored.place.store.unacknowledgedLosses()
                #expect(isComplete || losses.map(\.cause) == [.objectsUnknown], moment)
            }
            #expect(try await restored.recover { $0.source = .none }.failures == [])
            #expect(try await restored.faults == [], moment)
            #expect(try await restored.place.store.unacknowledgedLosses() == [], moment)
        }
    }

    /// The restored catalog retires the staged results of the merge, while the bucket marks their parents as retired.
    @Test func `objects that are marked as replaced by each other are recovered`() async throws {
        try await withEachBackup(during: .mergeInBucket) { restored, moment async throws in
            try await restored.recover()
            #expect(try await BucketOwner(restored.managed).takeOver() == nil)
            try await restored.removeRetiredBlocks()
            try await BucketDescriber(restored.managed).describeAll()
            try await restored.withSuccessor(nil) { empty async throws in
                try await empty.recover()
                #expect(try await empty.faults == [], moment)
            }
        }
    }

    @Test func `deleted series stay deleted if servers work after an interrupted recovery`()
        async throws
    {
        var (allowed, isInterrupted) = (0, true)
        while isInterrupted {
            try await BucketScene.with { scene async throws in
                try await prepare(.import, in: &scene)
                let backup = try scene.backUp()
                try await scene.delete(1)
                try await scene.settle()
                try await scene.withSuccessor(backup) { restored async throws in
                    isInterrupted = try await !restored.recover(failingAfter: allowed)
                    #expect(try await BucketOwner(restored.managed).takeOver() == nil)
                    try await restored.settle()
                    let unknown = try await BucketSweep(restored.managed).run(onlyIfDue: false)?
                        .result.unknown
                    let faults = try await restored.faults
                    #expect(
                        faults == [] || unknown?.times != nil,
                        "no warning after request \(allowed)"
                    )
                    #expect(try await restored.recover().failures == [])
                    #expect(try await restored.faults == [], "after request \(allowed)")
                }
            }
            allowed += 1
        }
        #expect(allowed > 10)
    }

    @Test func `sweeps keep the replacement of an object that an old backup misses`() async throws {
        try await BucketScene.with { scene async throws in
            try await prepare(.import, in: &scene)
            try await scene.delete(1)
            let parent = try await scene.blocks[0].objectKey
            let backup = Mutex("")
            scene.bucket.afterEachPut { [scene] () async throws in
                guard try await scene.blocks.first?.objectKey == parent else { return }
                let path = try scene.backUp()
                backup.withLock { $0 = path }
            }
            try await scene.settle()
            scene.bucket.afterEachPut {}
            #expect(try await scene.place.sweep(scene.bucket)?.removed == 1)
            try await scene.withSuccessor(backup.withLock { $0 }) { restored async throws in
                #expect(try await BucketOwner(restored.managed).takeOver() == nil)
                #expect(
                    try await BucketSweep(restored.managed).run(onlyIfDue: false)?.result
                        .missingCount == 1
                )
                for _ in 0..<2 {
                    #expect(try await restored.place.sweep(restored.bucket)?.removed == 0)
                }
                let report = try await restored.recover()
                #expect(report.entered.count == 1 && report.missingCount == 1)
            }
        }
    }

    @Test(arguments: Work.allCases)
    func `a recovery beside some work loses no samples`(work: Work) async throws {
        var (moment, putCount) = (0, Int.max)
        while moment < putCount {
            try await BucketScene.with { scene async throws in
                try await prepare(work, in: &scene)
                let puts = Atomic(0)
                scene.bucket.afterEachPut { [scene, moment] () async throws in
                    guard puts.add(1, ordering: .relaxed).oldValue == moment else { return }
                    #expect(try await scene.recover { $0.source = .none }.failures == [])
                }
                try await perform(work, in: &scene)
                scene.bucket.afterEachPut {}
                for _ in 0..<2 { try await scene.place.sweep(scene.bucket) }
                #expect(try await scene.faults == [], "after write \(moment)")
                putCount = puts.load(ordering: .relaxed)
            }
            moment += 1
        }
        #expect(moment >= 2)
    }

    @Test func `an import that cannot have finished is not reported, and its object is removed`()
        async throws
    {
        try await BucketScene.with { scene async throws in
            try await prepare(.import, in: &scene)
            let keys = scene.bucket.keys
            _ = try await scene.uploadImport(0...5, day: 1)
            for _ in 0..<2 {
                #expect(try await scene.place.sweep(scene.bucket)?.result.unknown.count == 0)
            }
            #expect(scene.bucket.keys == keys)
        }
    }

    /// Backs up the database after each write to the bucket during `work`, and runs `check` on each restored backup.
    ///
    /// Each check starts with the bucket as it was at the end of `work`.
    private func withEachBackup(
        during work: Work,
        _ check: (BucketScene, _ moment: Comment) async throws -> Void
    ) async throws {
        try await BucketScene.with { scene async throws in
            try await prepare(work, in: &scene)
            let backups = Mutex<[String]>([])
            scene.bucket.afterEachPut { [scene] in
                let path = try scene.backUp()
                backups.withLock { $0.append(path) }
            }
            try await perform(work, in: &scene)
            scene.bucket.afterEachPut {}
            try #require(try await scene.faults == [])

            let (paths, objects) = (backups.withLock { $0 }, scene.bucket.objects.withLock { $0 })
            #expect(paths.count >= 2)
            for (moment, backup) in paths.enumerated() {
                scene.bucket.objects.withLock { $0 = objects }
                try await scene.withSuccessor(backup) { try await check($0, "backup \(moment)") }
            }
        }
    }

    private func prepare(_ work: Work, in scene: inout BucketScene) async throws {
        try await scene.write(0...5)
        if work != .move { try await scene.settle() }
        if work == .merge || work == .deletion { try await scene.write(0...5, offset: 1) }
        if work == .deletion { try await scene.delete(1) }
        if work == .mergeInBucket {
            try await scene.place.store.publish(try await scene.uploadImport(0...5, offset: 1))
        }
    }

    private func perform(_ work: Work, in scene: inout BucketScene) async throws {
        switch work {
        case .move: break
        case .merge, .deletion, .mergeInBucket:
            #expect(try await scene.compact(maximumSeries: 2).failures == [])
            try #require(try await scene.blocks.count > 1)
            try await scene.removeRetiredBlocks()
            return try await BucketDescriber(scene.managed).describeAll()
        case .import:
            try await scene.place.store.publish(try await scene.uploadImport(0...5, day: 1))
        }
        try await scene.settle()
    }
}
