import ClusterInterface
import MetricsModel
import PromQL
import Querying
import Synchronization
import Testing

@Suite struct LossCopyTests {
    final class Store: DataLossStore {
        let losses = Mutex<[DataLoss]>([])
        let now = Atomic<Int64>(0)
        let revision = Atomic(0)
        let failure = Mutex<StoreError?>(nil)

        func record(_ loss: DataLoss) { losses.withLock { $0.append(loss) } }

        func unacknowledgedLosses() throws -> [DataLoss] {
            if let failure = failure.withLock({ $0 }) { throw failure }
            return losses.withLock { $0 }
        }
    }

    private let store = Store()
    private let copy: LossCopy
    private let loss = DataLoss(
        tenant: .anonymous,
        range: TimeRange(start: 1000, end: 2000),
        cause: .databaseWentBack
    )

    init() {
        copy = LossCopy(
            store: store,
            maximumAge: 100,
            revision: { [store] in store.revision.load(ordering: .relaxed) },
            uptime: { [store] in store.now.load(ordering: .relaxed) }
        )
    }

    private func warnings(of tenant: TenantID = .anonymous, from start: Int64 = 0) async -> [String]
    {
        await copy.warnings(for: [tenant], in: [TimeRange(start: start, end: 5000)])
    }

    @Test func `cached results are not used after the database may have gone back`() async throws {
        let series = MemoryIngester.Series(
            labels: ["__name__": "m"],
            samples: (0..<120).map { (Int64($0) * 60_000, 1) }
        )
        let ingester = MemoryIngester(
            data: [.anonymous: [series]],
            changes: [SampleChange(range: .all, number: 1)]
        )
        let areRead = Mutex<[Bool]>([])
        let querier = Querier(FixedDirectory(ingesters: [ingester])) { settings in
            settings.losses = copy
            settings.onFinished = { query in areRead.withLock { $0.append(query.samples > 0) } }
        }
        for revision in [0, 0, 1, 1] {
            store.revision.store(revision, ordering: .relaxed)
            _ = try await querier.query(QueryRequest("m", at: 0, to: 119 * 60_000, step: 60_000))
        }
        #expect(areRead.withLock { $0 } == [true, false, true, false])
    }

    @Test func `a store that refuses to tell its losses is a warning`() async {
        store.failure.withLock { $0 = .refused("permission denied") }
        #expect(await warnings() == ["cannot read whether samples are lost: permission denied"])
        store.failure.withLock { $0 = nil }
        #expect(await warnings() == [])
    }

    @Test(arguments: [true, false], [StoreError.refused("denied"), .unavailable("no route")])
    func `an outdated copy that cannot be read again is a warning`(
        isOld: Bool,
        failure: StoreError
    ) async {
        #expect(await warnings() == [])
        store.failure.withLock { $0 = failure }
        #expect(await warnings() == [])
        if isOld {
            store.now.store(101, ordering: .relaxed)
        } else {
            store.revision.store(1, ordering: .relaxed)
        }
        let found = await warnings()
        #expect(found.map { $0.hasPrefix("cannot read whether samples are lost") } == [true])
    }

    @Test(arguments: [true, false])
    func `an answer has one warning if the losses cannot be read`(isOutage: Bool) async throws {
        let series = MemoryIngester.Series(labels: ["__name__": "m"], samples: [(900_000, 1)])
        let ingester = MemoryIngester(data: [.anonymous: [series]], wholeSince: 0)
        let (blocks, deletions) = (MemoryStore(), DeletionCopy())
        try await deletions.refresh(from: MemoryDeletions([]))
        var settings = QueryingSettings()
        settings.losses = copy
        let querier = Querier(
            settings: settings,
            directory: FixedDirectory(ingesters: [ingester]),
            store: blocks,
            deletionCopy: deletions,
            workers: InlineWorkers()
        )
        store.failure.withLock { $0 = .unavailable("no route") }
        if isOutage { blocks.fail(with: .unavailable("no route")) }
        let result = try await querier.query(QueryRequest("m", at: 900_000))
        let range = TimeRange(start: 800_000, end: 1_000_000)
        let names = try await querier.lists.labelNames(
            ListRequest(of: TenantSet(.anonymous), matching: [], in: range)
        )
        let start = isOutage ? "the store does not answer" : "cannot read whether samples are lost"
        for warnings in [result.warnings, names.warnings] {
            #expect(warnings.map { $0.hasPrefix(start) } == [true])
        }
    }

    @Test func `a catalog that could not be checked is a warning`() async {
        let copy = LossCopy(
            store: store,
            maximumAge: 100,
            revision: { 0 },
            doubt: { "cannot check" },
            uptime: { 0 }
        )
        #expect(
            await copy.warnings(for: [.anonymous], in: [.all]) == [
                "the result may be incomplete: cannot check"
            ]
        )
    }

    @Test func `only queries of the tenant and the range are warned`() async throws {
        store.record(loss)
        #expect(
            await warnings() == [
                "data loss 0: samples of tenant \"anonymous\" from 1970-01-01T00:00:01Z to 1970-01-01T00:00:02Z "
                    + "may be missing, because the database went back to an earlier state"
            ]
        )
        #expect(await warnings(from: 2000) == [])
        #expect(await warnings(of: try TenantID("other")) == [])
    }

    @Test(arguments: [DataLoss.Cause.logsLost, .ingestersRemoved, .databaseWentBack])
    func `a loss of all tenants warns earlier times of late samples`(cause: DataLoss.Cause) async {
        store.record(DataLoss(tenant: nil, range: loss.range, cause: cause))
        let earlier = await copy.warnings(for: [.anonymous], in: [TimeRange(start: 0, end: 1000)])
        #expect(earlier.map { $0.contains("arrived late") } == [true])
        let within = await warnings(from: 1000)
        #expect(within.map { $0.contains("arrived late") } == [false])
        #expect(await warnings(from: 2000) == [])
    }

    @Test func `a loss of known blocks does not warn earlier times`() async {
        store.record(loss)
        store.record(DataLoss(tenant: nil, range: loss.range, cause: .catalogIncomplete))
        store.record(DataLoss(tenant: nil, range: loss.range, cause: .objectsUnknown))
        #expect(await copy.warnings(for: [.anonymous], in: [TimeRange(start: 0, end: 1000)]) == [])
    }

    @Test func `a rule has a warning only if it reads the time of a loss`() async throws {
        store.record(loss)
        let series = MemoryIngester.Series(labels: ["__name__": "m"], samples: [(500, 1)])
        let ingester = MemoryIngester(data: [.anonymous: [series]])
        let querier = Querier(FixedDirectory(ingesters: [ingester])) { $0.losses = copy }
        let rules = TenantQuerier(querier: querier, limits: LimitsTable())
        let during = try await rules.result(of: "m", of: .anonymous, reading: [], at: 1500)
        #expect(during.warning?.hasPrefix("data loss 0") == true)
        let later = try await rules.result(of: "m", of: .anonymous, reading: [], at: 3_600_000)
        #expect(later.warning == nil)
    }

    @Test(arguments: [true, false])
    func `a query reads the losses itself if the copy is old, or after a failover`(
        isOld: Bool
    ) async {
        #expect(await warnings() == [])
        store.record(loss)
        #expect(await warnings() == [])
        if isOld {
            store.now.store(101, ordering: .relaxed)
        } else {
            store.revision.store(1, ordering: .relaxed)
        }
        #expect(await warnings().count == 1)
    }

    @Test func `a record that the database has lost is made again`() async throws {
        store.record(loss)
        try await copy.refresh()
        store.losses.withLock { $0 = [] }
        try await copy.refresh()
        #expect(try store.unacknowledgedLosses() == [loss] && copy.losses == [loss])
    }
}
