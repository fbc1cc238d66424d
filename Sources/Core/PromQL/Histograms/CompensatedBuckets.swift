internal import MetricsModel

/// Sums of the buckets of one sign, with compensation of rounding errors.
struct CompensatedBuckets: Sendable {
    /// The indexes of the buckets, strictly ascending.
    private var indexes: [Int32]
    /// One sum for each of ``indexes``.
    private var sums: [KahanSum]

    var count: Int { indexes.count }

    init(_ buckets: Histogram.Buckets) {
        indexes = buckets.indexes
        sums = buckets.counts.map { KahanSum($0) }
    }

    /// Adds counts in place.
    ///
    /// Allocates only if there are new buckets.
    mutating func add(_ buckets: Histogram.Buckets) {
        var position = 0
        for source in buckets.indexes.indices {
            let index = buckets.indexes[source]
            if position < indexes.count, indexes[position] < index {
                // Search instead of scanning, so that adding a few buckets to many takes little time.
                position = indexes.partitioningIndex { $0 >= index }
            }
            guard position < indexes.count, indexes[position] == index else {
                merge(buckets, from: source, at: position)
                return
            }
            sums[position].add(buckets.counts[source])
            position += 1
        }
    }

    private mutating func merge(_ buckets: Histogram.Buckets, from first: Int, at start: Int) {
        let capacity = indexes.count + buckets.indexes.count - first
        var mergedIndexes = Array(indexes[..<start])
        var mergedSums = Array(sums[..<start])
        mergedIndexes.reserveCapacity(capacity)
        mergedSums.reserveCapacity(capacity)
        var position = start
        for source in first..<buckets.indexes.count {
            let index = buckets.indexes[source]
            while position < indexes.count, indexes[position] < index {
                mergedIndexes.append(indexes[position])
                mergedSums.append(sums[position])
                position += 1
            }
            var sum = KahanSum()
            if position < indexes.count, indexes[position] == index {
                sum = sums[position]
                position += 1
            }
            sum.add(buckets.counts[source])
            mergedIndexes.append(index)
            mergedSums.append(sum)
        }
        mergedIndexes.append(contentsOf: indexes[position...])
        mergedSums.append(contentsOf: sums[position...])
        indexes = mergedIndexes
        sums = mergedSums
    }

    /// Changes the index of every bucket.
    ///
    /// Buckets that get the same index are merged by adding their sums.
    ///
    /// - Parameter newIndex: Returns the new index for an old index. It must keep the order of indexes.
    mutating func move(_ newIndex: (Int32) -> Int32) {
        var target = -1
        for position in indexes.indices {
            let index = newIndex(indexes[position])
            if target >= 0, indexes[target] == index {
                sums[target].add(sums[position])
            } else {
                target += 1
                indexes[target] = index
                sums[target] = sums[position]
            }
        }
        indexes.removeLast(indexes.count - target - 1)
        sums.removeLast(sums.count - target - 1)
    }

    /// Removes the first `count` buckets and adds their sums to `total`.
    mutating func drain(_ count: Int, into total: inout KahanSum) {
        for sum in sums[..<count] { total.add(sum) }
        indexes.removeFirst(count)
        sums.removeFirst(count)
    }

    mutating func scale(_ change: (inout KahanSum) -> Void) {
        for position in sums.indices { change(&sums[position]) }
    }

    /// The sums without their Kahan compensation terms.
    var leading: Histogram.Buckets {
        Histogram.Buckets(indexes: indexes, counts: sums.map(\.sum))
    }

    var total: Histogram.Buckets {
        Histogram.Buckets(indexes: indexes, counts: sums.map(\.total))
    }

    var hasOverflow: Bool { sums.contains { $0.sum.isInfinite } }
}

extension KahanSum {
    mutating func add(_ other: KahanSum) {
        add(other.sum)
        add(other.compensation)
    }

    mutating func multiply(by factor: Double) {
        sum *= factor
        compensation *= factor
    }

    mutating func divide(by divisor: Double) {
        sum /= divisor
        compensation /= divisor
    }
}

extension CompensatedBuckets: PartCodable {
    func write(to writer: inout PartWriter) {
        writer.numbers(indexes)
        writer.numbers(sums)
    }

    init(from reader: inout PartReader) throws(PartError) {
        indexes = try reader.numbers()
        sums = try reader.numbers(count: indexes.count)
    }
}
