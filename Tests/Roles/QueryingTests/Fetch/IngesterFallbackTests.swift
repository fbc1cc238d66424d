import ClusterInterface
import MetricsModel
import PromQL
import TestSupport
import Testing

@testable import Querying

@Suite(.timeLimit(.minutes(1))) struct IngesterFallbackTests {
    private let tenant = TenantID.anonymous
    private let away = StoreError.unavailable("connection refused")
    /// Samples from 100 s on.
    private let recent = SelectRequest(
        tenant: .anonymous,
        matchers: [],
        range: TimeRange(start: 100_000, end: 200_000)
    )

    @Test func `without the store recent samples come from the ingesters`() async throws {
        let setup = try await setup(whole: [100_000, 100_000, 100_000])
        let found = try await setup.fetcher.samples(recent).all
        #expect(found.map(\.samples.timestamps) == [[150_000, 160_000]])
        #expect(try await setup.fetcher.series(recent) == [series([]).labels])
        #expect(try await setup.fetcher.labelNames(recent) == ["__name__", "pod"])
        #expect(try await setup.fetcher.labelValues("pod", recent) == ["a"])
        let notes = setup.notes.all
        #expect(notes.count == 1)
        #expect(notes[0].hasPrefix("the store does not answer: connection refused; the answer is "))
        // Each of the four reads calls the ingester twice. The first call only learns that the ingester does not
        // support digests, and is not recorded; the second is recorded as "i0". After each call the fetcher calls
        // `wholeSince` ("i0 whole"), because samples may have left memory in the meantime.
        let calls = setup.calls.all.filter { $0.hasPrefix("i0") }
        #expect(
            calls == Array(repeating: ["i0 whole", "i0", "i0 whole"], count: 4).flatMap(\.self)
        )
    }

    @Test(arguments: [
        // Ingesters that lack samples count as missing, and a query tolerates only a limited number of those.
        (whole: [100_000, 100_000, 100_001], missing: [String](), answered: true),
        ([.max, 100_000, 100_000], [], true),
        ([100_001, 100_001, 100_000], [], false),
        ([100_000, 100_000], ["i2"], true),
        ([100_000, 100_001], ["i2"], false),
        ([.max, .max, .max], [], false),
        // At least one ingester must have all samples of the range, even if the ring has only one ingester or none.
        ([100_000], [], true),
        ([100_001], [], false),
        ([], ["i0"], false),
        ([], [], false),
    ])
    func `ingesters that dropped samples of the range count as missing`(
        whole: [Int64],
        missing: [String],
        answered: Bool
    ) async throws {
        let setup = try await setup(whole: whole, missing: missing)
        let result = await Result { try await setup.fetcher.series(recent) }
        switch result {
        case .success: #expect(answered)
        case .failure(QueryError.unavailable(let text)):
            #expect(!answered)
            #expect(text.hasPrefix("the store does not answer: connection refused; "))
        case .failure(let error): Issue.record(error)
        }
        #expect(setup.notes.all.isEmpty != answered)
    }

    @Test func `a query of an older range fails with the earliest time that can be queried`()
        async throws
    {
        let setup = try await setup(whole: [150_000, 120_000, 130_000])
        await #expect {
            try await setup.fetcher.samples(recent)
        } throws: { error in
            String(describing: error)
                == "the store does not answer: connection refused; without it only samples from 1970-01-01T00:02:10Z on "
                + "can be answered, which ingesters have in memory; this query needs samples from 1970-01-01T00:01:40Z on"
        }
    }

    @Test func `the error names no time in the future`() async throws {
        var fetcher = try await setup(whole: [150_000, 120_000, 130_000]).fetcher
        fetcher.now = { 129_999 }
        await #expect {
            try await fetcher.series(recent)
        } throws: { String(describing: $0).contains("without it no samples can be answered yet") }
    }

    @Test func `a query fails if an ingester has left that had samples of the range`() async throws
    {
        let setup = try await setup(whole: [0, 0, 0], knownSince: 100_001)
        await #expect(throws: QueryError.self) { try await setup.fetcher.series(recent) }
        let other = try await self.setup(whole: [0, 0, 0], knownSince: 100_000)
        #expect(try await other.fetcher.series(recent).count == 1)
    }

    @Test func `zones count once`() async throws {
        let setup = try await setup(
            whole: [.max, .max, 0],
            zones: [["i0", "i1"], ["i2"]]
        )
        #expect(try await setup.fetcher.series(recent).count == 1)
        let other = try await self.setup(whole: [.max, 0, .max], zones: [["i0", "i1"], ["i2"]])
        await #expect(throws: QueryError.self) { try await other.fetcher.series(recent) }
    }

    @Test func `while the store answers ingesters are not asked for their earliest time`()
        async throws
    {
        let setup = try await setup(whole: [.max, .max, .max])
        setup.store.fail(with: nil)
        setup.deletions.fail(with: nil)
        let found = try await setup.fetcher.samples(recent).all
        #expect(found.map(\.samples.timestamps) == [[150_000, 160_000, 170_000]])
        #expect(!setup.calls.all.contains { $0.hasSuffix("whole") })
        #expect(setup.notes.all.isEmpty)
    }

    @Test func `deletions in the copy hide samples in memory`() async throws {
        let deletion = SeriesDeletion(
            tenant: tenant,
            number: 1,
            selectors: ["m"],
            range: TimeRange(start: 0, end: 155_000)
        )
        let setup = try await setup(whole: [0, 0, 0], deletions: [deletion])
        let found = try await setup.fetcher.samples(recent).all
        #expect(found.map(\.samples.timestamps) == [[160_000]])
    }

    @Test func `without a copy of the deletions queries fail`() async throws {
        var fetcher = try await setup(whole: [0, 0, 0]).fetcher
        fetcher.deletionCopy = DeletionCopy()
        await #expect {
            try await fetcher.series(recent)
        } throws: { String(describing: $0).hasSuffix("; deletions were never read before") }
        fetcher.deletionCopy = nil
        await #expect {
            try await fetcher.series(recent)
        } throws: { String(describing: $0) == "the store does not answer: connection refused" }
    }

    @Test func `the copy stays as it is if it cannot be read again`() async throws {
        let deletions = MemoryDeletions([
            SeriesDeletion(tenant: tenant, number: 1, selectors: [], range: .all)
        ])
        let copy = DeletionCopy()
        #expect(copy.deletions(of: tenant, overlapping: .all) == nil)
        try await copy.refresh(from: deletions)
        deletions.fail(with: away)
        await #expect(throws: away) { try await copy.refresh(from: deletions) }
        #expect(copy.deletions(of: tenant, overlapping: .all)?.deletions.count == 1)
        let other = try TenantID("other")
        #expect(copy.deletions(of: other, overlapping: .all)?.deletions.isEmpty == true)
    }

    @Test func `a result without the store has a warning`() async throws {
        let store = MemoryStore()
        store.fail(with: away)
        let copy = DeletionCopy()
        try await copy.refresh(from: MemoryDeletions())
        let querier = Querier(
            settings: QueryingSettings(),
            directory: FixedDirectory(ingesters: [ingester(0, whole: 100_000)]),
            store: store,
            deletionCopy: copy,
            workers: InlineWorkers()
        )
        // An instant selector looks back 5 min.
        let result = try await querier.query(QueryRequest("m[50s] offset 10s", at: 180_000))
        #expect(result.text.contains("150000"))
        #expect(result.warnings.count == 1)
        await #expect(throws: QueryError.self) {
            try await querier.query(QueryRequest("m", at: 180_000))
        }
    }

    private struct Setup {
        var fetcher: Fetcher
        var store: MemoryStore
        var deletions: MemoryDeletions
        var notes: AnswerNotes
        var calls: CallList
    }

    /// Creates a fetcher whose store does not answer, and which has a copy of the deletions.
    ///
    /// Each ingester has the same two samples. The store has one sample that the ingesters lack.
    ///
    /// - Parameter whole: The time from which each ingester has all samples.
    private func setup(
        whole: [Int64],
        missing: [String] = [],
        zones: [[String]] = [],
        knownSince: Int64 = .min,
        deletions: [SeriesDeletion] = []
    ) async throws -> Setup {
        let calls = CallList()
        let store = MemoryStore()
        try store.add(tenant, [series([150_000, 170_000])])
        let stored = MemoryDeletions(deletions)
        let copy = DeletionCopy()
        try await copy.refresh(from: stored)
        store.fail(with: away)
        stored.fail(with: away)
        let directory = FixedDirectory(
            ingesters: whole.enumerated().map { ingester($0, whole: $1, calls) },
            missing: missing,
            tolerated: 1,
            zones: zones,
            knownSince: knownSince
        )
        let notes = AnswerNotes()
        let fetcher = Fetcher(
            directory: directory,
            blocks: BlockReader(store: store, cacheSize: 1 << 20, workers: SerialWorkers()),
            deletions: stored,
            deletionCopy: copy,
            notes: notes,
            clock: ManualClock()
        )
        return Setup(
            fetcher: fetcher,
            store: store,
            deletions: stored,
            notes: notes,
            calls: calls
        )
    }

    private func ingester(
        _ number: Int,
        whole: Int64,
        _ calls: CallList = CallList()
    ) -> MemoryIngester {
        MemoryIngester(
            name: "i\(number)",
            data: [tenant: [series([150_000, 160_000])]],
            calls: calls,
            wholeSince: whole
        )
    }

    private func series(_ times: [Int64]) -> MemoryIngester.Series {
        MemoryIngester.Series(
            labels: ["__name__": "m", "pod": "a"],
            samples: times.map { ($0, Double($0)) }
        )
    }
}

extension Result where Failure == any Error {
    /// The result of an asynchronous call.
    fileprivate init(_ body: () async throws -> Success) async {
        do { self = .success(try await body()) } catch { self = .failure(error) }
    }
}
