import ClusterInterface
import EmbeddedStorage
import MetricsModel
import PromQL
import Querying
import StorageSchema
import Synchronization
import Testing

@testable import Compaction
@testable import StorageFixtures

@Suite struct BlockMoverTests {
    private let bucket = MemoryBucket()

    /// Runs `body` with a store that has the day as one block.
    private func withDay(_ body: (StoreFixture, DayFixture) async throws -> Void) async throws {
        let day = try DayFixture.replicated(seriesCount: 10)
        try await StoreFixture.with { place in
            for block in day.blocks { try await place.store.publish(block) }
            _ = try await place.compactor().runPass()
            try await body(place, day)
        }
    }

    private func blocks(_ place: StoreFixture) async throws -> [BlockRecord] {
        try await place.store.blocks(of: .anonymous, overlapping: .all)
    }

    @discardableResult
    private func move(_ place: StoreFixture) async throws -> BlockMover.Report {
        try await place.mover(bucket).moveDueBlocks { _ in }
    }

    @Test func `queries return the same from the bucket, and after moving back`() async throws {
        try await withDay { place, day async throws in
            let young = place.mover(bucket) { $0.age = .seconds(3 * 86_400) }
            #expect(try await young.moveDueBlocks { _ in } == BlockMover.Report())
            #expect(try await move(place).moved.count == 1)
            #expect(try await blocks(place).map(\.objectKey) == bucket.keys)
            #expect(try await place.faults(day.expected, place.querier()).isEmpty)

            #expect(try await place.mover(bucket).moveAllBack { _ in }.moved.count == 1)
            #expect(try await move(place) == BlockMover.Report())
            #expect(try await place.sweep(bucket)?.removed == 1)
            #expect(bucket.keys.isEmpty)
            #expect(try await place.faults(day.expected, place.querier()).isEmpty)
        }
    }

    @Test func `a failed upload pauses uploads only until a clock that was ahead is corrected`()
        async throws
    {
        let day = try DayFixture.replicated(seriesCount: 10)
        try await StoreFixture.with { place in
            let tomorrow = StoreFixture.now + 86_400_000
            let time = Mutex<Int64>(tomorrow)
            let uploader = BlockUploader(
                ManagedBucket(
                    settings: place.managed(bucket).settings,
                    compaction: CompactionSettings(),
                    catalog: place.store.objectCatalog,
                    leases: place.store,
                    objects: bucket,
                    now: { time.withLock { $0 } }
                )
            )
            var block = day.blocks[0]
            block.record.level = CompactionPlan.dayLevel
            bucket.beforeEachRequest { _ in throw ObjectStoreError(.unavailable, at: "", cause: "")
            }
            let failed = try await uploader.place(block, from: .database)
            #expect(failed.record.objectKey == nil)

            bucket.beforeEachRequest { _ in }
            time.withLock { $0 = tomorrow - 5000 }
            let paused = try await uploader.place(block, from: .database)
            #expect(paused.record.objectKey == nil)

            time.withLock { $0 = StoreFixture.now }
            let uploaded = try await uploader.place(block, from: .database)
            #expect(uploaded.record.objectKey != nil)
        }
    }

    @Test func `a record from before a move in either direction finds the bytes`() async throws {
        try await withDay { place, _ async throws in
            let inDatabase = try await blocks(place)[0]
            let expected = try await place.store.read(inDatabase, ranges: [3..<99])
            try await move(place)
            let inBucket = try await blocks(place)[0]
            #expect(try await place.store.read(inDatabase, ranges: [3..<99]) == expected)
            _ = try await place.mover(bucket).moveAllBack { _ in }
            _ = try await place.sweep(bucket)
            #expect(try await place.store.read(inBucket, ranges: [3..<99]) == expected)
        }
    }

    @Test func `merges, deletions and retention take moved blocks, and leave no object`()
        async throws
    {
        try await withDay { place, day async throws in
            var day = day
            try await move(place)
            let start = DayFixture.day + 777
            try day.add(
                from: start,
                [(DayFixture.labels(50), DayFixture.samples(50, from: start, count: 5))]
            )
            for block in day.blocks where block.record.seriesCount == 1 {
                try await place.store.publish(block)
            }
            #expect(try await place.compactor().runPass().promoted == 1)
            #expect(try await move(place).moved.count == 1)

            _ = try await place.store.order([#"{instance="host-1"}"#], of: .anonymous, in: .all)
            day.expected[DayFixture.labels(1)] = nil
            let deletions = DeletionSupport(
                parse: { try Parser.parseSelector($0).matchers },
                storeSamples: { _ in }
            )
            #expect(try await place.compactor(deletions: deletions).runPass().failures.isEmpty)
            #expect(try await move(place).moved.count == 1)
            #expect(try await place.faults(day.expected, place.querier()).isEmpty)

            let retention = Retention(now: { StoreFixture.now }) { _ in 1000 }
            // The late samples are a block of their own.
            #expect(try await place.compactor(retention: retention).runPass().expired == 2)
            // Retired blocks are removed a moment later.
            while try await place.store.rowCounts(of: .anonymous)["blocks"] != 0 {
                _ = try await place.compactor().runPass()
            }
            #expect(try await place.sweep(bucket) { $0.keepingTime = .seconds(3600) }?.unnamed == 3)
            #expect(try await place.sweep(bucket) { $0.removesObjects = false }?.unnamed == 3)
            #expect(bucket.keys.count == 3)
            let keeping = BucketSweep(place.managed(bucket) { $0.keepingTime = .seconds(3600) })
            #expect(try await keeping.run(onlyIfDue: true) == nil)
            #expect(try await place.sweep(bucket)?.removed == 3)
            #expect(bucket.keys.isEmpty)
        }
    }

    @Test func `bytes that are damaged on their way stay where they were`() async throws {
        try await withDay { place, day async throws in
            let damage: @Sendable (MemoryBucket.Request) -> Void = { [bucket] _ in
                for key in bucket.keys { bucket.objects.withLock { $0[key]?[100] &+= 1 } }
            }
            bucket.beforeEachRequest(damage)
            #expect(try await move(place).failedCount == 1)
            #expect(try await blocks(place).map(\.objectKey) == [nil])

            bucket.beforeEachRequest { _ in }
            try await move(place)
            damage(.read)
            #expect(try await place.mover(bucket).moveAllBack { _ in }.failedCount == 1)
            #expect(try await blocks(place)[0].objectKey != nil)
        }
    }

    @Test func `a block that is damaged in the database is reported, and others move`() async throws
    {
        try await withDay { place, day async throws in
            var damaged = day.blocks[0]
            (damaged.record.id, damaged.record.level) = (BlockID(high: 0, low: 1), 2)
            try await place.store.publish(damaged)
            var causes: [String] = []
            let report = try await place.mover(bucket).moveDueBlocks {
                if case .failed(_, let cause) = $0 { causes.append(cause) }
            }
            #expect(report.moved.count == 1 && bucket.keys.count == 1)
            #expect(
                causes == [
                    "block \(damaged.record.id) is damaged: its bytes in the database have another hash"
                ]
            )
        }
    }

    @Test func `an upload that a sweep removes meanwhile is never named`() async throws {
        try await withDay { place, day async throws in
            let (catalog, block) = (place.store.objectCatalog, try await blocks(place)[0])
            let key = try await catalog.state().keys.key(for: block, random: 1)
            #expect(try await catalog.beginMove(of: block, to: key))
            try await bucket.put([1], as: key)
            #expect(try await place.sweep(bucket)?.removed == 1)
            #expect(try await !catalog.finishMove(of: block, to: key, in: bucket.location))
            #expect(try await place.faults(day.expected, place.querier()).isEmpty)
        }
    }

    @Test func `another store with the same bucket removes nothing`() async throws {
        try await withDay { place, _ async throws in
            try await move(place)
            try await bucket.put([1], as: "notes.txt")
            try await StoreFixture.with { empty async throws in
                let report = try await empty.sweep(bucket)
                #expect(report?.listed == 0 && report?.result.unknown.count == 1)
            }
            #expect(try await place.sweep(bucket)?.listed == 1)
            #expect(bucket.keys.count == 1 && bucket.objects.withLock { $0["notes.txt"] } == [1])
        }
    }

    @Test func `a lost object is named by queries and by the sweep`() async throws {
        try await withDay { place, day async throws in
            try await move(place)
            let block = try await blocks(place)[0]
            try await bucket.delete(bucket.keys)
            let error = await #expect(throws: ObjectStoreError.self) {
                try await place.faults(day.expected, place.querier())
            }
            #expect(error?.kind == .missing && error?.cause.contains("\(block.id)") == true)
            #expect(try await place.sweep(bucket)?.result.missingCount == 1)
            #expect(
                try await place.store.objectCatalog.state().missingExample.contains("\(block.id)")
            )
        }
    }

    /// - Parameter location: The location of the second bucket. Giving it the same location as the first bucket
    ///   simulates a wrong endpoint.
    @Test(arguments: ["s3://memory", "s3://half"])
    func `no block moves into a bucket that lacks the earlier ones`(location: String) async throws {
        try await StoreFixture.with { place async throws in
            func publish(day: Int64) async throws {
                var fixture = DayFixture()
                let start = DayFixture.day - day * 24 * DayFixture.hour
                try fixture.add(
                    from: start,
                    [(DayFixture.labels(1), DayFixture.samples(1, from: start, count: 9))]
                )
                fixture.blocks[0].record.level = CompactionPlan.dayLevel
                try await place.store.publish(fixture.blocks[0])
            }
            for day in 1...2 as ClosedRange<Int64> { try await publish(day: day) }
            try await move(place)
            _ = try await place.sweep(bucket)
            try await publish(day: 3)
            let (other, first) = (MemoryBucket(location), bucket.keys[0])
            let copied = location == bucket.location ? nil : bucket.objects.withLock { $0[first] }
            other.objects.withLock { $0[first] = copied }
            await #expect(throws: BlockElsewhere.self) {
                try await place.mover(other).moveDueBlocks { _ in }
            }
            await #expect(throws: BlockElsewhere.self) {
                try await place.sweep(other)
            }
            #expect(other.objects.withLock { $0.count } == (copied == nil ? 0 : 1))
            #expect(try await place.mover(bucket).moveDueBlocks { _ in }.moved.count == 1)
        }
    }

    @Test func `another bucket is refused by name, unless it is a copy`() async throws {
        try await withDay { place, day async throws in
            try await move(place)
            let other = MemoryBucket("s3://other")
            let mover = place.mover(other)
            let error = BlockElsewhere(
                try await blocks(place)[0],
                in: "s3://memory",
                configured: "s3://other"
            )
            await #expect(throws: error) { try await place.faults(day.expected, place.querier()) }
            await #expect(throws: error) { try await place.sweep(other) }
            await #expect(throws: error) { try await mover.moveAllBack { _ in } }

            let objects = bucket.objects.withLock { $0 }
            other.objects.withLock { $0 = objects }
            #expect(try await place.faults(day.expected, place.querier()).isEmpty)
            #expect(try await place.sweep(other)?.result.missingCount == 0)
            #expect(try await place.store.objectCatalog.state().location == "s3://other")
        }
    }

    @Test(
        arguments: [
            (nil, nil, true), (86_000, 85_000, false), (86_400, 85_000, true), (3000, nil, false),
            (3600, nil, true), (3600, 90_000, true), (-90_000, -91_000, true),
        ] as [(Int64?, Int64?, Bool)]
    )
    func `a sweep is due after a day, or an hour after one that failed`(
        began: Int64?,
        finished: Int64?,
        isDue: Bool
    ) {
        var state = BucketState(keys: ObjectKeys(store: "a"))
        state.sweepBeganAge = began.map { $0 * 1000 }
        state.sweepFinishedAge = finished.map { $0 * 1000 }
        #expect(MovingSettings().isSweepDue(state) == isDue)
    }
}
