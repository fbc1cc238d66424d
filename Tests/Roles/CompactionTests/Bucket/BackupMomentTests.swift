import ClusterInterface
import EmbeddedStorage
import Foundation
import MetricsModel
import StorageSchema
import Synchronization
import Testing

@testable import Compaction
@testable import StorageFixtures

/// Recoveries from backups that were made while a process was writing to the bucket.
@Suite struct BackupMomentTests {
    enum Work: CaseIterable { case move, merge, deletion, `import` }

    @Test(arguments: Work.allCases)
    func `a backup from any moment of some work gets all samples back`(work: Work) async throws {
        try await BucketScene.with { scene async throws in
            try await scene.write(0...5)
            if work != .move { try await scene.settle() }
            if work == .merge || work == .deletion { try await scene.write(0...5, offset: 1) }
            if work == .deletion { try await scene.delete(1) }

            let backups = Mutex<[String]>([])
            let folder = scene.place.folder
            scene.bucket.beforeEachRequest { request in
                guard request == .put else { return }
                let path = "\(folder)/\(UUID().uuidString).db"
                try EmbeddedStore.copy(folder + "/engram.db", to: path)
                backups.withLock { $0.append(path) }
            }
            try await perform(work, in: &scene)
            scene.bucket.beforeEachRequest { _ in }
            try #require(try await scene.faults == [])

            let (paths, objects) = (backups.withLock { $0 }, scene.bucket.objects.withLock { $0 })
            #expect(paths.count >= 2)
            for (moment, backup) in paths.enumerated() {
                scene.bucket.objects.withLock { $0 = objects }
                try await scene.withSuccessor(backup) { restored async throws in
                    #expect(try await restored.recover().failures == [])
                    #expect(try await restored.faults == [], "backup \(moment)")
                    #expect(try await restored.recover().entered.count == 0, "backup \(moment)")
                }
            }
        }
    }

    private func perform(_ work: Work, in scene: inout BucketScene) async throws {
        let uploader = BlockUploader(scene.managed)
        switch work {
        case .move: break
        case .merge, .deletion:
            let compactor = scene.place.compactor(
                deletions: BucketScene.deletions,
                change: { ($0.uploader, $0.maximumSeries) = (uploader, 2) }
            )
            #expect(try await compactor.runPass().failures == [])
            try #require(try await scene.blocks.count > 1)
            try await scene.removeRetiredBlocks()
            return try await BucketDescriber(scene.managed).describeAll()
        case .import:
            var fixture = DayFixture(expected: scene.expected)
            let start = DayFixture.day + 24 * DayFixture.hour
            let samples = DayFixture.samples(0, from: start, count: 20)
            try fixture.add(from: start, [(DayFixture.labels(0), samples)])
            scene.expected = fixture.expected
            let block = try await uploader.place(fixture.blocks[0], from: .import)
            try #require(block.record.objectKey != nil)
            try await scene.place.store.publish(block)
        }
        try await scene.settle()
    }
}
