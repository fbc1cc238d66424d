import ClusterInterface
import MetricsModel
import PromQL
import TestSupport
import Testing

@testable import Querying
@testable import Traffic

/// Checks that traffic counting finds the same pauses, staleness markers and resets in summaries as in raw samples.
@Suite(.timeLimit(.minutes(5))) struct SummarizedCounterTests {
    private struct Found {
        var lifetimes: [Labels: [String]] = [:]
        var pointCount = 0
    }

    @Test(arguments: Effort.quick([2, 3], thorough: Array(1...12)) as [UInt64])
    func `stored and temporary summaries hide no interruption`(seed: UInt64) async throws {
        let days = try MadeUpDays(seed: seed)
        let span = days.start - MadeUpDays.day...days.start + 4 * MadeUpDays.day
        let expected = try await read(days.plain, span, edgesEvery: nil)
        for store in [days.summarized, days.plain] {
            for length in [MadeUpDays.hour, MadeUpDays.day] {
                let found = try await read(store, span, edgesEvery: length)
                for (labels, lifetime) in expected.lifetimes {
                    #expect(found.lifetimes[labels] == lifetime, "\(labels) \(length)")
                }
                #expect(found.pointCount < expected.pointCount)
            }
        }
        #expect(expected.lifetimes.count > 8)
    }

    @Test(arguments: Effort.seeds(0..<50 as Range<UInt64>))
    func `an HA pair is interrupted only while both replicas are`(seed: UInt64) async throws {
        var random = SeededGenerator(seed: seed)
        let (store, hour) = (MemoryStore(), MadeUpDays.hour)
        let replicas = [Int64(1), 14_000].map { offset -> MadeUpDays.Series in
            var samples = SampleColumns()
            let start = Int64.random(in: hour..<4 * hour, using: &random)
            let pause = start..<start + Int64.random(in: 60_000..<hour, using: &random)
            var needsMarker = Bool.random(using: &random)
            for time in stride(from: offset, to: 6 * hour, by: 30_000) {
                if !pause.contains(time) {
                    samples.append(timestamp: time, value: Double(time / 1000), start: 0)
                } else if exchange(&needsMarker, with: false) {
                    samples.append(timestamp: time, value: StaleMarker.value, start: 0)
                }
            }
            return (["__name__": "calls_total", "prometheus_replica": "\(offset)"], samples)
        }
        for number in Int64(0)..<6 {
            _ = try store.add(
                number: UInt64(number + 1),
                replicas.map { labels, samples in
                    var part = samples
                    part.removeAll { $0 / hour != number }
                    return (labels: labels, samples: part)
                }
            )
        }
        let expected = try await read(store, 0...6 * hour, edgesEvery: nil)
        let found = try await read(store, 0...6 * hour, edgesEvery: hour)
        #expect(found.lifetimes == expected.lifetimes && found.lifetimes.count == 1)
        #expect(found.pointCount < expected.pointCount / 2)
    }

    /// Reads the counters and returns their lifetimes.
    ///
    /// Series with values that a counter cannot have are skipped, because their counts always carry a warning.
    ///
    /// - Parameter length: The time between the edges of the summaries, in milliseconds; nil reads all samples.
    private func read(
        _ store: MemoryStore,
        _ span: ClosedRange<Int64>,
        edgesEvery length: Int64?
    ) async throws -> Found {
        let querier = Querier(
            settings: QueryingSettings(),
            directory: ColumnsIngester(all: []),
            store: store,
            workers: InlineWorkers()
        )
        let use = length.map { CountingTimes.summaryUse(edges: Set(Slots(span, length: $0).edges)) }
        return try await querier.readTraffic(of: TenantSet(.anonymous), in: .all, for: "") {
            let (range, memory) = (TimeRange(after: span), $0.memory)
            let source = try await $0.series(
                [.metric("calls_total")],
                in: range,
                use: use,
                memory: memory
            )
            var found = Found()
            for part in try Instrument.all(in: source, memory, check: {}).flatMap(\.parts) {
                var reading = CounterReading(in: memory)
                try reading.read(part.replicas, of: source, within: range)
                guard let life = try Lifetime(reading, in: memory), !reading.hasSkippedValues
                else { continue }
                found.pointCount += reading.points.count
                found.lifetimes[source.labels(at: part.replicas[0])] =
                    life.runs.map(\.description)
                    + life.interruptions.map {
                        "\($0.span) \($0.before) \($0.after) \($0.hasMarker) \($0.hasNewStart)"
                    }
            }
            return found
        }.value
    }
}
