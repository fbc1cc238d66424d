import MetricsModel
import Testing

@Suite struct HistogramSpanTests {
    @Test func `spans give back the indexes, for every choice of extreme ones`() {
        let candidates: [Int32] = [.min, .min + 1, -2, -1, 0, 1, .max - 1, .max]
        for choice in 0..<1 << candidates.count {
            let indexes = candidates.enumerated().filter { choice >> $0.offset & 1 == 1 }.map(
                \.element
            )
            let buckets = Histogram.Buckets(indexes: indexes, counts: indexes.map { _ in 1 })
            var found: [Int] = []
            var next = 0
            for span in buckets.spans {
                next += Int(span.offset)
                found += next..<next + Int(span.length)
                next += Int(span.length)
            }
            #expect(found == indexes.map { Int($0) })
            #expect(buckets.spans.dropFirst().allSatisfy { $0.offset > 0 })
        }
    }
}
