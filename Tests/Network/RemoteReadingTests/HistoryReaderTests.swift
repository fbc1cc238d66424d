import MetricsModel
import PromQL
import RemoteWrite
import TestSupport
import Testing

@testable import RemoteReading

@Suite struct HistoryReaderTests {
    private static let day = TimeRange(
        start: FakeServer.first,
        end: FakeServer.first + FakeServer.day
    )

    /// Reads a day, and checks that each selected sample comes once and in order.
    private func checkReading(_ fake: FakeServer, _ selectors: [String] = []) async throws {
        let matchers = try selectors.map { try Parser.parseSelector($0).matchers }
        let reader = HistoryReader(
            try await fake.connect(),
            selectors: matchers,
            readsExemplars: false
        )
        var found: [Labels: SampleColumns] = [:]
        try await reader.read(Self.day) {
            found[$0.labels, default: SampleColumns()].append($0.samples)
        }
        let wanted = fake.series.filter { series in
            matchers.isEmpty || matchers.contains { $0.allMatch(series.key) }
        }
        #expect(found.keys.sorted() == wanted.keys.sorted())
        for (labels, var samples) in wanted {
            samples.removeAll { !Self.day.contains($0) }
            #expect(found[labels]?.timestamps == samples.timestamps, "\(labels)")
            #expect(found[labels]?.values.map(\.bitPattern) == samples.values.map(\.bitPattern))
            #expect(found[labels]?.histograms == samples.histograms)
        }
    }

    private func failure(of fake: FakeServer) async -> String {
        await #expect(throws: ReadFailure.self) { try await checkReading(fake) }?.description ?? ""
    }

    @Test(arguments: [true, false])
    func `each sample comes once, from chunks and from samples`(streams: Bool) async throws {
        let fake = FakeServer(days: 2)
        fake.streams = streams
        var mixed = SampleColumns()
        mixed.append(timestamp: Self.day.start, value: StaleMarker.value)
        let buckets = Histogram.Buckets(indexes: [-1, 4], counts: [1, 2])
        mixed.histograms.append(
            timestamp: Self.day.start + 1,
            value: Histogram(count: 3, positive: buckets)
        )
        mixed.append(timestamp: Self.day.end - 1, value: -0.0)
        fake.series[["__name__": "mixed"]] = mixed
        try await checkReading(fake)
        try await checkReading(fake, ["m0", #"{pod=~"p-[01]"}"#])
    }

    @Test func `samples in any order are sorted`() async throws {
        let times = [3, 1, 3, 2].map { Self.day.start + $0 }
        let fake = FakeServer([
            ["__name__": "a"]: SampleColumns(timestamps: times, values: [3, 1, 9, 2])
        ])
        fake.streams = false
        let reader = HistoryReader(try await fake.connect(), selectors: [], readsExemplars: false)
        var values: [Double] = []
        try await reader.read(Self.day) { values += $0.samples.values }
        #expect(values == [1, 2, 3])
    }

    @Test func `a limit on the time makes requests shorter, and they stay so`() async throws {
        let fake = FakeServer()
        fake.maximumLength = 3_600_000
        try await checkReading(fake)
        // The server refuses the first few requests as too long. The reader then reads the day in 32 requests of 45
        // minutes each.
        #expect(fake.readCount < 40)
    }

    @Test(arguments: [false, true])
    func `a limit on series divides them by labels`(failsLate: Bool) async throws {
        let fake = FakeServer(seriesCount: 9)
        let samples = SampleColumns(timestamps: [Self.day.start], values: [1])
        for name in ["a", "b", "c"] { fake.series[["__name__": "m0", name: "1"]] = samples }
        fake.maximumSeries = 2
        fake.failsLate = failsLate
        try await checkReading(fake)
    }

    @Test func `a limit that nothing can meet ends the reading soon`() async {
        let fake = FakeServer()
        fake.maximumSeries = 0
        #expect(
            await failure(of: fake).hasSuffix(
                "number of series, even for a short time and few series"
            )
        )
        #expect(fake.readCount < 30)
    }

    @Test(arguments: 0..<8 as Range<UInt64>)
    func `answers that are cut off or damaged are asked for again`(seed: UInt64) async throws {
        var random = SeededGenerator(seed: seed)
        let fake = FakeServer()
        fake.streams = seed < 6
        fake.damage = { number, answer in
            guard number % 3 < 2 else { return }
            let place = Int.random(in: 1..<answer.body.count, using: &random)
            if number % 3 == 0 || !fake.streams {
                answer.body.removeLast(place)
                answer.breaks = fake.streams
            } else {
                answer.body[place] ^= 0x10
            }
        }
        try await checkReading(fake)
        #expect(fake.pauses.prefix(2) == [.seconds(1), .seconds(2)])
    }

    @Test func `a stream that always ends within a frame is an error`() async {
        let fake = FakeServer()
        fake.damage = { $1.body.removeLast() }
        #expect(await failure(of: fake) == "the answer ends within a message (tried 7 times)")
    }

    @Test func `an error after the first frames is shown`() async {
        let fake = FakeServer()
        fake.damage = { $1.body += "cannot populate chunk 8 from block 01H\n".utf8 }
        #expect(await failure(of: fake).hasPrefix("cannot populate chunk 8 from block 01H"))
    }

    @Test func `a stream whose end cannot be told is not used`() async throws {
        let fake = FakeServer()
        fake.hasMarkedEnd = false
        #expect(try await fake.connect().forms == [.samples])
        try await checkReading(fake)
    }

    @Test func `a busy server gets the pause that it asks for, within a limit`() async throws {
        let fake = FakeServer()
        fake.damage = { number, answer in
            guard number < 2 else { return }
            answer = .init(
                status: 429,
                body: Array("rate limit".utf8),
                retryAfter: [9, 9999][number]
            )
        }
        try await checkReading(fake)
        #expect(fake.pauses == [.seconds(9), .seconds(60)])
        #expect(fake.retriedStatuses == [429, 429])
    }

    @Test func `exemplars get the external labels of their series`() async throws {
        let fake = FakeServer([
            ["__name__": "a", "cluster": "eu"]: SampleColumns(
                timestamps: [Self.day.start],
                values: [1]
            )
        ])
        fake.pages["status/config"] =
            #"{"status":"success","data":{"yaml":"global:\n  external_labels: {cluster: eu}\n"}}"#
        fake.pages["query_exemplars"] = """
            {"status":"success","data":[{"seriesLabels":{"__name__":"a"},"exemplars":
            [{"labels":{"id":"7"},"value":"+Inf","timestamp":\(Self.day.start / 1000).001}]}]}
            """
        var found: [HistoryReader.Series] = []
        try await HistoryReader(fake.connect(), selectors: [], readsExemplars: true).read(Self.day)
        { found.append($0) }
        #expect(found.map(\.samples.count) == [1])
        #expect(
            found.first?.exemplars == [
                Exemplar(labels: ["id": "7"], timestamp: Self.day.start + 1, value: .infinity)
            ]
        )
    }

    @Test func `a server without exemplars is read all the same`() async throws {
        let reader = HistoryReader(
            try await FakeServer().connect(),
            selectors: [],
            readsExemplars: true
        )
        var count = 0
        try await reader.read(Self.day) { count += $0.samples.count }
        #expect(count == 6 * 144)
        #expect(reader.exemplarFailure?.status == 404)
    }

    @Test func `a pattern matches exactly the values below its pivot`() throws {
        var random = SeededGenerator(seed: 4)
        let letters: [Character] = ["a", "b", "\n", "\\", "]", "é", "語", "\u{1}"]
        let values = Set(
            (0..<60).map { _ in
                ByteString(
                    String(
                        (0...Int.random(in: 0...3, using: &random)).compactMap { _ in
                            letters.randomElement(using: &random)
                        }
                    )
                )
            }
        ).sorted().map(\.string)
        for index in values.indices.dropFirst() {
            let pattern = try #require(
                Selection.pattern(below: values[index], taking: values[index - 1])
            )
            let matcher = try LabelMatcher(name: "a", operation: .matches, value: pattern)
            #expect(values.filter { matcher.matches($0) } == Array(values[..<index]), "\(pattern)")
        }
    }

    @Test func `status 400 is tried again once a read has worked`() async throws {
        let fake = FakeServer(seriesCount: 1, days: 2)
        fake.damage = {
            if $0 == 1 { $1 = .init(status: 400, body: Array("a store is away".utf8)) }
        }
        let reader = HistoryReader(try await fake.connect(), selectors: [], readsExemplars: false)
        var count = 0
        for start in [FakeServer.first, FakeServer.first + FakeServer.day] {
            try await reader.read(
                TimeRange(start: start, end: start + FakeServer.day)
            ) { count += $0.samples.count }
        }
        #expect(count == 288 && fake.pauses.count == 1)
    }
}
