import ClusterInterface
import MetricsModel
import PromQL
import TestSupport
import Testing

@testable import Querying

/// Checks that a query gives bit-identical results whether it reads all samples or only those near its window edges.
@Suite struct WindowEdgeTests {
    private static let calls = [
        "rate(m[$])", "increase(m[$] anchored)", "rate(m[$] smoothed)", "delta(m[$] anchored)",
        "delta(m[$])",
        "irate(m[$])", "idelta(m[$])", "resets(m[$])", "changes(m[$])", "min_over_time(m[$])",
        "max_over_time(m[$])",
        "sum_over_time(m[$])", "avg_over_time(m[$])", "count_over_time(m[$])",
        "last_over_time(m[$])", "m offset $",
        "timestamp(m)", "histogram_count(rate(m[$]))", "max_over_time(rate(m[$])[10m:5m])",
    ]

    @Test(arguments: 1...Effort.quick(4, thorough: 200) as ClosedRange<UInt64>)
    func `answers have the same bits at any step`(seed: UInt64) async throws {
        var random = SeededGenerator(seed: seed)
        func number(_ range: Range<Int64>) -> Int64 { .random(in: range, using: &random) }
        let store = MemoryStore()
        let (late, recent, deleted) = (number(0..<1100), number(0..<1300), number(0..<1200))
        for (index, seconds) in [0..<600, 600..<1200, late..<late + 30].enumerated() {
            try store.add(number: UInt64(index), (0..<21).map { Self.series($0, seconds, &random) })
        }
        var settings = QueryingSettings()
        var deletions: [SeriesDeletion] = []
        if seed.isMultiple(of: 2) {
            let range = TimeRange(start: 1000 * deleted, end: 1000 * deleted + number(1..<60_000))
            deletions = [
                SeriesDeletion(
                    tenant: .anonymous,
                    number: 1,
                    selectors: [#"{n=~".*[0-5]"}"#],
                    range: range
                )
            ]
            settings.retention = Retention(
                now: { [oldest = number(0..<100_000)] in oldest },
                of: { _ in 1 }
            )
        }
        let querier = Querier(
            settings: settings,
            directory: ColumnsIngester(
                all: (0..<6).map { Self.series($0, recent..<recent + 9, &random) }
            ),
            store: store,
            deletions: MemoryDeletions(deletions),
            workers: InlineWorkers()
        )
        var savings = 0
        for call in Self.calls {
            let other = number(0..<3) == 0 ? " + " + Self.calls[Int(number(0..<16))] : ""
            let unit: Int64 = number(0..<2) == 0 ? 1 : 1000
            let text = (call + other).replacing(
                "$",
                with: "\(number(2000..<700_000) / unit * unit)ms"
            )
            var request = QueryRequest(
                text,
                at: number(0..<200_000) / unit * unit,
                to: 1_500_000,
                step: number(90..<500) * 1000
            )
            if seed.isMultiple(of: 3) {
                request.features = QueryFeatures(named: ["use-start-timestamps"])
            }
            request.lookbackDelta = number(0..<2) == 0 ? 20_000 : 300_000
            let found = try await querier.query(request)
            request.countsSteps = true
            let expected = try await querier.query(request)
            let name = "\(text) from \(request.start) every \(request.step)"
            #expect(
                found.text == expected.text && Set(found.warnings) == Set(expected.warnings),
                "\(name)"
            )
            #expect(
                found.statistics.totalQueryableSamples == expected.statistics.totalQueryableSamples,
                "\(name)"
            )
            #expect(Self.histograms(of: found) == Self.histograms(of: expected), "\(name)")
            if found.statistics.samplesRead < expected.statistics.samplesRead { savings += 1 }
        }
        #expect(savings > Self.calls.count / 2)
    }

    @Test(arguments: [
        "rate(m[17m])", "irate(m[17m])", "increase(m[17m] anchored)", "avg_over_time(m[17m])", "m",
    ])
    func `late samples cost only their own time`(text: String) async throws {
        var random = SeededGenerator(seed: 1)
        let store = MemoryStore()
        try store.add(number: 1, [Self.series(0, 0..<9000, &random)])
        try store.add(number: 2, [Self.series(0, 5000..<5050, &random)])
        let querier = Querier(FixedDirectory(ingesters: [MemoryIngester()]), store)
        var request = QueryRequest(text, at: 1234, to: 9_000_000, step: 999_000)
        let found = try await querier.query(request)
        request.countsSteps = true
        #expect(try await querier.query(request).text == found.text)
        #expect(found.statistics.samplesRead < 250)
    }

    @Test func `long windows build few histograms`() async throws {
        var random = SeededGenerator(seed: 1)
        let store = MemoryStore()
        try store.add(number: 1, [Self.series(18, 0..<2000, &random)])
        let querier = Querier(FixedDirectory(ingesters: [MemoryIngester()]), store)
        var request = QueryRequest("rate(m[30m])", at: 1_900_000)
        let found = try await querier.query(request)
        request.countsSteps = true
        #expect(
            try await querier.query(request).statistics.samplesRead > 8
                * found.statistics.samplesRead
        )
    }

    private static func histograms(of result: QueryResult) -> [String] {
        guard case .matrix(let series) = result.value else { return [] }
        return series.map { "\($0.histograms)" }
    }

    /// Returns counter histograms with occasional irregularities, such as a reset or a change of schema.
    private static func histograms(
        _ seconds: Range<Int64>,
        endingWithFloat: Bool,
        _ random: inout SeededGenerator
    ) -> SampleColumns {
        var (samples, value, start) = (SampleColumns(), Histogram(), Int64(-5))
        value.positive = Histogram.Buckets(indexes: [0, 1], counts: [1, 1])
        for second in seconds {
            let draw = Int.random(in: 0..<800, using: &random)
            value.positive.counts[draw % 2] += 1
            (value.count, value.sum) = (value.count + 1, value.count / 3)
            switch draw {
            case 0: value.positive.counts[0] = 0
            case 1: value.count = 0
            case 2: value.schema = 1 - value.schema
            case 3: value.resetHint = value.resetHint == .unknown ? .notReset : .unknown
            case 4: value.sum = StaleMarker.value
            case 5: start = 1000 * second - 1
            default: break
            }
            var one = value
            if draw == 6 || draw == 7 { one.resetHint = draw == 6 ? .reset : .gauge }
            samples.histograms.append(timestamp: 1000 * second, value: one, start: start)
        }
        if endingWithFloat {
            samples.append(
                timestamp: 1000 * seconds.upperBound - 1,
                value: Bool.random(using: &random) ? 1 : StaleMarker.value,
                start: 0
            )
        }
        return samples
    }

    /// Returns the random samples of the series `number`.
    ///
    /// Series 0 to 17 combine six kinds of float values with no, few or many staleness markers. Series 18 to 20 have
    /// histograms, but series 20 sometimes has floats instead.
    private static func series(
        _ number: Int,
        _ seconds: Range<Int64>,
        _ random: inout SeededGenerator
    ) -> MadeUpDays.Series {
        let labels: Labels = ["__name__": "m", "n": "\(10 + number)"]
        if number >= 18, number < 20 || Int.random(in: 0..<8, using: &random) > 0 {
            return (labels, histograms(seconds, endingWithFloat: number == 19, &random))
        }
        var (samples, value) = (SampleColumns(), 1.0)
        let jitter: Int64 = Bool.random(using: &random) ? 0 : 900
        for second in seconds {
            let draw = Int.random(in: 0..<300, using: &random)
            switch number % 6 {
            case 0: value += Double(draw % 5)
            case 1: value = draw == 0 ? 0 : value + Double(draw) / 3
            case 2: value = draw == 0 ? 0 : value + Double(draw % 2)
            case 3: value = Double(draw) * 1e9
            case 4: if draw < 6 { value = [0, -0.0, 0.1, -3, .nan, .infinity][draw] }
            default: break
            }
            let isStale = Int.random(in: 0..<300, using: &random) < [0, 2, 12][number / 6 % 3]
            samples.append(
                timestamp: 1000 * second + .random(in: 0...jitter, using: &random),
                value: isStale ? StaleMarker.value : value,
                start: 0
            )
        }
        if number > 0, Bool.random(using: &random) {
            samples.values[samples.count - 1] = StaleMarker.value
        }
        if number % 4 == 2 {
            // The start timestamp changes either between the first two blocks (599,950) or within the second (900,000).
            let restart: Int64 = number < 8 ? 599_950 : 900_000
            samples.startTimestamps = samples.timestamps.map { $0 > restart ? restart : -5 }
        }
        return (labels, samples)
    }
}
