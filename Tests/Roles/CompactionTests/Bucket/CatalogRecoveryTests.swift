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

@Suite struct CatalogRecoveryTests {
    private static let day = 24 * DayFixture.hour

    /// Runs random steps of writes, deletions and background work; a write may repeat samples that were deleted.
    private func live(
        _ scene: inout BucketScene,
        steps: Int,
        _ random: inout SeededGenerator
    ) async throws {
        for _ in 0..<steps {
            let (series, day) = (
                Int.random(in: 0..<4, using: &random), Int64.random(in: 0...1, using: &random)
            )
            let start = DayFixture.day + day * Self.day
            switch Int.random(in: 0..<10, using: &random) {
            case 0...4:
                try await scene.write(
                    0...series,
                    day: day,
                    offset: .random(in: 0...2, using: &random)
                )
                try await scene.settle()
            case 5: try await scene.delete(series)
            case 6:
                try await scene.delete(series, in: TimeRange(start: start, end: start + 200_000))
            case 7: try await scene.delete(nil, in: TimeRange(start: start, end: start + Self.day))
            case 8: try await scene.compact()
            default: try await scene.settle()
            }
        }
        try await BucketDescriber(scene.managed).describeDeletions()
    }

    @Test(arguments: 0..<UInt64(Effort.quick(16, thorough: 400)))
    func `an empty or restored catalog gets the same samples back, also a second time`(
        seed: UInt64
    ) async throws {
        var random = SeededGenerator(seed: seed)
        try await BucketScene.with { scene async throws in
            try await scene.write(0...3)
            try await scene.settle()
            try await live(&scene, steps: 5, &random)
            let backup = seed.isMultiple(of: 2) ? try scene.backUp() : nil
            try await live(&scene, steps: 7, &random)
            try #require(try await scene.faults == [])
            try await scene.withSuccessor(backup) { second async throws in
                let (blocks, objects) = (
                    try await second.blocks, second.bucket.objects.withLock { $0 }
                )
                try await second.recover { $0.isDryRun = true }
                #expect(
                    try await second.blocks == blocks
                        && second.bucket.objects.withLock { $0 } == objects
                )
                #expect(try await second.recover().failures == [])
                #expect(try await second.faults == [])
                let losses = try await second.place.store.unacknowledgedLosses()
                #expect(losses.count { $0.cause == .databaseWentBack } == (backup == nil ? 1 : 0))
                #expect(try await second.recover().entered.count == 0)
                #expect(try await BucketOwner(second.managed).takeOver() == nil)
                try await second.settle()
                try await live(&second, steps: 4, &random)
                #expect(try await second.place.sweep(second.bucket)?.result == SweepResult())
                #expect(try await second.faults == [])
                try await second.withSuccessor(nil) { third async throws in
                    #expect(try await third.recover().failures == [])
                    #expect(try await third.faults == [])
                }
            }
        }
    }

    @Test(arguments: 0..<UInt64(Effort.quick(6, thorough: 60)))
    func `a recovery that fails at any request can be repeated`(seed: UInt64) async throws {
        var random = SeededGenerator(seed: seed)
        try await BucketScene.with { scene async throws in
            try await scene.write(0...3)
            try await scene.settle()
            let backup = seed.isMultiple(of: 2) ? try scene.backUp() : nil
            try await live(&scene, steps: 8, &random)
            try await scene.withSuccessor(backup) { second async throws in
                for allowed in stride(from: Int(seed), to: 1000, by: 7) {
                    let left = Atomic(allowed)
                    second.bucket.beforeEachRequest { _ in
                        guard left.subtract(1, ordering: .relaxed).newValue < 0 else { return }
                        throw ObjectStoreError(.unavailable, at: "", cause: "")
                    }
                    do {
                        try await second.recover()
                        break
                    } catch let error as ObjectStoreError where error.kind == .unavailable {}
                }
                second.bucket.beforeEachRequest { _ in }
                #expect(try await second.faults == [])
            }
        }
    }

    @Test
    func
        `later days survive the sweeps of a restored database, and queries warn until they are back`()
        async throws
    {
        try await BucketScene.with { scene async throws in
            try await scene.write(0...3)
            try await scene.settle()
            let backup = try scene.backUp()
            try await scene.write(0...3, day: 1)
            try await scene.settle()
            try await scene.withSuccessor(backup) { restored async throws in
                _ = try await BucketOwner(restored.managed).takeOver()
                for _ in 0..<2 {
                    #expect(try await restored.place.sweep(scene.bucket)?.removed == 0)
                }
                let start = DayFixture.day + Self.day
                let losses = try await restored.place.store.unacknowledgedLosses()
                #expect(losses.map(\.range) == [TimeRange(start: start, end: start + Self.day)])
                #expect(try await restored.recover().entered.count == 1)
                #expect(try await restored.place.store.allLosses().isEmpty)
                #expect(try await restored.faults == [])
            }
        }
    }

    @Test(arguments: [false, true], [false, true])
    func `a deletion can stay undone, also in the next recovery`(
        hasBackup: Bool,
        isSwept: Bool
    ) async throws {
        try await BucketScene.with { scene async throws in
            try await scene.write(0...3)
            try await scene.settle()
            let (backup, before) = (hasBackup ? try scene.backUp() : nil, scene.expected)
            try await scene.delete(1)
            try await scene.settle()
            scene.expected = before
            try await scene.withSuccessor(backup) { second async throws in
                #expect(try await second.recover { $0.undoesDeletions = true }.deletionCount == 1)
                try await second.recover()
                #expect(try await second.faults == [])
                _ = try await BucketOwner(second.managed).takeOver()
                if isSwept { try await second.place.sweep(second.bucket) }
                try await BucketDescriber(second.managed).describeAll()
                if isSwept { try await second.settle() }
                try await second.withSuccessor(nil) { third async throws in
                    try await third.recover { $0.unconfirmed = isSwept ? nil : .apply }
                    #expect(try await third.faults == [])
                }
            }
        }
    }

    @Test(arguments: [false, true], [false, true])
    func `a deletion may turn a successor back into the block that it replaced`(
        isWrittenAgain: Bool,
        isRemoved: Bool
    ) async throws {
        try await BucketScene.with { scene async throws in
            try await scene.write([0, 1, 3])
            try await scene.settle()
            let (backup, replaced) = (
                try scene.backUp(), try await scene.blocks.compactMap(\.objectKey)
            )
            if isWrittenAgain { try await scene.delete(1) }
            try await scene.write(0...2)
            try await scene.settle()
            try #require(try await scene.blocks.map(\.seriesCount) == [4])
            try await scene.delete(2)
            try await BucketDescriber(scene.managed).describeDeletions()
            if isRemoved { try await scene.bucket.delete(replaced) }
            try await scene.withSuccessor(backup) { second async throws in
                for _ in 0..<2 {
                    #expect(try await second.recover().failures == [])
                    #expect(try await second.faults == [])
                }
                _ = try await BucketOwner(second.managed).takeOver()
                try await second.settle()
                try await second.withSuccessor(nil) { third async throws in
                    try await third.recover()
                    #expect(try await third.faults == [])
                }
            }
        }
    }

    @Test func `a replaced object steps in for a successor that is lost`() async throws {
        try await BucketScene.with { scene async throws in
            try await scene.write(0...3)
            try await scene.settle()
            try await scene.delete(1)
            try await scene.settle()
            try await scene.bucket.delete(scene.blocks.compactMap(\.objectKey))
            try await scene.withSuccessor(nil) { second async throws in
                let report = try await second.recover()
                #expect(report.failedCount == 1 && report.rewrittenCount == 1)
                #expect(report.refusedCount == 0)
                #expect(try await second.faults == [])
            }
        }
    }

    @Test
    func `objects of the previous version are described after the upgrade, or entered on request`()
        async throws
    {
        try await BucketScene.with { scene async throws in
            try await scene.write(0...3)
            try await scene.settle()
            let keys = scene.bucket.keys
            scene.bucket.objects.withLock { $0 = $0.filter { keys.contains($0.key) } }
            let earlier = scene.bucket.objects.withLock { $0 }
            try await scene.place.store.write(.allTenants) {
                _ = try $0.execute("update blocks set described_seen = -1")
            }
            try await BucketDescriber(scene.managed).describeAll()
            try await scene.withSuccessor(nil) { second async throws in
                try await second.recover()
                #expect(try await second.faults == [] && second.bucket.keys == keys)
            }
            scene.bucket.objects.withLock { $0 = earlier }
            try await scene.withSuccessor(nil) { second async throws in
                #expect(try await second.recover().undescribedCount == 1)
                #expect(try await second.recover { $0.undescribed = .enter }.entered.count == 1)
                #expect(try await second.faults == [])
            }
        }
    }

    @Test func `a damaged deletion request stops a recovery`() async throws {
        try await BucketScene.with { scene async throws in
            try await scene.write(0...3)
            try await scene.settle()
            try await scene.delete(1)
            try await BucketDescriber(scene.managed).describeDeletions()
            scene.bucket.objects.withLock { objects in
                for (key, bytes) in objects where key.contains("/deletions/") {
                    objects[key] = Array(
                        String(decoding: bytes, as: UTF8.self).replacing("host-1", with: "host-2")
                            .utf8
                    )
                }
            }
            try await scene.withSuccessor(nil) { second async throws in
                await #expect(throws: RecoveryRefusal.self) { try await second.recover() }
                #expect(try await second.blocks.isEmpty)
            }
        }
    }

    @Test func `a block that was deleted and stored again after the backup stays`() async throws {
        try await BucketScene.with { scene async throws in
            try await scene.write(0...3)
            try await scene.settle()
            let (backup, ids) = (try scene.backUp(), try await scene.blocks.map(\.id))
            try await scene.delete(nil)
            try await scene.settle()
            try await scene.write(0...3)
            try await scene.settle()
            try #require(try await scene.blocks.map(\.id) == ids)
            try await scene.withSuccessor(backup) { second async throws in
                for _ in 0..<2 { try await second.recover() }
                #expect(try await second.faults == [])
            }
        }
    }

    @Test(arguments: [false, true])
    func `a repeated deletion is a loss only if blocks were stored after it`(
        isWritten: Bool
    ) async throws {
        try await BucketScene.with { scene async throws in
            try await scene.write(0...3)
            try await scene.settle()
            let backup = try scene.backUp()
            try await scene.delete(1)
            try await scene.settle()
            try await scene.withSuccessor(backup) { second async throws in
                if isWritten { try await second.write(0...3, day: 1) }
                let before = try await second.blocks
                let waits = Atomic(0)
                try await second.recover(awaitLossWarnings: { [second] in
                    waits.add(1, ordering: .relaxed)
                    let blocks = try await second.blocks
                    #expect(blocks == before)
                })
                let waitCount = waits.load(ordering: .relaxed)
                #expect(waitCount == (isWritten ? 1 : 0))
                let losses = try await second.place.store.unacknowledgedLosses()
                #expect(losses.map(\.cause) == (isWritten ? [.deletionRepeated] : []))
                #expect(losses.allSatisfy { $0.range.start >= DayFixture.day + Self.day })
            }
        }
    }

    @Test func `a drop announces its loss first, and a refused drop announces none`() async throws {
        try await BucketScene.with { scene async throws in
            try await scene.write(0...3)
            let (store, block) = (scene.place.store, try #require(try await scene.blocks.first))
            let isDropped = try await store.drop(block, CompactionSettings()) { [scene] in
                let blocks = try await scene.blocks
                #expect(blocks.contains(block))
                let isDroppedTwice = try await store.drop(block, CompactionSettings()) {
                    Issue.record("the refused drop has announced a loss")
                }
                #expect(!isDroppedTwice)
            }
            #expect(isDropped)
            #expect(try await !scene.blocks.contains(block))
        }
    }

    @Test func `a block that is flushed during a recovery loses no samples silently`() async throws
    {
        var outcomes: [Bool] = []
        while let isLost = try await recover(flushingAtRequest: 2 * outcomes.count) {
            outcomes.append(isLost)
        }
        #expect(Set(outcomes) == [true, false])
    }

    /// Runs a recovery, and flushes a block just before the bucket request with the given number, counted from 0.
    ///
    /// - Returns: Whether the flushed block has lost samples; nil if the recovery ends before that request.
    private func recover(flushingAtRequest number: Int) async throws -> Bool? {
        var isLost: Bool?
        try await BucketScene.with { scene async throws in
            try await scene.write(0...3)
            try await scene.settle()
            let backup = try scene.backUp()
            try await scene.delete(1)
            try await scene.settle()
            try await scene.withSuccessor(backup) { second async throws in
                let requests = Atomic(0)
                let written = Mutex<BucketScene?>(nil)
                second.bucket.beforeEachRequest { [second] _ in
                    guard requests.add(1, ordering: .relaxed).oldValue == number else { return }
                    var writer = second
                    try await writer.write(0...3, day: 1)
                    written.withLock { [writer] in $0 = writer }
                }
                let announced = Mutex<[DataLoss]>([])
                try await second.recover(awaitLossWarnings: { [store = second.place.store] in
                    let losses = try await store.unacknowledgedLosses()
                    announced.withLock { $0 = losses }
                })
                second.bucket.beforeEachRequest { _ in }
                guard let writer = written.withLock({ $0 }) else { return }
                isLost = try await writer.faults != []
                let losses = try await second.place.store.unacknowledgedLosses()
                #expect(
                    losses.contains { $0.cause == .deletionRepeated } == isLost,
                    "request \(number)"
                )
                let known = announced.withLock { $0 }
                #expect(losses.allSatisfy { $0.cause != .deletionRepeated || known.contains($0) })
            }
        }
        return isLost
    }

    @Test func `a fault of the database does not make a recovery discard intact objects`()
        async throws
    {
        try await BucketScene.with { scene async throws in
            try await scene.write(0...3)
            try await scene.settle()
            try await scene.withSuccessor(nil) { second async throws in
                try await second.place.store.write(.allTenants) {
                    _ = try $0.execute(
                        "create trigger broken before insert on blocks begin select raise(abort, 'broken'); end"
                    )
                }
                let report = try await second.recover { $0.undescribed = .discard }
                #expect(report.failedCount > 0 && report.releasedCount == 0)
                #expect(report.refusedCount == report.failedCount)
                try await second.place.store.write(.allTenants) {
                    _ = try $0.execute("drop trigger broken")
                }
                try await second.recover()
                #expect(try await second.faults == [])
            }
        }
    }

    @Test func `the retention of a backup counts as a change for recovered days`() async throws {
        try await BucketScene.with { scene async throws in
            try await scene.place.store.write(.allTenants) {
                _ = try $0.execute(
                    "insert into retention_policies (tenant_id, number, policy) values ('anonymous', 0, 'short')"
                )
            }
            let backup = try scene.backUp()
            try await scene.write(0...3)
            try await scene.settle()
            try await scene.withSuccessor(backup) { second async throws in
                try await second.recover()
                #expect(
                    try await second.place.store.retention.history(of: .anonymous).entries == []
                )
            }
        }
    }

    @Test func `a recovery from a place without blocks fails, and writes nothing`() async throws {
        try await BucketScene.with { scene async throws in
            await #expect(throws: RecoveryRefusal.self) { try await scene.recover() }
            #expect(scene.bucket.objects.withLock { $0.isEmpty })
        }
    }

    @Test(arguments: [false, true])
    func `objects below the mark of the sweep are found once`(areHidden: Bool) async throws {
        try await BucketScene.with { scene async throws in
            try await scene.write(0...3)
            try await scene.settle()
            let old = try #require(scene.bucket.keys.first)
            let key = old.replacing("/anonymous/", with: "/sweep/")
            scene.bucket.objects.withLock {
                ($0[key], $0[old], $0[old + ".json"]) = ($0[old], nil, nil)
            }
            try await BucketDescriber(scene.managed).describe(try await scene.blocks[0], as: key)
            if areHidden { try await scene.place.sweep(scene.bucket) }
            try await scene.withSuccessor(nil) { second async throws in
                #expect(
                    try await BucketSurvey.unknownObjects(in: second.managed, pages: .max).count
                        == 1
                )
                try await second.recover()
                #expect(try await second.faults == [])
            }
        }
    }
}
