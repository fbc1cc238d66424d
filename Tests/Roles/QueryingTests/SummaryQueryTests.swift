import BlockFormat
import ClusterInterface
import MetricsModel
import PromQL
import TestSupport
import Testing

@testable import Querying

/// Checks that queries give bit-identical results whether they read summaries or all samples.
@Suite(.timeLimit(.minutes(5))) struct SummaryQueryTests {
    private static let (hour, day) = (MadeUpDays.hour, MadeUpDays.day)
    /// Data that is shared by the tests that neither use its random generator nor count the reads of its stores.
    private static let days = Result { try MadeUpDays(seed: 1) }
    private static let functions = [
        "rate", "increase", "delta", "resets", "changes", "min_over_time", "max_over_time",
        "count_over_time", "last_over_time", "present_over_time", "absent_over_time", "irate",
        "idelta", "sum_over_time", "avg_over_time",
    ]

    @Test(arguments: Effort.quick([8], thorough: Array(1...8)) as [UInt64])
    func `answers have the same bits`(seed: UInt64) async throws {
        var days = try MadeUpDays(seed: seed)
        let (summarized, plain) = queriers(&days, hiding: seed > 5)
        var savings = 0
        for number in 0..<Effort.quick(15, thorough: 45) {
            let request = request(Self.functions[number % Self.functions.count], &days)
            var whole = request
            whole.countsSteps = true
            let found = try await summarized.query(request)
            let expected = try await plain.query(whole)
            let name =
                "\(request.text) from \(request.start) to \(request.end) every \(request.step)"
            #expect(found.text == expected.text, "\(name)")
            #expect(Set(found.warnings) == Set(expected.warnings), "\(name)")
            #expect(
                found.statistics.totalQueryableSamples == expected.statistics.totalQueryableSamples,
                "\(name)"
            )
            if found.statistics.samplesRead < expected.statistics.samplesRead * 2 / 3 {
                savings += 1
            }
        }
        #expect(savings >= Effort.quick(1, thorough: 3))
    }

    @Test(arguments: Effort.quick([1], thorough: Array(1...6)) as [UInt64])
    func `counts of series are the same at any time`(seed: UInt64) async throws {
        var days = try MadeUpDays(seed: seed)
        let (summarized, plain) = queriers(&days, hiding: seed == 6)
        let unsummarized = seed == 6 ? plain : querier(days, days.plain) { $0.fewestCounted = 1 }
        let marked = try await markerTimes(days, plain)
        var savings = 0
        for _ in 0..<Effort.quick(24, thorough: 60) {
            let time = days.pick([
                days.pick(marked), days.pick(marked), days.start + days.number(0..<74 * Self.hour),
                days.start + days.number(1..<4) * Self.day,
            ])
            let text =
                days.pick(["count", "count by (pod)", "group by (__name__, le)"])
                + days.pick([
                    #"({__name__!="noise", n!=""})"#, #"(calls_total{n!="112"})"#,
                    #"(level{pod=~"p[0-2]"})"#,
                ])
            var request = QueryRequest(
                text,
                at: time + days.pick([0, -1, 1, 20_000, 299_999, 300_000])
            )
            request.lookbackDelta = days.pick([300_000, 300_000, 20_000, Self.hour])
            var whole = request
            whole.countsSteps = true
            let expected = try await plain.query(whole)
            let found = try await summarized.query(request)
            #expect(found.text == expected.text, "\(text) at \(request.start)")
            #expect(
                try await unsummarized.query(request).text == expected.text,
                "\(text) at \(request.start)"
            )
            if found.statistics.samplesRead < expected.statistics.samplesRead / 100 { savings += 1 }
        }
        #expect(savings >= Effort.quick(4, thorough: 10))
    }

    @Test func `a count of a large flushed block reads no samples`() async throws {
        var random = SeededGenerator(seed: 1)
        let times = Array(stride(from: Int64(7), to: Self.hour, by: 60_000))
        let series = (0..<1200).map { number -> (labels: Labels, samples: SampleColumns) in
            var values = times.map { _ in Double.random(in: 0...1, using: &random) }
            if number % 3 == 0 { values[20 + number % 2] = StaleMarker.value }
            return (
                ["__name__": "m", "n": "\(number)"],
                SampleColumns(timestamps: times, values: values)
            )
        }
        let store = MemoryStore()
        let block = try store.add(number: 1, series)
        var settings = QueryingSettings()
        settings.fewestCounted = 1
        let querier = Querier(
            settings: settings,
            directory: ColumnsIngester(all: []),
            store: store,
            workers: InlineWorkers()
        )
        for (minute, count) in [(19, 1200.0), (20, 1000), (21, 1000), (22, 1200), (63, 1200)] {
            let time = Int64(minute) * 60_000 + 500
            #expect(
                try await querier.query(QueryRequest("count(m)", at: time)).text
                    == "{} \(time) \(count.bitPattern)"
            )
        }
        #expect(store.reads.reduce(0) { $0 + $1.count } < block.size / 10)
    }

    @Test func `windows as Grafana asks them read a tenth of the bytes`() async throws {
        let days = try MadeUpDays(seed: 2)
        for text in [
            "max_over_time(noise[6h15s])", "delta(noise[1d1m])", "sum(noise)", "idelta(noise[1m])",
        ] {
            let request = QueryRequest(
                text,
                at: days.start + Self.hour,
                to: days.start + 3 * Self.day,
                step: 6 * Self.hour
            )
            var sizes: [Int] = []
            for store in [days.summarized, days.plain] {
                let before = store.reads.count
                _ = try await querier(days, store).query(request)
                sizes.append(store.reads[before...].reduce(0) { $0 + $1.count })
            }
            #expect(sizes[0] < sizes[1] / 10, "\(text): \(sizes)")
        }
    }

    @Test func `deltas and start timestamps are not taken from summaries`() async throws {
        let range = TimeRange(start: 0, end: Self.day)
        let times = Array(stride(from: Int64(15_000), to: Self.day, by: 15_000))
        var random = SeededGenerator(seed: 1)
        let rising = times.map { Double($0) + Double.random(in: 0..<1, using: &random) }
        for (name, feature) in [("__temporality__", []), ("zone", ["use-start-timestamps"])] {
            let labels: Labels = ["__name__": "m_total", name: "delta"]
            let samples = SampleColumns(
                timestamps: times,
                values: rising,
                startTimestamps: times.map { $0 - 14_000 }
            )
            var builder = try SortedBlockBuilder(
                range: range,
                labelNames: [Array(name.utf8)],
                version: 2,
                compressionLevel: 1
            )
            try builder.add(
                labels: labels,
                fingerprint: Fingerprint(seed: TenantSeed(.anonymous), labels: labels),
                samples: samples
            )
            let store = MemoryStore()
            store.add(try builder.finish(), number: 1)
            let querier = Querier(FixedDirectory(ingesters: [MemoryIngester()]), store)
            func samplesRead(_ function: String) async throws -> Int {
                var request = QueryRequest("\(function)(m_total[1d])", at: Self.day)
                request.features = QueryFeatures(named: feature)
                return try await querier.query(request).statistics.samplesRead
            }
            #expect(try await samplesRead("increase") == times.count)
            #expect(try await samplesRead("max_over_time") < times.count / 10)
        }
    }

    /// Returns a random query whose window edges usually allow the use of summaries, and sometimes are slightly off.
    private func request(_ function: String, _ days: inout MadeUpDays) -> QueryRequest {
        let step = days.pick([1, 2, 6, 6, 24, 24]) * Self.hour
        let length =
            step * days.pick([1, 1, 2]) + days.pick([0, 0, 1, 15_000, 60_000, 60_000, 60_001, -1])
        let name = days.pick(["calls_total", "calls_total", "level"])
        let shift = days.pick([
            "", "", "", " offset 6h", " offset 1m", " @ \((days.start + 2 * Self.day) / 1000)",
        ])
        let call = "\(function)(\(name)[\(length)ms]\(shift))"
        let text = days.pick([
            call, call, call, "histogram_quantile(0.9, sum by (le) (\(call)))",
            "\(call) + on (n) \(name)",
            "max_over_time(\(call)[1d:6h])", "count(\(name)) + sum(timestamp(\(name))) or \(call)",
        ])
        let start = days.start + days.pick([0, 0, 0, Self.hour, 1]) + days.number(0..<2) * Self.day
        guard !days.chance(5) else {
            let time = days.start + 2 * Self.day + days.number(0..<Self.day + Self.hour)
            return QueryRequest(
                "\(function)(\(name)[\(days.number(Self.day..<3 * Self.day))ms])",
                at: time
            )
        }
        return QueryRequest(text, at: start, to: days.start + 4 * Self.day, step: step)
    }

    /// - Parameter hiding: Whether deletions and the retention hide some samples.
    private func queriers(
        _ days: inout MadeUpDays,
        hiding: Bool
    ) -> (summarized: Querier, plain: Querier) {
        let start = days.start + days.number(Self.day..<3 * Self.day)
        let deletion = SeriesDeletion(
            tenant: .anonymous,
            number: 1,
            selectors: [#"{le="2"}"#],
            range: TimeRange(start: start, end: start + days.number(1..<Self.day))
        )
        let oldest = days.start + days.number(0..<Self.day)
        let retention = hiding ? Retention(now: { oldest + 1 }, of: { _ in 1 }) : .forever
        let deletions = hiding ? [deletion] : []
        return (
            querier(days, days.summarized, deletions) {
                $0.retention = retention
                $0.fewestCounted = 1
            },
            querier(days, days.plain, deletions) { $0.retention = retention }
        )
    }

    private func querier(
        _ days: MadeUpDays,
        _ store: MemoryStore,
        _ deletions: [SeriesDeletion] = [],
        change: (inout QueryingSettings) -> Void = { _ in }
    ) -> Querier {
        var settings = QueryingSettings()
        change(&settings)
        return Querier(
            settings: settings,
            directory: ColumnsIngester(all: days.recent),
            store: store,
            deletions: MemoryDeletions(deletions),
            workers: InlineWorkers()
        )
    }

    /// The times at which series begin, pause or end.
    private func markerTimes(_ days: MadeUpDays, _ querier: Querier) async throws -> [Int64] {
        let request = QueryRequest(#"{pod!=""}[4d]"#, at: days.start + 4 * Self.day - 1)
        guard case .matrix(let all) = try await querier.query(request).value else { return [] }
        return all.filter { $0.timestamps.count > 2 }.flatMap { series -> [Int64] in
            let times = series.timestamps
            let usual = times[2] - times[1]
            let longest = usual * 3 / 2
            let pauses = times.indices.dropLast().filter { times[$0 + 1] - times[$0] > longest }
            let ends: [Int64] = (pauses.prefix(20) + [times.count - 1]).map { times[$0] + usual }
            return [times[0]] + ends
        }
    }
}
