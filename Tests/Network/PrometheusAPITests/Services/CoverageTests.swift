import TestSupport
import Testing

@testable import Traffic

@Suite struct CoverageTests {
    @Test(arguments: 0..<20 as Range<UInt64>)
    func `merged coverages agree with a plain set of times`(seed: UInt64) {
        var random = SeededGenerator(seed: seed)
        var coverage = Coverage()
        // The times are doubled, so that the set can tell spans that touch from spans that are one apart.
        var covered: Set<Int64> = []
        for _ in 0..<12 {
            let spans = (0..<Int.random(in: 0...4, using: &random)).map { _ in
                let start = Int64.random(in: 0..<100, using: &random)
                return start...start + .random(in: 0...4, using: &random)
            }
            coverage.add(Coverage(spans))
            for span in spans { covered.formUnion(2 * span.lowerBound...2 * span.upperBound) }
            let starts = covered.filter { !covered.contains($0 - 1) }.sorted()
            let ends = covered.filter { !covered.contains($0 + 1) }.sorted()
            let expected = zip(starts, ends).map { $0 / 2...$1 / 2 }
            #expect(coverage.spans == expected)
            for time: Int64 in -1...105 {
                #expect(coverage.contains(time) == covered.contains(2 * time))
                let last = expected.last { $0.lowerBound < time }
                #expect(coverage.end(ofSpanBefore: time) == last?.upperBound)
            }
        }
    }
}
