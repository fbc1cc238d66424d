import ClusterInterface
import MetricsModel
import PromQL
import Scheduling
import Synchronization
import TestSupport
import Testing

@testable import Querying

@Suite(.timeLimit(.minutes(1))) struct QueryMemoryTests {
    private let store = MemoryStore()
    private let ingesters: FixedDirectory

    init() throws {
        let series = (0..<50).map { number in
            MemoryIngester.Series(
                labels: ["__name__": "m_total", "n": "\(number)"],
                samples: (0..<100).map { (Int64($0) * 1000, Double($0 * number)) }
            )
        }
        try store.add(.anonymous, Array(series[0..<25]))
        ingesters = FixedDirectory(ingesters: [MemoryIngester(data: [.anonymous: series])])
    }

    private let request = QueryRequest("rate(m_total[10s])", at: 0, to: 99_000, step: 1000)

    @Test(arguments: [0, 1, 2000, 10_000, 50_000])
    func `a query above its memory limit is refused with the size that it needed`(
        limit: Int
    ) async throws {
        let querier = Querier(ingesters, store) { $0.maximumQueryMemory = limit }
        let error = try #require(await exceeded(querier))
        #expect(error.name == "querier.maxQueryMemory")
        #expect(error.limit == limit)
        #expect(error.needed > limit)
        #expect("\(QueryError.evaluation(.outOfMemory(error)))".contains("\(error.needed) bytes"))
        try await eventually { querier.chargedSize == 0 }
    }

    @Test func `a query releases all memory when it succeeds`() async throws {
        let peak = Atomic(0)
        let querier = Querier(ingesters, store) {
            $0.maximumQueryMemory = 1 << 20
            $0.onFinished = { peak.store($0.memory, ordering: .relaxed) }
        }
        for _ in 0..<5 {
            let result = try await querier.query(request)
            #expect(!result.text.isEmpty)
            try await eventually { querier.chargedSize == 0 }
        }
        #expect(peak.load(ordering: .relaxed) > 10_000)
    }

    @Test func `a query releases all memory when it fails`() async throws {
        let peak = Atomic(0)
        let querier = Querier(ingesters, store) {
            $0.onFinished = { peak.store($0.memory, ordering: .relaxed) }
        }
        let duplicates = QueryRequest("label_replace(m_total, \"n\", \"\", \"\", \"\")", at: 0)
        await #expect(throws: QueryError.self) { _ = try await querier.query(duplicates) }
        try await eventually { querier.chargedSize == 0 }
        #expect(peak.load(ordering: .relaxed) > 0)
        store.fail(with: .unavailable("gone"))
        await #expect(throws: QueryError.self) { _ = try await querier.query(request) }
        try await eventually { querier.chargedSize == 0 }
    }

    @Test func `a query releases all memory when it is cancelled`() async throws {
        let workers = PatientWorkers()
        let querier = Querier(
            settings: QueryingSettings(),
            directory: ingesters,
            store: store,
            workers: workers
        )
        let task = Task { _ = try await querier.query(request) }
        try await eventually { workers.waitingCount == 1 }
        #expect(querier.chargedSize > 0)
        task.cancel()
        workers.begin()
        guard case .failure(QueryError.cancelled) = await task.result else {
            Issue.record("\(await task.result)")
            return
        }
        try await eventually { querier.chargedSize == 0 }
    }

    @Test func `all queries together have a limit too`() async throws {
        let querier = Querier(ingesters, store) { $0.maximumMemory = 1 << 20 }
        do {
            let other = querier.gate.ledger.claim(of: .anonymous, for: .queries)
            defer { extendLifetime(other) }
            try other.take((1 << 20) - 1000)
            let error = await #expect(throws: MemoryShareExceeded.self) {
                _ = try await querier.query(request)
            }
            #expect(error?.description.contains("querier.maxMemory") == true)
            #expect(error?.share == 1 << 20)
            try await eventually { querier.chargedSize == (1 << 20) - 1000 }
        }
        #expect(try await !querier.query(request).text.isEmpty)
        try await eventually { querier.chargedSize == 0 }
    }

    @Test func `a query that alone exceeds the limit of all queries is not repeated`() async throws
    {
        let attempts = Atomic(0)
        let querier = Querier(ingesters, store) {
            $0.maximumMemory = 20_000
            $0.onFinished = { _ in attempts.add(1, ordering: .relaxed) }
        }
        #expect(await exceeded(querier)?.name == "querier.maxMemory")
        #expect(attempts.load(ordering: .relaxed) == 1)
    }

    @Test func `queries that do not fit together run one at a time`() async throws {
        let peak = Atomic(0)
        let attempts = Atomic(0)
        let plain = Querier(ingesters, store) {
            $0.onFinished = { peak.store($0.memory, ordering: .relaxed) }
        }
        let expected = try await plain.query(request).text
        let workers = PatientWorkers()
        var settings = QueryingSettings()
        settings.maximumConcurrent = 64
        settings.maximumMemory = peak.load(ordering: .relaxed) * 5 / 2
        settings.onFinished = { _ in attempts.add(1, ordering: .relaxed) }
        let querier = Querier(
            settings: settings,
            directory: ingesters,
            store: store,
            workers: workers
        )
        let tasks = (0..<60).map { _ in Task { try await querier.query(request).text } }
        // The workers have not begun, so an attempt that has already ended must have run out of memory.
        try await eventually { attempts.load(ordering: .relaxed) > 0 }
        workers.begin()
        for task in tasks { #expect(try await task.value == expected) }
        try await eventually { querier.chargedSize == 0 }
    }

    @Test func `a tenant below its share of the memory gets it from one that has more`()
        async throws
    {
        let (a, b) = (TenantID.known("a"), TenantID.known("b"))
        let series = (0..<50).map { number in
            MemoryIngester.Series(
                labels: ["__name__": "m_total", "n": "\(number)"],
                samples: (0..<100).map { (Int64($0) * 1000, Double($0 * number)) }
            )
        }
        let directory = FixedDirectory(ingesters: [MemoryIngester(data: [a: series, b: series])])
        let attempts = Mutex<[TenantID]>([])
        /// Returns a query whose result is much smaller than the samples that it reads.
        func ask(_ tenant: TenantID) -> QueryRequest {
            QueryRequest(
                "sum(rate(m_total[50s]))",
                TenantSet(tenant),
                at: 50_000,
                to: 99_000,
                step: 49_000
            )
        }
        /// Runs queries one after the other until each waits for a thread with its samples in memory.
        func start(
            _ tenants: [TenantID],
            limit: Int
        ) async throws -> (Querier, [Task<Void, any Error>], PatientWorkers) {
            let workers = PatientWorkers()
            var settings = QueryingSettings()
            settings.maximumMemory = limit
            settings.onFinished = { query in
                attempts.withLock { $0 += query.subject.tenants.tenants }
            }
            let querier = Querier(
                settings: settings,
                directory: directory,
                store: store,
                workers: workers
            )
            var tasks: [Task<Void, any Error>] = []
            for tenant in tenants {
                // Counts only this tenant's queries, because the new one may abort a query of the other tenant.
                let before = querier.readyCount(of: tenant)
                tasks.append(Task { _ = try await querier.query(ask(tenant)) })
                try await eventually { querier.readyCount(of: tenant) > before }
            }
            return (querier, tasks, workers)
        }
        let (alone, single, patience) = try await start([a], limit: .max)
        let size = alone.activeQueries[0].memory
        patience.begin()
        try await single[0].value

        let (querier, tasks, workers) = try await start([a, a, b], limit: size * 29 / 10)
        workers.begin()
        for task in tasks { try await task.value }
        #expect(attempts.withLock { $0.count { $0 == a } } > 3)
        #expect(attempts.withLock { $0.count { $0 == b } } == 1)
        try await eventually { querier.chargedSize == 0 }
    }

    private func exceeded(_ querier: Querier) async -> MemoryLimitExceeded? {
        let error = await #expect(throws: QueryError.self) { _ = try await querier.query(request) }
        guard case .evaluation(.outOfMemory(let exceeded)) = error else {
            Issue.record("\(String(describing: error))")
            return nil
        }
        return exceeded
    }
}

extension Querier {
    /// The bytes that all queries hold.
    var chargedSize: Int { gate.ledger.size(of: .queries) }

    /// The number of a tenant's queries that have their samples.
    fileprivate func readyCount(of tenant: TenantID) -> Int {
        activeQueries.count { $0.samples > 0 && $0.subject.tenants.tenants == [tenant] }
    }
}

/// A worker pool that holds back submitted work until `begin()` is called.
private final class PatientWorkers: WorkerPool {
    /// The work that is held back; nil after `begin()`.
    private let waiting = Mutex<[@Sendable (Bool) -> Void]?>([])

    var waitingCount: Int { waiting.withLock { $0?.count ?? 0 } }

    func run<Value: Sendable>(
        _ work: @escaping @Sendable () throws -> Value
    ) async throws -> Value {
        try work()
    }

    func submit(_ work: @escaping @Sendable (_ mayRun: Bool) -> Void) {
        let isKept = waiting.withLock { $0?.append(work) != nil }
        if !isKept { work(true) }
    }

    func begin() {
        for work in waiting.withLock({ $0.take() }) ?? [] { work(true) }
    }
}
