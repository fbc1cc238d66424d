import ClusterInterface
import EmbeddedStorage
import MetricsModel
import StorageSchema
import Synchronization
import TestSupport
import Testing

@testable import Compaction
@testable import StorageFixtures

@Suite struct RecoveredRetentionTests {
    private static func applied(_ rule: Int, at time: Int64) -> AppliedRetention {
        AppliedRetention(tenant: .anonymous, text: "7 {a=\"é\(rule)\"}\n0", time: time)
    }

    private func retentions(of scene: BucketScene) async throws -> [AppliedRetention] {
        try await scene.place.store.retention.appliedRetentions(of: .anonymous)
    }

    @Test(arguments: 0..<UInt64(Effort.quick(6, thorough: 60)))
    func `an empty or restored catalog gets each policy back with its latest time`(
        seed: UInt64
    ) async throws {
        var random = SeededGenerator(seed: seed)
        try await BucketScene.with { scene async throws in
            try await scene.write(0...3)
            try await scene.settle()
            var backup: String?
            for time in Int64(1)...8 {
                let rule = Int.random(in: 0..<3, using: &random)
                try await scene.place.store.retention.add(Self.applied(rule, at: time))
                if time == 3, seed.isMultiple(of: 2) { backup = try scene.backUp() }
                if time == 8 || .random(using: &random) { try await scene.settle() }
            }
            let expected = try await retentions(of: scene)
            try await scene.withSuccessor(backup) { second async throws in
                if backup != nil {
                    // Before the recovery, the restored database writes its policies to the bucket with outdated times.
                    _ = try await BucketOwner(second.managed).takeOver()
                    try await second.settle()
                }
                let before = try await retentions(of: second)
                try await second.recover { $0.isDryRun = true }
                #expect(try await retentions(of: second) == before)
                #expect(try await second.recover().failures == [])
                #expect(try await retentions(of: second) == expected)
            }
        }
    }

    @Test func `a sweep replaces a lost record, and a recovery reports a damaged one`() async throws
    {
        try await BucketScene.with { scene async throws in
            let applied = Self.applied(0, at: 5)
            try await scene.write(0...3)
            try await scene.place.store.retention.add(applied)
            try await scene.settle()
            let key = try await scene.managed.catalog.state().keys.retention(named: applied.name)
            scene.bucket.objects.withLock { $0[key] = nil }
            _ = try await scene.place.sweep(scene.bucket)
            #expect(try await scene.bucket.document(AppliedRetention.self, at: key) == applied)
            scene.bucket.objects.withLock { $0[key]?[20] ^= 1 }
            try await scene.withSuccessor(nil) { second async throws in
                #expect(
                    try await second.recover().failures.map { $0.hasPrefix("the object \(key)") }
                        == [true]
                )
                #expect(try await second.faults == [])
                let report = try await second.recover { $0.undescribed = .discard }
                #expect(report.failures == [])
                #expect(
                    report.skippedRetentions.map { $0.hasPrefix("the object \(key)") } == [true]
                )
            }
        }
    }
}
