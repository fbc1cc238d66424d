import ClusterInterface
import MetricsModel
import StorageSchema
import Synchronization
import TestSupport
import Testing

@testable import Compaction
@testable import StorageFixtures

/// A recovery uses the parents of a merged block if it cannot use the merged block.
@Suite struct DamagedSuccessorTests {
    @Test(
        arguments: [RecoveryOptions.Undescribed.leave, .discard],
        [(false, false), (false, true), (true, false), (true, true)]
    )
    func `the parents of a damaged block stay`(
        choice: RecoveryOptions.Undescribed,
        history: (hasBackup: Bool, hasDeletion: Bool)
    ) async throws {
        let (hasBackup, hasDeletion) = history
        try await BucketScene.with { scene async throws in
            try await scene.write(0...5)
            try await scene.settle()
            let moved = try await scene.blocks
            try await scene.write(0...5, offset: 1)
            let backup = hasBackup ? try scene.backUp() : nil
            try await scene.settle()
            let merged = try await scene.blocks
            try #require(moved.count == 1 && merged.count == 1)
            let key = try #require(merged[0].objectKey)
            if hasDeletion { try await scene.delete(1) }
            try await BucketDescriber(scene.managed).describeDeletions()
            scene.bucket.objects.withLock {
                for index in merged[0].directory.upperBound..<merged[0].size {
                    $0[key]?[index] ^= 1
                }
            }
            try await scene.withSuccessor(backup) { restored async throws in
                let report = try await restored.recover { $0.undescribed = choice }
                #expect(report.failedCount == (choice == .leave ? 1 : 0))
                #expect(report.replacedCount == 0)
                // A new database lacks the second parent, which never was in the bucket.
                let sampleCount = try await restored.blocks.map(\.sampleCount).reduce(0, +)
                #expect(sampleCount == (hasDeletion ? 5 : 6) * (hasBackup ? 40 : 20))
                if hasBackup { #expect(try await restored.faults == []) }
            }
        }
    }

    @Test(arguments: [false, true], [false, true])
    func `a recovery replaces a dropped block by its parents`(
        isMarked: Bool,
        isRepeated: Bool
    ) async throws {
        try await BucketScene.with { scene async throws in
            for offset: Int64 in 0...1 {
                try await scene.place.store.publish(
                    try await scene.uploadImport(0...3, offset: offset)
                )
            }
            try await scene.delete(1)
            try await scene.settle()
            let merged = try await scene.blocks
            try #require(merged.count == 1)
            let key = try #require(merged[0].objectKey)
            scene.bucket.objects.withLock { $0[key]?[merged[0].size - 1] ^= 1 }
            try await scene.drop(merged[0])
            if isMarked { try await scene.settle() }

            #expect(try await scene.recover { $0.isDryRun = true }.entered.count > 0)
            #expect(try await scene.blocks == [])
            #expect(try await scene.recover().failures == [])
            #expect(try await scene.faults == [])
            if isRepeated {
                // The merge produces the dropped block again, in a new object.
                try await scene.settle()
                try #require(try await scene.blocks.map(\.id) == [merged[0].id])
                try await scene.recover()
            }
            #expect(try await !scene.blocks.contains { $0.objectKey == key })
            try await BucketDescriber(scene.managed).describeAll()

            try await scene.withSuccessor(nil) { restored async throws in
                #expect(try await restored.recover().failures == [])
                // A new database enters the damaged object in its catalog again, unless a retirement mark in the bucket
                // says that the object's block was dropped.
                let isEntered = try await restored.blocks.contains { $0.objectKey == key }
                #expect(isEntered == (!isMarked && !isRepeated))
                #expect(try await restored.faults == [])
            }
        }
    }

    @Test func `the parents stay if their mark has no room for a damaged successor`() async throws {
        try await BucketScene.with { scene async throws in
            for offset: Int64 in 0...1 {
                try await scene.place.store.publish(
                    try await scene.uploadImport(0..<200, offset: offset)
                )
            }
            #expect(try await scene.compact(maximumSeries: 2).failures == [])
            try await scene.removeRetiredBlocks()
            try await BucketDescriber(scene.managed).describeAll()
            let keys = try await scene.blocks.compactMap(\.objectKey).sorted()
            try #require(keys.count > RetiredObject.maximumSuccessors)
            Harm.damaged.apply(to: keys[keys.count - 1], in: scene.bucket)
            try await scene.withSuccessor(nil) { restored async throws in
                #expect(try await restored.recover().failedCount == 1)
                #expect(try await restored.faults == [])
            }
        }
    }

    @Test func `a damaged block is reported if it has samples of a deletion that is undone`()
        async throws
    {
        try await BucketScene.with { scene async throws in
            let block = try await scene.uploadImport(0...3)
            try await scene.place.store.publish(block)
            try await scene.delete(1)
            try await scene.settle()
            Harm.damaged.apply(to: try #require(block.record.objectKey), in: scene.bucket)
            try await scene.withSuccessor(nil) { restored async throws in
                #expect(try await restored.recover { $0.undoesDeletions = true }.failedCount == 1)
            }
        }
    }

    /// Three imports and two merges leave five objects, and each base-4 digit of `combination` selects the `Harm` for
    /// one.
    ///
    /// The last combination is left out, because it leaves an empty bucket.
    @Test(
        arguments: Effort.quick(
            Array(stride(from: 0, to: 1023, by: 47)),
            thorough: Array(0..<1023)
        )
    )
    func `a recovery returns the samples of all intact objects, and reports others that it needs`(
        combination: Int
    ) async throws {
        try await BucketScene.with { scene async throws in
            // Each import fills a different hour, and is larger than the earlier imports, so that it is merged with
            // them.
            var objects: [(key: String, hours: Set<Int64>)] = []
            for hour: Int64 in 0..<3 {
                let block = try await scene.uploadImport(
                    0...Int(hour * hour * 3),
                    offset: hour * DayFixture.hour + 60_000
                )
                try await scene.place.store.publish(block)
                objects.append((try #require(block.record.objectKey), [hour]))
                guard hour > 0 else { continue }
                try await scene.settle()
                let merged = try await scene.blocks.compactMap(\.objectKey)
                try #require(merged.count == 1)
                objects.append((merged[0], Set(0...hour)))
            }
            var harmed: [Harm: Set<Int64>] = [:]
            for (index, object) in objects.enumerated() {
                let harm = Harm.allCases[(combination >> (2 * index)) & 3]
                harm.apply(to: object.key, in: scene.bucket)
                harmed[harm, default: []].formUnion(object.hours)
            }
            let available = harmed[.intact] ?? []
            let needed = harmed[.damaged, default: []].union(harmed[.undescribed] ?? [])
                .subtracting(available)
            for labels in scene.expected.keys {
                scene.expected[labels]?.removeAll {
                    !available.contains(($0 - DayFixture.day) / DayFixture.hour)
                }
            }
            try await scene.withSuccessor(nil) { restored async throws in
                let report = try await restored.recover()
                #expect(try await restored.faults == [])
                let reportedCount = report.failedCount + report.undescribedCount
                if !needed.isEmpty { #expect(reportedCount > 0) }
                // If the last object, which has all samples, is intact and no object is gone, there is nothing to
                // report.
                if combination >> 8 == 0, harmed[.gone] == nil { #expect(reportedCount == 0) }
            }
        }
    }

    private enum Harm: CaseIterable {
        case intact, damaged, undescribed, gone

        func apply(to key: String, in bucket: MemoryBucket) {
            bucket.objects.withLock { objects in
                switch self {
                case .intact: break
                case .damaged: objects[key]?.removeLast()
                case .undescribed: objects[ObjectKeys.description(of: key)] = nil
                case .gone:
                    objects[key] = nil
                    objects[ObjectKeys.description(of: key)] = nil
                    objects[ObjectKeys.retirement(of: key)] = nil
                }
            }
        }
    }
}
