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

@Suite struct OwnershipTests {
    private static let interval: Int64 = 300_000

    /// A database that reads the bucket's `OwnerMark` once in each interval.
    private struct Database {
        var identity = DatabaseIdentity(origin: "a", term: "1")
        var text = ""

        mutating func look(
            at mark: inout OwnerMark?,
            round: Int64,
            isFull: Bool = false
        ) -> BucketRight {
            var ownership = Ownership(text)
            defer { text = ownership.text }
            switch ownership.look(at: mark, as: fresh(round)) {
            case .stay(let right): return right
            case .renew(let new):
                if !isFull { mark = OwnerMark(bytes: new.bytes) }
                return .owner
            case .claim(let new):
                guard !isFull else { return .waiting(milliseconds: 0) }
                mark = OwnerMark(bytes: new.bytes)
                return .owner
            }
        }

        func fresh(_ round: Int64) -> OwnerMark {
            var state = BucketState(keys: ObjectKeys(store: "s"))
            (state.database, state.now) = (identity, round * interval)
            return OwnerMark(state, interval: interval)
        }

        func copy(origin: String = "a") -> Database {
            Database(identity: DatabaseIdentity(origin: origin, term: "2"), text: text)
        }
    }

    @Test(arguments: [(0, true), (3, true), (4, false)] as [(Int64, Bool)])
    func `a promoted standby becomes the owner by itself, and an old backup does not`(
        lag: Int64,
        isOwner: Bool
    ) {
        var (primary, mark) = (Database(), OwnerMark?.none)
        #expect(primary.look(at: &mark, round: 1) == .owner)
        var standby = primary.copy()
        for round in 0..<lag { _ = primary.look(at: &mark, round: 2 + round) }
        let rights = (10...14).map { standby.look(at: &mark, round: $0) }
        #expect(!rights.dropLast().contains(.owner))
        #expect(rights.last == (isOwner ? .owner : .copy(.behind)))
    }

    @Test(arguments: [("a", BucketRight.Reason.rival), ("dump", .otherDatabase)])
    func `a copy beside the original never becomes the owner, even if that stops`(
        origin: String,
        reason: BucketRight.Reason
    ) {
        var (original, mark) = (Database(), OwnerMark?.none)
        _ = original.look(at: &mark, round: 1)
        var copy = original.copy(origin: origin)
        for round in 1...20 as ClosedRange<Int64> {
            #expect(copy.look(at: &mark, round: round) != .owner)
            if round < 3 { #expect(original.look(at: &mark, round: round + 1) == .owner) }
        }
        #expect(copy.look(at: &mark, round: 21) == .copy(reason))
    }

    @Test func `after a hand-over the former owner stays away, and a full bucket keeps its owner`()
    {
        var (original, mark) = (Database(), OwnerMark?.none)
        _ = original.look(at: &mark, round: 1)
        var copy = original.copy(origin: "dump")
        var ownership = Ownership(copy.text)
        mark = ownership.takeOver(from: mark, as: copy.fresh(2))
        copy.text = ownership.text
        for round in 3...20 as ClosedRange<Int64> {
            #expect(original.look(at: &mark, round: round) == .copy(.handedOver))
            #expect(copy.look(at: &mark, round: round, isFull: true) == .owner)
        }
    }

    @Test(arguments: [true, false])
    func `a recovery takes the bucket only from an owner that is silent`(isAlive: Bool) {
        var (original, mark) = (Database(), OwnerMark?.none)
        _ = original.look(at: &mark, round: 1)
        var (successor, ownership) = (original.copy(origin: "new"), Ownership(""))
        ownership.succeed(mark, as: successor.fresh(1))
        successor.text = ownership.text
        for round in 2...4 as ClosedRange<Int64> {
            if isAlive { #expect(original.look(at: &mark, round: round) == .owner) }
            #expect(successor.look(at: &mark, round: round) != .owner)
        }
        #expect(successor.look(at: &mark, round: 5) == (isAlive ? .copy(.rival) : .owner))
    }

    @Test func `a copy of the file that deletes its tenant changes no object`() async throws {
        try await BucketScene.with { scene async throws in
            try await scene.write(0...3)
            try await scene.settle()
            let objects = scene.bucket.objects.withLock { $0 }
            try await scene.withSuccessor(try scene.backUp()) { copy async throws in
                try await copy.delete(nil)
                try await copy.write(0...3, day: 1)
                #expect(try await copy.compact().failures == [])
                try await copy.removeRetiredBlocks()
                let refusal = NotOwner(.copy(.otherDatabase))
                await #expect(throws: refusal) {
                    try await copy.place.mover(copy.bucket).moveDueBlocks { _ in }
                }
                await #expect(throws: refusal) {
                    try await BucketDescriber(copy.managed).describeAll()
                }
                #expect(try await copy.place.sweep(copy.bucket)?.right == refusal.right)
            }
            #expect(scene.bucket.objects.withLock { $0 } == objects)
        }
    }

    @Test func `a process that follows its database into a new term does not wait`() async throws {
        try await BucketScene.with { scene async throws in
            let owner = BucketOwner(scene.managed)
            var owned: DatabaseIdentity?
            #expect(try await owner.claim(remembering: &owned) == .owner)
            var outdated = owned
            for term in ["restarted", "promoted"] {
                scene.beginTerm(term)
                #expect(try await owner.claim() != .owner)
                #expect(try await owner.claim(remembering: &owned) == .owner)
                #expect(try await owner.claim() == .owner)
            }
            scene.beginTerm("snapshot")
            #expect(try await owner.claim(remembering: &outdated) != .owner)
        }
    }

    @Test func `a recovery does not give the bucket to a copy that has seen the owner at work`()
        async throws
    {
        try await BucketScene.with { scene async throws in
            try await scene.write(0...3)
            try await scene.settle()
            let catalog = scene.managed.catalog
            let text = try await catalog.state().ownership
            let seen = text.replacing(#""hasRival":false"#, with: #""hasRival":true"#)
            try #require(try await catalog.setOwnership(seen, replacing: text))
            #expect(try await scene.recover().right == .copy(.rival))
        }
    }
}
