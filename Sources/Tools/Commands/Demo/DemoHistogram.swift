internal import Glibc

/// A classic histogram over time, of requests that fall into kinds with a log-normal distribution each.
struct DemoHistogram {
    /// Requests with one distribution.
    struct Kind {
        var median: Double
        /// How many there were until each time.
        var totals: [Double]
    }

    /// Envoy's bounds, in milliseconds.
    static let durationBounds: [Double] = [
        0.5, 1, 5, 10, 25, 50, 100, 250, 500, 1000, 2500, 5000, 10_000, 30_000, 60_000, 300_000,
        600_000, 1_800_000, 3_600_000,
    ]
    /// Some of them, for bytes.
    static let sizeBounds: [Double] = [100, 250, 1000, 5000, 10_000, 30_000, 300_000]
    /// The standard deviation of the logarithm.
    private static let spread = 0.5

    let bounds: [Double]
    /// For each bound and then for infinity, the whole number of requests up to it at each time.
    private(set) var buckets: [[Double]] = []
    private(set) var sums: [Double]

    /// - Parameter count: The number of times.
    init(bounds: [Double], of kinds: [Kind], count: Int) {
        self.bounds = bounds
        var below = [Double](repeating: 0, count: count)
        sums = below
        for kind in kinds {
            Self.add(
                kind.totals,
                times: Self.mean(of: kind),
                to: &sums
            )
        }
        for (lower, upper) in zip([0] + bounds, bounds + [.infinity]) {
            var inside = [Double](repeating: 0, count: count)
            var isUsed = false
            for kind in kinds {
                let share = Self.share(below: upper, kind) - Self.share(below: lower, kind)
                guard share > 1e-9 else { continue }
                Self.add(kind.totals, times: share, to: &inside)
                isUsed = true
            }
            // Each bucket is rounded by itself, so that none ever loses a request to its neighbour.
            if isUsed { below = zip(below, inside).map { $0 + $1.rounded(.down) } }
            buckets.append(below)
        }
        sums = sums.map { $0.rounded(.down) }
    }

    /// Requests that are counted already, and have one distribution.
    init(bounds: [Double], counts: [Double], median: Double) {
        self.bounds = bounds
        let kind = Kind(median: median, totals: counts)
        sums = counts.map { ($0 * Self.mean(of: kind)).rounded(.down) }
        // Each bucket takes its share of what the lower ones have left, so all of them only grow.
        var above = counts
        for (lower, upper) in zip([0] + bounds, bounds) {
            let left = 1 - Self.share(below: lower, kind)
            let kept = left > 0 ? (1 - Self.share(below: upper, kind)) / left : 0
            above = above.map { ($0 * kept).rounded(.down) }
            buckets.append(zip(counts, above).map(-))
        }
        buckets.append(counts)
    }

    /// The number of all requests at each time.
    var counts: [Double] { buckets[bounds.count] }

    /// The highest bucket with a bound that got a request between a time and the one before.
    func highestGrown(at index: Int) -> Int? {
        func growth(_ bucket: Int) -> Double {
            bucket < 0 ? 0 : buckets[bucket][index] - buckets[bucket][index - 1]
        }
        return bounds.indices.last { growth($0) > growth($0 - 1) }
    }

    private static func mean(of kind: Kind) -> Double { kind.median * exp(spread * spread / 2) }

    private static func share(below bound: Double, _ kind: Kind) -> Double {
        erfc(-log(bound / kind.median) / (spread * 2.squareRoot())) / 2
    }

    private static func add(_ values: [Double], times factor: Double, to sums: inout [Double]) {
        for index in sums.indices { sums[index] += values[index] * factor }
    }
}
