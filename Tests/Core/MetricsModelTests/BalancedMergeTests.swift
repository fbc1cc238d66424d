import MetricsModel
import TestSupport
import Testing

@Suite struct BalancedMergeTests {
    @Test(arguments: 0..<50 as Range<UInt64>)
    func `the result is that of merging one source after the other`(seed: UInt64) {
        var random = SeededGenerator(seed: seed)
        var memory = SampleColumns()
        var (plain, balanced) = (SampleMerge(emptying: &memory), BalancedMerge())
        for source in 0..<Int.random(in: 0...40, using: &random) {
            let count = Int.random(in: 0...30, using: &random)
            let times = Set((0..<count).map { _ in Int64.random(in: 0...300, using: &random) })
                .sorted()
            let samples = SampleColumns(
                timestamps: times,
                values: times.map { _ in Double(source) }
            )
            plain.add { $0.append(samples) }
            balanced.add(samples)
        }
        let merged = balanced.finish()
        #expect(
            merged.timestamps == plain.columns.timestamps && merged.values == plain.columns.values
        )
    }
}
