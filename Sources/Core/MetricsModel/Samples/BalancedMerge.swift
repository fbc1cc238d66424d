/// Merges many overlapping sources of one series in O(n log n) time.
///
/// If several sources have a sample with the same timestamp, the value of the first source is used.
///
/// A single ``SampleMerge`` would be slower for many sources, because it passes over all samples again for each source.
package struct BalancedMerge {
    /// Partial results, each merged from consecutive sources; each has more than twice as many samples as the next.
    private var runs: [SampleColumns] = []

    package init() {}

    package mutating func add(_ source: SampleColumns) {
        runs.append(source)
        while runs.count > 1, runs[runs.count - 2].count <= 2 * runs[runs.count - 1].count {
            mergeLastRuns()
        }
    }

    package consuming func finish() -> SampleColumns {
        while runs.count > 1 { mergeLastRuns() }
        return runs.popLast() ?? SampleColumns()
    }

    private mutating func mergeLastRuns() {
        let (later, earlier) = (runs.removeLast(), runs.removeLast())
        var memory = SampleColumns()
        var merge = SampleMerge(emptying: &memory)
        merge.add { $0 = earlier }
        merge.add { $0.append(later) }
        runs.append(merge.columns)
    }
}
