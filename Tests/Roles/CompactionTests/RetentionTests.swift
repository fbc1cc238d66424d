import ClusterInterface
import Compaction
import EmbeddedStorage
import Foundation
import MetricsModel
import PromQL
import StorageSchema
import Synchronization
import Testing

@testable import Querying
@testable import StorageFixtures

/// A tenant with ten days of samples in two series, `pod` and `sum`, and a rule that keeps `pod` for four days.
@Suite(.timeLimit(.minutes(3))) struct RetentionTests {
    private static let (hour, day) = (DayFixture.hour, RetentionPolicy.day)
    private static let pod: Labels = ["__name__": "requests", "pod": "a"]
    private static let sum: Labels = ["__name__": "total"]
    private static let short = RetentionPolicy.days([("requests", 4)], others: 0)

    private func withWorld(_ body: (RetentionFixture) async throws -> Void) async throws {
        try await StoreFixture.with { place in
            let world = RetentionFixture(place.store, now: DayFixture.day + 10 * Self.day)
            for day in 0..<10 as Range<Int64> {
                let times = [1, 23].map { DayFixture.day + day * Self.day + $0 * Self.hour }
                try await world.publish([(Self.pod, times), (Self.sum, times)])
            }
            world.set(Self.short)
            try await world.compact()
            try await body(world)
        }
    }

    /// The numbers of samples of the pod and of the sum.
    private func counts(_ times: [Labels: [Int64]]) -> [Int] {
        [Self.pod, Self.sum].map { times[$0]?.count ?? 0 }
    }

    @Test func `a change that is taken back within the day removes nothing`() async throws {
        try await withWorld { world in
            let (querier, until) = (world.querier(), world.now + Self.day)
            #expect(counts(try await world.times(in: querier)) == [8, 20])
            #expect(world.state.withLock { $0.events } == [.pending(until: until)])
            world.advance(hours: 23)
            try await world.compact()
            let pending = try await querier.storage.pendingChange(to: Self.short, of: .anonymous)
            #expect(pending?.earlier.map(\.until) == [until] && pending?.isRecorded == true)

            world.set(.days(others: 0))
            try await world.compact()
            #expect(world.state.withLock { $0.events.last } == .takenBack)
            world.advance(hours: 48)
            try await world.compact()
            #expect(counts(try await world.times(in: querier)) == [20, 20])
            #expect(world.state.withLock { $0.checkedCount } == 0)
            #expect(try await world.appliedRetentions(of: .anonymous).isEmpty)
        }
    }

    @Test func `a policy that has removed series stays recorded after it is replaced`() async throws
    {
        try await withWorld { world in
            world.advance(hours: 25)
            try await world.compact()
            let time = world.now
            world.set(.days(others: 0))
            world.advance(hours: 48)
            try await world.compact()
            let applied = try await world.appliedRetentions(of: .anonymous)
            #expect(applied.map(\.text) == [Self.short.text] && applied.map(\.time) == [time])
        }
    }

    @Test func `a policy that only removes whole blocks is recorded too`() async throws {
        try await withWorld { world in
            let plain = RetentionPolicy.days(others: 4)
            world.set(plain)
            try await world.compact()
            world.advance(hours: 25)
            try await world.compact()
            #expect(try await world.appliedRetentions(of: .anonymous).map(\.text) == [plain.text])
        }
    }

    @Test func `nothing is removed or recorded while the policy is not known`() async throws {
        try await withWorld { world in
            let entries = world.state.withLock { $0.entries }
            world.set(nil)
            world.advance(hours: 48)
            try await world.compact()
            #expect(counts(try await world.storedTimes()) == [20, 20])
            #expect(world.state.withLock { $0.entries } == entries)
        }
    }

    @Test func `each block is read once, and so is one that comes late`() async throws {
        try await withWorld { world in
            world.advance(hours: 24)
            try await world.compact()
            #expect(counts(try await world.storedTimes()) == [6, 20])
            #expect(world.state.withLock { $0.checkedCount } == 7)
            // No block is read again while a change of the policy is pending, or when that change is undone.
            for policy in [
                Self.short, .days([("requests", 2), ("total", 3)], others: 9), Self.short,
            ] {
                world.set(policy)
                try await world.compact()
            }
            #expect(world.state.withLock { $0.checkedCount } == 7)

            try await world.publish([
                (Self.pod, [DayFixture.day + 5]), (Self.sum, [DayFixture.day + 5]),
            ])
            #expect(try await world.compact().merges == 1)
            #expect(counts(try await world.storedTimes()) == [6, 21])
            #expect(world.state.withLock { $0.checkedCount } == 8)
        }
    }

    @Test func `queries look for expired series only until compaction has removed them`()
        async throws
    {
        try await withWorld { world in
            world.set(.days([(#"{pod="a"}"#, 4)], others: 0))
            let range = TimeRange(start: DayFixture.day, end: DayFixture.day + 3 * Self.day)
            let subject = QuerySubject(.series, TenantSet(.anonymous), "", in: range)
            for isRemoved in [false, true] {
                try await world.compact()
                let series = try await world.querier().gate.run(subject) {
                    try await $0.selections([], in: range)[0].samples(memory: $0.memory)
                }.value
                #expect(series.rules.isEmpty == isRemoved)
                world.advance(hours: 24)
            }
        }
    }

    @Test func `a rule keeps its series after all others are gone`() async throws {
        try await withWorld { world in
            world.set(.days([("total", 9)], others: 3))
            try await world.compact()
            world.advance(hours: 24)
            #expect(try await world.compact().expired == 2)
            #expect(counts(try await world.storedTimes()) == [4, 16])
        }
    }

    @Test func `a deletion that comes between is not undone`() async throws {
        try await withWorld { world in
            world.advance(hours: 24)
            world.state.withLock { state in
                state.afterListing = { [store = world.store, now = state.now] in
                    let range = TimeRange(start: .min, end: DayFixture.day + 2 * Self.hour)
                    _ = try await store.order(["total"], of: .anonymous, in: range)
                    let support = DeletionSupport(
                        parse: RetentionPolicy.parse,
                        storeSamples: { _ in }
                    )
                    _ = try await StoreFixture(store: store, folder: "")
                        .compactor(now: now, deletions: support) { $0.grace = .seconds(60) }
                        .runPass()
                }
            }
            #expect(try await world.compact().failures.isEmpty)
            #expect(counts(try await world.storedTimes()) == [8, 19])
            try await world.compact()
            #expect(counts(try await world.storedTimes()) == [6, 19])
        }
    }

    @Test(arguments: [true, false])
    func `nothing is removed without the lease, or after the policy has changed`(
        isLeased: Bool
    ) async throws {
        try await withWorld { world in
            world.advance(hours: 24)
            world.state.withLock { state in
                state.afterListing = {
                    guard isLeased else { return world.set(.forever) }
                    _ = try await world.store.acquireLease(
                        "retention",
                        of: .anonymous,
                        holder: "other",
                        lasting: .seconds(600)
                    )
                }
            }
            try await world.compact()
            #expect(counts(try await world.storedTimes()) == [20, 20])
        }
    }

    @Test func `a damaged block is named, and does not hold up the others`() async throws {
        try await withWorld { world in
            let record = BlockRecord(
                tenant: .anonymous,
                id: BlockID(high: 1, low: 2),
                range: TimeRange(start: 0, end: 1),
                level: 2,
                seriesCount: 1,
                sampleCount: 1,
                size: 40,
                directory: 0..<40
            )
            try await world.store.publish(
                NewBlock(record: record, metrics: [], body: Array(0..<40))
            )
            world.advance(hours: 24)
            let failures = try await world.compact().failures
            #expect(failures.count == 1 && failures[0].contains("\(record.id)"), "\(failures)")
            #expect(counts(try await world.storedTimes()) == [6, 20])
        }
    }

    @Test func `results before and after a cutoff stay cached while it moves`() async throws {
        try await withWorld { world in
            let read = Mutex<[Int]>([])
            let querier = world.querier {
                $0.onFinished = { query in read.withLock { $0.append(query.samples) } }
            }
            world.advance(hours: 6)
            for _ in 0..<2 {
                _ = try await querier.query(
                    QueryRequest(
                        tenants: TenantSet(.anonymous),
                        text: "count_over_time(requests[1h])",
                        start: DayFixture.day + Self.hour,
                        end: DayFixture.day + 10 * Self.day,
                        step: Self.hour,
                        features: .standard
                    )
                )
                world.advance(hours: 1)
            }
            // Only the day of the cutoff is read again.
            #expect(read.withLock { $0 } == [20, 2])
        }
    }

    @Test func `reads of all samples, and counts in ingesters, obey the rules`() async throws {
        let folder = FileManager.default.temporaryDirectory.appending(path: "engram-kept-\(UUID())")
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: folder) }
        try await withWorld { world in
            let group = try await IngesterGroup(
                count: 1,
                in: folder.path,
                store: world.store,
                now: world.now
            )
            defer { group.close() }
            let time = DayFixture.day - Self.day
            for labels in [Self.pod, Self.sum] { try await group.write(labels, [(time, 1)]) }
            let (querier, tenants) = (world.querier(group), TenantSet(.anonymous))
            let found = Mutex<[Labels: [Int64]]>([:])
            _ = try await querier.seriesReader.readSeries(
                of: tenants,
                matching: [],
                in: .all,
                newFile: { throw QueryError.cancelled }
            ) { labels, samples, _ in
                found.withLock { $0[labels] = samples.timestamps }
            }
            #expect(counts(found.withLock { $0 }) == [8, 21])
            let result = try await querier.query(
                QueryRequest(
                    tenants: tenants,
                    text: #"count({__name__!=""})"#,
                    start: time,
                    end: time,
                    step: 0,
                    features: .standard
                )
            )
            guard case .vector(let elements) = result.value,
                case .float(let count)? = elements.first?.value
            else {
                Issue.record("\(result.value)")
                return
            }
            #expect(count == 1)
        }
    }
}
