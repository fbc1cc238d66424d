import TestSupport
import Testing

@testable import PromQL

@Suite struct QuantileTests {
    private static func check(_ values: [Double], _ quantiles: [Double]) {
        for quantile in quantiles {
            var reordered = values
            let found = Quantile.value(quantile, of: &reordered)
            let expected = WindowModel.quantile(quantile, values)
            #expect(
                found.bitPattern == expected.bitPattern || (found.isNaN && expected.isNaN),
                "\(quantile) of \(values.prefix(20))"
            )
        }
    }

    @Test func `every list of up to five values has the quantiles of the sorted one`() {
        let choices: [Double] = [-Double.infinity, -0.0, 0, 1, 2.5, .nan]
        var lists: [[Double]] = [[]]
        for _ in 1...5 {
            lists = lists.flatMap { list in choices.map { list + [$0] } }
            for list in lists { Self.check(list, [0, 0.3, 0.5, 1]) }
        }
    }

    @Test(arguments: 1...50 as ClosedRange<UInt64>)
    func `random values have the quantiles of the sorted ones`(seed: UInt64) {
        var random = SeededGenerator(seed: seed)
        let distinct = Int.random(in: 1...400, using: &random)
        let values = (0..<Int.random(in: 1...400, using: &random)).map { _ in
            Double(Int.random(in: -distinct...distinct, using: &random)) / 8
        }
        Self.check(values, [0, 0.01, 0.5, 0.95, 1, Double.random(in: 0...1, using: &random)])
    }

    @Test func `values that rise, fall or do both have the quantiles of the sorted ones`() {
        let rising = (0..<3000).map(Double.init)
        for values in [rising, rising.reversed(), rising + rising.reversed(), rising + rising] {
            Self.check(values, [0, 0.5, 0.99, 1])
        }
    }
}
