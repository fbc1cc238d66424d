package import MetricsModel

/// The times at which the samples of one series are deleted.
package struct DeletedTimes: Sendable {
    /// The first millisecond of each deleted range; `lasts` has the last millisecond.
    ///
    /// The ranges ascend and do not overlap.
    private var firsts: [Int64] = []
    private var lasts: [Int64] = []

    /// - Parameter ranges: The deleted time ranges, in any order; they may overlap.
    package init(_ ranges: some Sequence<ClosedRange<Int64>>) {
        for range in ranges.sorted(by: { $0.lowerBound < $1.lowerBound }) {
            if let last = lasts.last, range.lowerBound <= last {
                lasts[lasts.count - 1] = max(last, range.upperBound)
            } else {
                firsts.append(range.lowerBound)
                lasts.append(range.upperBound)
            }
        }
    }

    package func contains(_ time: Int64) -> Bool {
        let index = lasts.partitioningIndex { $0 >= time }
        return index < lasts.count && firsts[index] <= time
    }

    package func remove(from samples: inout SampleColumns) { samples.removeAll(where: contains) }
}
