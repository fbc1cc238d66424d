import MetricsModel
import PromQL
import TestSupport
import Testing

@testable import Traffic

@Suite struct SiblingSeriesTests {
    private let memory = MemoryAccount(name: "test", limit: 1 << 30)

    /// A counter that is scraped every 30 s for a random time, with random events and restarts.
    private func counter(using random: inout SeededGenerator) -> SeriesSamples {
        let first = Int64.random(in: 0..<40, using: &random)
        let times = (first...Int64.random(in: first..<60, using: &random)).map { 30_000 * $0 }
        var value = 0.0
        let values = times.map { _ in
            let chance = Int.random(in: 0..<12, using: &random)
            value = chance == 0 ? 0 : value + (chance < 4 ? 1 : 0)
            return value
        }
        return SeriesSamples(labels: ["__name__": "n"], timestamps: times, values: values)
    }

    @Test(arguments: Effort.seeds(0..<100 as Range<UInt64>))
    func `the index agrees with a walk through the samples`(seed: UInt64) throws {
        var random = SeededGenerator(seed: seed)
        let series = (0..<Int.random(in: 1...6, using: &random)).map { _ in counter(using: &random)
        }
        var reading = CounterReading(in: memory)
        let lives = try series.map {
            try reading.read([0], of: SeriesList([$0]), within: .all)
            return try #require(try Lifetime(reading, in: memory))
        }
        let siblings = try SiblingSeries(lives.map { ($0, .max) }, in: memory)
        for start in stride(from: 0 as Int64, to: 1_800_000, by: 30_000) {
            // For each series with a sample at `start`, find the last sample before the series ends or its value falls.
            let reaches = zip(series, lives).compactMap {
                series,
                life -> (sample: Int64, event: Int64)? in
                let (times, values) = (series.samples.timestamps, series.samples.values)
                guard var last = times.firstIndex(of: start) else { return nil }
                while last + 1 < times.count, values[last + 1] >= values[last] { last += 1 }
                return (times[last], min(times[last], life.lastChange))
            }
            let reach = siblings.reach(beyond: start...start + 60_000)
            let last = reaches.map(\.sample).filter { $0 > start + 60_000 }.max()
            #expect(reach?.lastSample == last)
            guard let reach else { continue }
            #expect(max(start, reach.lastEvent) == reaches.map(\.event).reduce(start, max))
        }
    }
}
