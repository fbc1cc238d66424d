/// Merges many overlapping sources of one series in O(n log n) time.
///
/// Adding the sources to one ``SampleMerge`` would be slower, because it would pass over all samples once for each
/// source. If several sources have a sample with the same timestamp, the value of the first source is used.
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
