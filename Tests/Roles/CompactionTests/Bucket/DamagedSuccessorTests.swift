import ClusterInterface
import MetricsModel
import Synchronization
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
}
