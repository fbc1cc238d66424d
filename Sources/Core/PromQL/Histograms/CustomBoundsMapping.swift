internal import MetricsModel

/// Maps the buckets of a list of custom bounds to the buckets of a subset of these bounds.
struct CustomBoundsMapping: Sendable {
    private let bounds: [Double]
    private let target: [Double]

    /// - Parameter target: A subset of the bounds. Both lists are strictly ascending.
    init(from bounds: [Double], to target: [Double]) {
        self.bounds = bounds
        self.target = target
    }

    /// The bounds that are in both lists.
    static func common(_ left: [Double], _ right: [Double]) -> [Double] {
        var result: [Double] = []
        var position = 0
        var otherPosition = 0
        while position < left.count, otherPosition < right.count {
            if left[position] == right[otherPosition] {
                result.append(left[position])
                position += 1
                otherPosition += 1
            } else if left[position] < right[otherPosition] {
                position += 1
            } else {
                otherPosition += 1
            }
        }
        return result
    }

    /// The index of the bucket of `target` that contains the source bucket at `index`.
    ///
    /// It is the first bucket whose upper bound is at least that of the source bucket. The last bucket ends at +Inf.
    func index(of index: Int32) -> Int32 {
        let position = max(0, Int(index))
        guard position < bounds.count else { return Int32(clamping: target.count) }
        let bound = bounds[position]
        var lower = 0
        var upper = target.count
        while lower < upper {
            let middle = lower + (upper - lower) / 2
            if target[middle] < bound { lower = middle + 1 } else { upper = middle }
        }
        return Int32(clamping: lower)
    }

    func mapped(_ buckets: Histogram.Buckets) -> Histogram.Buckets {
        var result = Histogram.Buckets()
        for position in buckets.indexes.indices {
            let index = index(of: buckets.indexes[position])
            if result.indexes.last == index {
                result.counts[result.counts.count - 1] += buckets.counts[position]
            } else {
                result.append(index: index, count: buckets.counts[position])
            }
        }
        return result
    }
}
