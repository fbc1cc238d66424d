internal import BlockFormat
internal import ClusterInterface
internal import MetricsModel
internal import PromQL
internal import Synchronization

/// Counts series across blocks and ingesters; a series counts unless its newest sample is a staleness marker.
///
/// Series are divided into buckets by the first bits of their fingerprints, so that the table which finds duplicate
/// series fits into the processor's cache.
struct MergedSeriesCounts: Sendable {
    /// A batch of series from one block or ingester.
    struct Part: Sendable {
        /// The rows of the series, sorted by bucket; the first bits of a fingerprint select its bucket.
        fileprivate let rows: [CountedRow]
        /// The index of the first row of each bucket, followed by the total number of rows.
        fileprivate let starts: [Int]
        fileprivate let groups: [Labels]

        init(_ unsorted: [CountedRow], groups: [Labels]) {
            var starts = [Int](repeating: 0, count: bucketCount + 1)
            for row in unsorted { starts[bucket(of: row) + 1] += 1 }
            for bucket in 0..<bucketCount { starts[bucket + 1] += starts[bucket] }
            var (rows, next) = (unsorted, starts)
            for row in unsorted {
                rows[next[bucket(of: row)]] = row
                next[bucket(of: row)] += 1
            }
            (self.rows, self.starts, self.groups) = (rows, starts, groups)
        }

        /// - Parameter range: The time range in which samples count; it must be shorter than 2³¹ milliseconds.
        init(_ newest: NewestSamples, in range: TimeRange) {
            let rows = newest.groups.indices.filter { range.contains(newest.times[$0]) }.map {
                index in
                let group = newest.groups[index]
                return CountedRow(
                    newest.fingerprints[index],
                    group: group == NewestSamples.stale ? CountedRow.stale : group,
                    age: Int32(range.end - 1 - newest.times[index])
                )
            }
            self.init(rows, groups: newest.labels)
        }

        /// The approximate number of bytes in memory.
        var size: Int {
            groups.reduce(MemoryLayout<CountedRow>.stride * rows.count + 8 * starts.count) {
                $0 + $1.key.count + 64
            }
        }
    }

    /// The state of one series, merged over all parts.
    ///
    /// An age is the number of milliseconds between a sample and the end of the counted time range.
    private struct Series {
        let fingerprint: Fingerprint
        var group = CountedRow.stale
        var markerAge = Int32.max
        /// The lower and upper bound on the age of the newest sample that is not a staleness marker.
        var lowestAge = Int32.max
        var highestAge = Int32.max

        /// Whether the series counts, which it does unless its newest sample is a staleness marker; nil if the age
        /// bounds leave this undecided.
        var isPresent: Bool? { highestAge < markerAge ? true : lowestAge > markerAge ? false : nil }
    }

    private static let bucketCount = 256

    /// The parts, each with an array that maps the part's own group numbers to indices in `labels`.
    private var parts: [(part: Part, numbers: [UInt32])] = []
    private var labels: [Labels] = []
    private var numbers: [Labels: UInt32] = [:]

    mutating func add(_ part: Part) {
        let own = part.groups.map { group in
            if let number = numbers[group] { return number }
            numbers[group] = UInt32(labels.count)
            labels.append(group)
            return UInt32(labels.count - 1)
        }
        parts.append((part, own))
    }

    /// The number of series in each group; nil if the staleness of any series cannot be determined.
    ///
    /// As in an aggregation, the groups are sorted by the smallest fingerprint among their series.
    func groups(on workers: any EvaluationWorkers) -> [GroupCount]? {
        let last = Fingerprint(high: .max, low: .max)
        let totals = Mutex<[(first: Fingerprint, count: Int)]>(
            Array(repeating: (last, 0), count: labels.count)
        )
        let isCertain = Atomic(true)
        workers.forEach(Self.bucketCount) { bucket in
            let all = series(in: bucket)
            totals.withLock { totals in
                for series in all {
                    guard let isPresent = series.isPresent else {
                        return isCertain.store(false, ordering: .relaxed)
                    }
                    guard isPresent else { continue }
                    let group = Int(series.group)
                    totals[group] = (
                        min(totals[group].first, series.fingerprint), totals[group].count + 1
                    )
                }
            }
        }
        guard isCertain.load(ordering: .relaxed) else { return nil }
        return zip(totals.withLock { $0 }, labels).filter { $0.0.count > 0 }
            .sorted { $0.0.first < $1.0.first }.map { GroupCount(labels: $1, count: $0.count) }
    }

    private func series(in bucket: Int) -> [Series] {
        let count = parts.reduce(0) { $0 + $1.part.starts[bucket + 1] - $1.part.starts[bucket] }
        // A hash table with open addressing that is at most half full; -1 marks a free slot.
        let mask = Int(UInt.max >> (2 * count + 1).leadingZeroBitCount)
        var slots = [Int32](repeating: -1, count: mask + 1)
        var all: [Series] = []
        all.reserveCapacity(count)
        for (part, numbers) in parts {
            for row in part.rows[part.starts[bucket]..<part.starts[bucket + 1]] {
                var slot = Int(truncatingIfNeeded: row.fingerprint.low) & mask
                while slots[slot] >= 0, all[Int(slots[slot])].fingerprint != row.fingerprint {
                    slot = (slot + 1) & mask
                }
                if slots[slot] < 0 {
                    slots[slot] = Int32(all.count)
                    all.append(Series(fingerprint: row.fingerprint))
                }
                let (index, ages) = (Int(slots[slot]), row.ages)
                if row.group == CountedRow.stale {
                    all[index].markerAge = min(all[index].markerAge, ages.lowerBound)
                } else {
                    all[index].group = numbers[Int(row.group)]
                    all[index].lowestAge = min(all[index].lowestAge, ages.lowerBound)
                    all[index].highestAge = min(all[index].highestAge, ages.upperBound)
                }
            }
        }
        return all
    }

    private static func bucket(of row: CountedRow) -> Int { Int(row.fingerprint.high >> 56) }
}
