import ChunkCoding
import ClusterInterface
import Dispatch
import Glibc
import MetricsModel
import PromQL
import Synchronization
import TestSupport
import Testing

@testable import Querying

@Suite(.timeLimit(.minutes(3))) struct SeriesStreamsTests {
    private let request = SelectRequest(tenant: .anonymous, matchers: [], range: .all)
    private let pieces = SeriesMergeTests.pieces(
        (0..<2000).map { SeriesMergeTests.series($0, chunkCount: 2) },
        ofSize: 8000
    )

    @Test func `streams of replicas are merged into one copy, also in the memory account`()
        async throws
    {
        let memory = MemoryAccount(name: "query", limit: .max)
        let fetcher = fetcher([.init("a", pieces), .init("b", pieces), .init("c", pieces)])
        let found = try await fetcher.samples(request, memory: memory, rename: nil, check: {})
        #expect(found.count == 2000)
        let copy = pieces.reduce(0) { $0 + $1.size }
        #expect(memory.current == copy)
        let window = 3 * SeriesMerge.maximumPieces * (pieces.map(\.size).max() ?? 0)
        #expect(memory.peak <= copy + window)
    }

    @Test func `a stream that breaks counts as missing, and its series are still used`()
        async throws
    {
        let broken = StreamingIngester("a", Array(pieces.prefix(3)), end: .broken)
        let others = [StreamingIngester("b", pieces), StreamingIngester("c", pieces)]
        let found = try await fetcher([broken] + others, tolerated: 1).samples(request)
        #expect(found.count == 2000)
        let error = await #expect(throws: QueryError.self) {
            _ = try await fetcher([broken] + others, tolerated: 0).samples(request)
        }
        guard case .unavailable(let text) = error else {
            Issue.record("\(String(describing: error))")
            return
        }
        #expect(text.contains("1 ingesters did not answer"), "\(text)")
        #expect(text.contains("a: "), "\(text)")
        let partial = PartialAnswer()
        let half = try await fetcher([broken], plus: [.init("b", [], end: .broken)], tolerated: 0)
            .allowing(partial).samples(request)
        #expect(half.count == pieces.prefix(3).reduce(0) { $0 + $1.count })
        #expect(partial.warnings.count == 1)
        #expect(partial.warnings.first?.contains("2 ingesters did not answer") == true)
    }

    @Test func `a query does not wait for a stream that stalls if the others are enough`()
        async throws
    {
        let givenUp = CallList()
        var fetcher = fetcher(
            [
                .init("a", pieces), .init("b", Array(pieces.prefix(2)), end: .hanging),
                .init("c", pieces),
            ],
            tolerated: 1
        )
        fetcher.onGivenUp = { for name in $0 { givenUp.add(name) } }
        fetcher.clock = ManualClock(sleep: .skips)
        let found = try await fetcher.samples(request)
        #expect(found.count == 2000)
        #expect(givenUp.all == ["b"])
    }

    @Test func `a query waits for a stream that stalls if it is needed`() async throws {
        let gate = CallList()
        let slow = StreamingIngester("b", pieces, waitsAfter: 2, gate: gate)
        let fetcher = fetcher([.init("a", pieces), slow], tolerated: 0)
        let found = Task { try await fetcher.samples(request) }
        try await eventually { gate.all.contains("waits") }
        gate.add("open")
        #expect(try await found.value.count == 2000)
    }

    @Test func `an ingester that is ahead waits until others have sent`()
        async throws
    {
        let log = CallList()
        let memory = MemoryAccount(name: "query", limit: .max)
        let streams = SeriesStreams(
            count: 2,
            seed: TenantSeed(.anonymous),
            memory: memory,
            clock: ManualClock()
        )
        try await withThrowingTaskGroup(of: Void.self) { group in
            let fast = StreamingIngester("a", pieces, log: log)
            group.addTask { try await streams.read(0, fast, self.request) }
            let held = pieces.prefix(SeriesMerge.maximumPieces).reduce(0) { $0 + $1.size }
            try await eventually { memory.current >= held }
            // Gives the fast ingester many chances to send more, which it must not do.
            for _ in 0..<1000 { await Task.yield() }
            #expect(log.all.count == SeriesMerge.maximumPieces)
            #expect(memory.current == held)
            let slow = StreamingIngester("b", pieces)
            group.addTask { try await streams.read(1, slow, self.request) }
            try await group.waitForAll()
        }
        #expect(log.all.count == pieces.count)
        #expect(try streams.finish(count: 2).merged.pages.reduce(0) { $0 + $1.count } == 2000)
    }

    /// A stream that waits for the disk must not count as slow, because the merge would then continue without it.
    @Test func `ingesters wait while merged series are written to a file`() async throws {
        let series = (0..<2000).map { number in
            SelectedSeries(
                labels: ["number": "\(number)", "text": String(repeating: "x", count: 2000)],
                chunks: [.encode([1000], [1])]
            )
        }
        let pieces = SeriesMergeTests.pieces(series, ofSize: 32 << 10)
        let clock = ManualClock(sleep: .skips)
        let file = SlowFile(clock: clock)
        let streams = SeriesStreams(
            count: 2,
            seed: TenantSeed(.anonymous),
            sorter: SeriesSorter(runSize: 1, memory: .unbounded()) { file },
            memory: .unbounded(),
            clock: clock
        )
        try await withThrowingTaskGroup(of: Void.self) { group in
            for number in 0..<2 {
                group.addTask(executorPreference: OwnThread()) {
                    let ingester = StreamingIngester("\(number)", pieces)
                    try await streams.read(number, ingester, self.request)
                }
            }
            try await group.waitForAll()
        }
        #expect(clock.now.offset >= SlowFile.duration)
        #expect(!file.state.withLock { $0.isOverlapping })
    }

    @Test func `a cancelled query ends waiting streams`() async throws {
        let log = CallList()
        let streams = SeriesStreams(
            count: 2,
            seed: TenantSeed(.anonymous),
            memory: .unbounded(),
            clock: ManualClock()
        )
        let fast = StreamingIngester("a", pieces, log: log)
        let reading = Task { try await streams.read(0, fast, request) }
        try await eventually { log.all.count == SeriesMerge.maximumPieces }
        reading.cancel()
        await #expect(throws: CancellationError.self) { try await reading.value }
    }

    @Test func `a query above its memory limit fails, and all streams end`() async throws {
        let copy = pieces.reduce(0) { $0 + $1.size }
        for partial in [nil, PartialAnswer()] {
            let memory = MemoryAccount(name: "query", limit: copy / 2)
            let fetcher = fetcher([.init("a", pieces), .init("b", pieces)], tolerated: 1)
                .allowing(partial)
            await #expect(throws: MemoryLimitExceeded.self) {
                _ = try await fetcher.samples(request, memory: memory, rename: nil, check: {})
            }
            #expect(partial?.warnings.isEmpty != false)
        }
    }

    @Test func `an ingester that sends damaged series counts as missing`() async throws {
        var bytes = pieces[0].bytes
        // Changes the first letter of the first label name.
        bytes[8] ^= 1
        let bad = try PackedSeries(
            fingerprints: pieces[0].fingerprints,
            ends: pieces[0].ends,
            bytes: bytes
        )
        let list = [StreamingIngester("a", [bad]), .init("b", pieces), .init("c", pieces)]
        #expect(try await fetcher(list, tolerated: 1).samples(request).count == 2000)
        let error = await #expect(throws: QueryError.self) {
            _ = try await fetcher(list, tolerated: 0).samples(request)
        }
        #expect("\(String(describing: error))".contains("a: "))
    }

    @Test(arguments: [(1, 20), (100, 200), (400, 500), (10_000, 5000)])
    func `the total wait is limited like that for a slow answer, or to half of the time`(
        taken: Int,
        allowed: Int
    ) {
        #expect(SeriesStreams.allowance(after: .milliseconds(taken)) == .milliseconds(allowed))
    }

    private func fetcher(
        _ ingesters: [StreamingIngester],
        plus others: [StreamingIngester] = [],
        tolerated: Int = 0
    ) -> Fetcher {
        Fetcher(
            directory: StreamingDirectory(ingesters: ingesters + others, tolerated: tolerated),
            blocks: BlockReader(store: MemoryStore(), cacheSize: 1 << 20, workers: SerialWorkers()),
            clock: ManualClock()
        )
    }
}

/// A file of which the first write takes long.
private final class SlowFile: ScratchFile {
    struct State {
        var isFirst = true
        var isWriting = false
        /// Whether two threads wrote at the same time.
        var isOverlapping = false
    }

    static let duration = Duration.seconds(10)

    let state = Mutex(State())
    private let clock: ManualClock

    init(clock: ManualClock) { self.clock = clock }

    func append(_ bytes: [UInt8]) -> Range<Int> {
        let isFirst = state.withLock { state in
            state.isOverlapping = state.isOverlapping || state.isWriting
            state.isWriting = true
            defer { state.isFirst = false }
            return state.isFirst
        }
        while isFirst, clock.now.offset < Self.duration { sched_yield() }
        state.withLock { $0.isWriting = false }
        return 0..<bytes.count
    }

    func read(_ range: Range<Int>) -> [UInt8] { [] }
}

/// A thread that may block.
private final class OwnThread: TaskExecutor {
    private let queue = DispatchQueue(label: "stream")

    func enqueue(_ job: consuming ExecutorJob) {
        let job = UnownedJob(job)
        queue.async { job.runSynchronously(on: self.asUnownedTaskExecutor()) }
    }
}

struct StreamingDirectory: IngesterDirectory {
    let ingesters: [StreamingIngester]
    var tolerated = 0

    func readers() -> ReadSet {
        ReadSet(
            members: ingesters.enumerated().map {
                ReadSet.Member(instance: $1.name, domain: UInt32($0), client: $1)
            },
            missing: [],
            tolerated: tolerated
        )
    }
}

/// An ingester that sends the same pieces to every caller.
struct StreamingIngester: IngesterClient {
    enum End {
        case complete
        case broken
        /// After the last piece, the stream stays open until the caller cancels it.
        case hanging
    }

    let name: String
    let pieces: [PackedSeries]
    var end = End.complete
    /// Records each piece before it is sent.
    var log = CallList()
    /// The number of pieces after which the ingester pauses until the test adds "open" to `gate`.
    var waitsAfter: Int?
    var gate = CallList()

    init(
        _ name: String,
        _ pieces: [PackedSeries],
        end: End = .complete,
        log: CallList = CallList(),
        waitsAfter: Int? = nil,
        gate: CallList = CallList()
    ) {
        self.name = name
        self.pieces = pieces
        self.end = end
        self.log = log
        self.waitsAfter = waitsAfter
        self.gate = gate
    }

    func streamSeries(
        _ request: SelectRequest,
        _ take: @escaping @Sendable (PackedSeries) async throws -> Void
    ) async throws {
        for (index, piece) in pieces.enumerated() {
            if index == waitsAfter {
                gate.add("waits")
                try await eventually { gate.all.contains("open") }
            }
            log.add(name)
            try await take(piece)
        }
        switch end {
        case .complete: break
        case .broken: throw IngesterError.notAcceptingReads(state: "broken")
        case .hanging: try await hangUntilCancelled()
        }
    }

    func write(_ batch: WriteBatch) async throws -> WriteAnswer { WriteAnswer() }
    func select(_ request: SelectRequest) async throws -> [SelectedSeries] { [] }
    func series(_ request: SelectRequest) async throws -> [Labels] { [] }
    func labelNames(_ request: SelectRequest) async throws -> [String] { [] }
    func labelValues(_ name: String, _ request: SelectRequest) async throws -> [String] { [] }
    func exemplars(_ request: SelectRequest) async throws -> [SelectedExemplars] { [] }
    func metadata(_ request: MetadataRequest) async throws -> [SeenMetadata] { [] }
}
