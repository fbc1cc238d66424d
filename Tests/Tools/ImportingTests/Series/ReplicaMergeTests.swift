import MetricsModel
import TestSupport
import Testing

@testable import Importing
@testable import StorageFixtures

struct ReplicaMergeTests {
    private static let interval: Int64 = 15_000
    private let merge = ReplicaMerge(
        ["__name__": "requests_total"],
        range: TimeRange(start: ImportRig.start, end: ImportRig.start + 100 * interval)
    )

    /// Returns the samples of an HA replica for 100 scrapes, without the scrapes whose indexes are in `missing`.
    private func replica(
        at offset: Int64,
        missing: Range<Int64> = 0..<0,
        plus: Double = 0
    ) -> SampleColumns {
        let scrapes = (0..<100).filter { !missing.contains($0) }
        return .counting(scrapes.map { ImportRig.start + $0 * Self.interval + offset }, plus: plus)
    }

    private func merged(_ replicas: SampleColumns...) -> SampleColumns {
        merge.additions(to: SampleColumns(), from: replicas)
    }

    @Test(arguments: [0, 1000, 7500, 14_999] as [Int64], [0, 1, 7500, 8500, 14_999] as [Int64])
    func `a second replica adds nothing, also at the ends of a day`(first: Int64, second: Int64) {
        #expect(
            merged(replica(at: first), replica(at: second)).timestamps
                == replica(at: first).timestamps
        )
    }

    @Test func `gaps are filled at the same density, and a counter never falls`() {
        var random = SeededGenerator(seed: 3)
        for _ in 0..<200 {
            let offsets = (0..<2).map { _ in Int64.random(in: 0..<Self.interval, using: &random) }
            let start = Int64.random(in: 0..<100, using: &random)
            let gap = start..<start + .random(in: 1..<50, using: &random)
            let replicas = [replica(at: offsets[0], missing: gap), replica(at: offsets[1])]
            let result = merge.additions(to: SampleColumns(), from: replicas)
            #expect((99...101).contains(result.count), "\(offsets) \(gap)")
            #expect(result.values == result.values.sorted())
            let distances = zip(result.timestamps.dropFirst(), result.timestamps).map(-)
            #expect(distances.allSatisfy { (7500...22_500).contains($0) }, "\(offsets) \(gap)")
            #expect(merge.additions(to: result, from: replicas).isEmpty)
        }
    }

    @Test(arguments: [-500.0, 500])
    func `a replica that counts something else makes no reset`(difference: Double) {
        let first = replica(at: 0, missing: 40..<50)
        #expect(merged(first, replica(at: 5000, plus: difference)).values == first.values)
    }

    @Test func `a reset that happens in a gap is kept, once`() {
        var replicas = [replica(at: 0, missing: 40..<50), replica(at: 5000)]
        for index in replicas.indices {
            replicas[index].values = replicas[index].values.map { $0 >= 670 ? $0 - 670 : $0 }
        }
        let values = merged(replicas[0], replicas[1]).values
        #expect(values.count == 100 && zip(values, values.dropFirst()).count(where: >) == 1)
    }

    @Test func `a failed scrape ends a series only if the other replica fails too`() {
        var first = replica(at: 0, missing: 41..<50)
        first.values[40] = StaleMarker.value
        let filled = merged(first, replica(at: 5000))
        #expect(filled.count == 100 && !filled.values.contains(where: StaleMarker.isMarker))
        var second = replica(at: 5000, missing: 41..<50)
        second.values[40] = StaleMarker.value
        #expect(merged(first, second).comparable == first.comparable)
    }

    @Test func `histograms of two replicas lose their hints`() {
        let replicas = [replica(at: 0, missing: 40..<50), replica(at: 5000)].map { floats in
            let values = floats.values.map { Histogram(resetHint: .notReset, count: $0) }
            return SampleColumns(
                histograms: HistogramColumns(timestamps: floats.timestamps, values: values)
            )
        }
        let histograms = merged(replicas[0], replicas[1]).histograms.values
        #expect(histograms.count == 100 && histograms.allSatisfy { $0.resetHint == .unknown })
    }
}
