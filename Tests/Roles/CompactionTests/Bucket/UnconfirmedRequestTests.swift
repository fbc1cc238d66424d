import ClusterInterface
import EmbeddedStorage
import MetricsModel
import StorageSchema
import Synchronization
import Testing

@testable import Compaction
@testable import StorageFixtures

/// A database is lost while it waits to become the owner of its bucket.
@Suite struct UnconfirmedRequestTests {
    @Test(arguments: RecoveryOptions.Unconfirmed.allCases)
    func `the operator decides about a deletion`(choice: RecoveryOptions.Unconfirmed) async throws {
        try await BucketScene.with { scene async throws in
            try await scene.write(0...3)
            try await scene.settle()
            let before = scene.expected
            scene.beginTerm("restarted")
            try await scene.delete(1)
            await #expect(throws: NotOwner.self) {
                try await BucketDescriber(scene.managed).describeDeletions()
            }
            if choice == .ignore { scene.expected = before }
            try await recover(scene, choice, naming: "host-1")
        }
    }

    @Test(arguments: RecoveryOptions.Unconfirmed.allCases)
    func `the operator decides about an undone deletion, and earlier ones hold`(
        choice: RecoveryOptions.Unconfirmed
    ) async throws {
        try await BucketScene.with { scene async throws in
            try await scene.write(0...3)
            try await scene.settle()
            try await scene.delete(2)
            try await scene.settle()
            let (backup, before) = (try scene.backUp(), scene.expected)
            try await scene.delete(1)
            try await scene.settle()
            try await scene.withSuccessor(backup) { restored in
                try await restored.recover { $0.undoesDeletions = true }
                // Simulate that the recovery was interrupted before its last step, which writes the unconfirmed
                // requests. Then repeat the recovery.
                restored.bucket.objects.withLock {
                    $0 = $0.filter { !$0.key.contains("/unconfirmed/") }
                }
                try await restored.recover { $0.undoesDeletions = true }
            }
            if choice == .apply { scene.expected = before }
            try await recover(scene, choice, naming: "bring back")
        }
    }

    @Test(arguments: RecoveryOptions.Unconfirmed.allCases)
    func `the operator can decide about each request`(
        choice: RecoveryOptions.Unconfirmed
    ) async throws {
        try await BucketScene.with { scene async throws in
            try await scene.write(0...3)
            try await scene.settle()
            scene.beginTerm("restarted")
            try await scene.delete(1)
            let afterFirst = scene.expected
            try await scene.delete(2)
            scene.expected = afterFirst
            try? await BucketDescriber(scene.managed).describeDeletions()
            let requests = try await scene.managed.catalog.deletions(of: nil, overlapping: .all)
            let name = try #require(requests.first { $0.number == (choice == .apply ? 2 : 1) }).name
            try await scene.withSuccessor(nil) { next async throws in
                let refusal = await #expect(throws: RecoveryRefusal.self) {
                    try await next.recover()
                }
                #expect(refusal?.description.contains(name) == true)
                await #expect(throws: RecoveryRefusal.self) {
                    try await next.recover { ($0.unconfirmed, $0.exceptions) = (choice, ["typo"]) }
                }
                try await next.recover { ($0.unconfirmed, $0.exceptions) = (choice, [name]) }
                #expect(try await next.faults == [])
            }
        }
    }

    @Test(arguments: [false, true])
    func `no question is left once the owner is known`(isCopy: Bool) async throws {
        try await BucketScene.with { scene async throws in
            try await scene.write(0...3)
            try await scene.settle()
            let (original, identity) = (
                scene, scene.place.store.memory.fileIdentity.withLock { $0 }
            )
            try await scene.withSuccessor(try scene.backUp()) { snapshot async throws in
                snapshot.place.store.memory.fileIdentity.withLock { $0 = identity }
                snapshot.beginTerm("snapshot")
                try await snapshot.delete(1)
                try? await BucketDescriber(snapshot.managed).describeDeletions()
                #expect(snapshot.unconfirmedCount == 1)
                if !isCopy { _ = try await BucketOwner(snapshot.managed).takeOver() }
                let owner = isCopy ? original : snapshot
                try await BucketDescriber(owner.managed).describeAll()
                try await owner.place.sweep(owner.bucket)
                #expect(owner.unconfirmedCount == 0)
                try await owner.withSuccessor(nil) { next async throws in
                    try await next.recover()
                    #expect(try await next.faults == [])
                }
            }
        }
    }

    private func recover(
        _ scene: BucketScene,
        _ choice: RecoveryOptions.Unconfirmed,
        naming text: String
    ) async throws {
        try await scene.withSuccessor(nil) { next async throws in
            let refusal = await #expect(throws: RecoveryRefusal.self) { try await next.recover() }
            #expect(refusal?.description.contains(text) == true)
            #expect(try await next.blocks.isEmpty)
            for _ in 0..<2 {
                try await next.recover { $0.unconfirmed = choice }
                #expect(try await next.faults == [])
            }
        }
    }
}

extension BucketScene {
    fileprivate var unconfirmedCount: Int {
        bucket.objects.withLock { $0.keys.count { $0.contains("/unconfirmed/") } }
    }
}
