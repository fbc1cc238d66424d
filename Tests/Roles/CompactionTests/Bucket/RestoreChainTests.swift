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
    /// A circumstance that makes the recoveries of a chain harder.
    enum Complication {
        /// Servers work on the outdated catalog, and recoveries are interrupted.
        case delay
        /// An object is damaged during a first recovery, and is put back before a second one.
        case damage
        /// Sweeps remove released objects at once, so backups refer to objects that are gone.
        case removal
        /// Some recoveries undo the deletions that their database lacks.
        case undoing
    }

    /// The imports and deletions of a chain that are in effect, and the backups that can be restored.
    private struct History {
        var imports: [(step: Int, series: ClosedRange<Int>)] = [(0, 0...3)]
        var deletions: [(step: Int, series: Int, name: String)] = []
        var backups: [String] = []

        func expectedSamples() throws -> [Labels: SampleColumns] {
            var fixture = DayFixture()
            for (step, series) in imports {
                let start = DayFixture.day + Int64(step)
                let kept = series.filter { number in
                    !deletions.contains { $0.series == number && $0.step >= step }
                }
                guard !kept.isEmpty else { continue }
                try fixture.add(
                    from: start,
                    kept.map {
                        (DayFixture.labels($0), DayFixture.samples($0, from: start, count: 20))
                    }
                )
            }
            return fixture.expected
        }
    }

    private static let (generationCount, stepCount) = (4, 2)

    @Test(arguments: Effort.quick([0, 1, 2, 3] as [UInt64], thorough: Array(0..<400)))
    func `no chain of restores loses samples or brings back deleted ones`(seed: UInt64) async throws
    {
        try await playChain(seed, with: seed.isMultiple(of: 2) ? nil : .delay)
    }

    /// Seed 10 undoes deletions twice, and seed 12 restores a backup from the middle of a merge whose inputs are removed.
    @Test(
        arguments: [Complication.damage, .removal, .undoing],
        Effort.quick([10, 12] as [UInt64], thorough: Array(0..<100))
    )
    func `chains of restores stay exact with damage, removed objects and undone deletions`(
        complication: Complication,
        seed: UInt64
    ) async throws {
        try await playChain(seed, with: complication)
    }

    private func playChain(_ seed: UInt64, with complication: Complication?) async throws {
        try await BucketScene.with { scene async throws in
            try await scene.place.store.publish(try await scene.uploadImport(0...3))
            try await live(
                &scene,
                generation: 0,
                after: History(),
                with: complication,
                SeededGenerator(seed: seed)
            )
        }
    }

    private func live(
        _ scene: inout BucketScene,
        generation: Int,
        after earlier: History,
        with complication: Complication?,
        _ generator: SeededGenerator
    ) async throws {
        var (random, history) = (generator, earlier)
        let backups = Mutex(earlier.backups)
        scene.bucket.afterEachPut { [scene] in
            let path = try scene.backUp()
            backups.withLock { $0.append(path) }
        }
        for step in 1...Int.random(in: 1...Self.stepCount, using: &random) {
            try await work(&scene, number: generation * Self.stepCount + step, &history, &random)
            // A recovery may store a rewritten block in the database. If that database is lost, only the block's old
            // object survives. So sweep only when all blocks are in the bucket.
            if complication == .removal, Bool.random(using: &random),
                try await scene.blocks.allSatisfy({ $0.objectKey != nil })
            {
                for _ in 0..<2 { try await scene.place.sweep(scene.bucket) }
            }
        }
        scene.bucket.afterEachPut {}
        try #require(try await scene.faults == [], "work of generation \(generation)")
        guard generation < Self.generationCount else { return }

        history.backups = backups.withLock { $0 }
        let isNew = history.backups.isEmpty || Int.random(in: 0..<4, using: &random) == 0
        let backup =
            isNew
            ? nil : history.backups.remove(at: .random(in: history.backups.indices, using: &random))
        try await scene.withSuccessor(backup) { next async throws in
            switch complication {
            case nil: break
            case .delay: try await delayRecovery(next, isRestored: !isNew, random)
            case .damage: try await recoverWithDamagedObject(next, random)
            case .removal: try await dropBlocksWithoutObjects(next, random)
            case .undoing: try await undoDeletions(&next, &history, random)
            }
            let report = try await next.recover {
                if complication == .undoing { $0.unconfirmed = .apply }
            }
            #expect(report.failures == [] && report.missingCount == 0)
            try #require(try await next.faults == [], "recovery of generation \(generation)")
            #expect(try await BucketOwner(next.managed).takeOver() == nil)
            try await live(
                &next,
                generation: generation + 1,
                after: history,
                with: complication,
                random
            )
        }
    }

    /// Runs a recovery while one object is damaged, checks that no samples are lost silently, and repairs the object.
    private func recoverWithDamagedObject(
        _ scene: BucketScene,
        _ generator: SeededGenerator
    ) async throws {
        var random = generator
        let key = try #require(scene.bucket.keys.randomElement(using: &random))
        let intact = try await scene.bucket.readWhole(key)
        let index = Int.random(in: intact.indices, using: &random)
        scene.bucket.objects.withLock { $0[key]?[index] ^= 1 }
        defer { scene.bucket.objects.withLock { $0[key] = intact } }
        do {
            // If the recovery reports no failure, queries must return the right samples, or fail on the damaged object.
            if try await scene.recover().failedCount == 0, let faults = try? await scene.faults {
                #expect(faults == [], "the recovery has not reported \(key)")
            }
        } catch let refusal as RecoveryRefusal {
            #expect(refusal.description.hasPrefix("a deletion cannot be repeated"))
        }
    }

    /// Does what the manual tells an operator whose backup is older than `objects.removeAfter`.
    private func dropBlocksWithoutObjects(
        _ scene: BucketScene,
        _ generator: SeededGenerator
    ) async throws {
        var random = generator
        let keys = scene.bucket.keys
        let lost = try await scene.blocks.filter { !($0.objectKey.map(keys.contains) ?? true) }
        for block in lost { try await scene.drop(block) }
        if !lost.isEmpty, Bool.random(using: &random) { try await serve(scene) }
    }

    /// Sometimes runs a recovery that undoes the deletions that the database lacks.
    private func undoDeletions(
        _ scene: inout BucketScene,
        _ history: inout History,
        _ generator: SeededGenerator
    ) async throws {
        var random = generator
        guard Bool.random(using: &random) else { return }
        let known = try await scene.managed.catalog.deletions(of: nil, overlapping: .all)
        history.deletions.removeAll { !known.map(\.name).contains($0.name) }
        // An older backup may have applied a deletion that is undone now, so its expected samples are not defined.
        history.backups = []
        scene.expected = try history.expectedSamples()
        #expect(try await scene.recover { $0.undoesDeletions = true }.failures == [])
        try #require(try await scene.faults == [], "undone deletions")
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
        _ history: inout History,
        _ random: inout SeededGenerator
    ) async throws {
        let series = Int.random(in: 0..<4, using: &random)
        func happens(_ percent: Int) -> Bool { Int.random(in: 0..<100, using: &random) < percent }
        if happens(60) {
            let block = try await scene.uploadImport(series...3, offset: Int64(number))
            try await scene.place.store.publish(block)
            history.imports.append((number, series...3))
        }
        if happens(20) {
            try await scene.delete(series)
            let all = try await scene.managed.catalog.deletions(of: nil, overlapping: .all)
            let newest = try #require(all.max { $0.number < $1.number })
            history.deletions.append((number, series, newest.name))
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
