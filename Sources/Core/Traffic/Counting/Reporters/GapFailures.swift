internal import MetricsModel

/// The failures that a less preferred reporter saw in the gaps in which no preferred reporter was scraped.
///
/// The comparison in ``EdgeActivity`` assumes that extra failures are attempts that were retried, and ignores them.
/// Failures in the gaps are counted anyway, because no preferred reporter shows that they were retried.
struct GapFailures {
    /// The bytes of memory charged for each of the ``parts``.
    static let bytesPerPart = 96

    /// The cells of the comparison, divided further at the ends of the gaps and their cores.
    let parts: Slots
    private let cells: Slots
    private let gaps: [ClosedRange<Int64>]
    /// The core of each gap: the part that is more than one scrape interval away from both ends of the gap.
    ///
    /// The failures in a gap are counted only if its core has failures. The reason is that a pod, such as that of a
    /// healthy job, also makes requests shortly before its first scrape and shortly after its last one. Failed attempts
    /// that this pod retried can therefore lie near the ends of a gap, but not in the core.
    private let cores: [ClosedRange<Int64>]
    /// The start and end times of all gaps and cores.
    private let gapEnds: Slots
    /// For each gap, the failures that the preferred reporters report themselves when they are scraped again.
    private let reported: [Double]
    /// For each part, the failures that the less preferred reporter saw.
    private var seen: [Double]
    /// The start and end times of gaps and cores at which the failure count is unknown.
    ///
    /// Around each of these times, a block summary has omitted samples that contain failures; see
    /// ``TrafficCounts/missedCutoffs``.
    private(set) var missedCutoffs: Set<Int64> = []

    /// Finds the gaps in the samples of the `earlier` reporters in which failures of the `later` reporter would go
    /// uncounted.
    ///
    /// The result is nil if there is no such gap.
    ///
    /// - Parameters:
    ///   - shares: For each cell, the fraction of the events of `later` that is counted.
    ///   - reach: The longest scrape interval of the edge's reporters, in milliseconds.
    init?(
        of later: EdgeActivity,
        beyond earlier: EdgeActivity,
        shares: [Double],
        _ times: CountingTimes,
        reach: Int64
    ) {
        let (cells, all) = (times.cells, times.samples.start...times.samples.end)
        let gaps = earlier.times.coverage.gaps(within: all).filter { gap in
            gap.length > 2 * reach
                && later.times.coverage.length(within: gap)
                    > CountingTimes.usualDelay(interval: reach)
                && cells.indices(in: gap).clamped(to: 1..<cells.count).contains {
                    later.ignoresFailures(in: $0, beyond: earlier, share: shares[$0])
                }
        }
        guard !gaps.isEmpty else { return nil }
        (self.cells, self.gaps) = (cells, gaps)
        cores = gaps.map { $0.lowerBound + reach...$0.upperBound - reach }
        gapEnds = Slots(edges: (gaps + cores).flatMap { [$0.lowerBound, $0.upperBound] }.sorted())
        parts = Slots(edges: Set(cells.edges + gapEnds.edges).sorted())
        reported = earlier.times.failures(after: gaps, reach: reach)
        seen = Array(repeating: 0, count: parts.count)
    }

    /// Adds failures of the less preferred reporter.
    mutating func add(_ amount: Double, of step: Growth.Step) {
        let time = step.point.time
        if case let part = parts.slot(of: time), seen.indices.contains(part) {
            seen[part] += amount
        }
        guard step.point.followsOmitted, step.start < time else { return }
        missedCutoffs.formUnion(
            gapEnds.edges[gapEnds.slot(of: step.start + 1) + 1..<gapEnds.slot(of: time) + 1]
        )
    }

    /// Corrects the fraction of failures that is counted in each cell, so that the failures in the gaps are counted.
    ///
    /// - Returns: The corrected fraction for each of the ``parts``, and for each cell the number of failures that the
    ///   correction adds.
    func correct(_ cellShares: [Double]) -> (shares: [Double], addedFailures: [Double]) {
        // A gap may reach beyond the last cell, so `added` and `totals` have an extra entry for the time after that
        // cell.
        let cellOf = parts.edges.dropFirst().map(cells.slot(of:))
        var shares = cellOf.map { $0 < cells.count ? cellShares[$0] : 0 }
        var (outside, added) = (seen, Array(repeating: 0.0, count: cells.count + 1))
        for index in gaps.indices
        where parts.indices(in: cores[index]).contains(where: { seen[$0] > 0 }) {
            let (inGap, reported) = (parts.indices(in: gaps[index]), reported[index])
            let total = inGap.map { seen[$0] }.sum
            for part in inGap {
                let share = max(shares[part], total > reported ? 1 - reported / total : 0)
                added[cellOf[part]] += (share - shares[part]) * seen[part]
                (shares[part], outside[part]) = (share, 0)
            }
        }
        // A cell's share already accounts for the extra failures of a gap, but spreads them over the whole cell. Lower
        // the share in the rest of the cell, so that these failures are not counted twice.
        var totals = added.map { _ in 0.0 }
        for (cell, failures) in zip(cellOf, outside) { totals[cell] += failures }
        for (part, cell) in cellOf.enumerated() where outside[part] > 0 {
            shares[part] = max(0, shares[part] - added[cell] / totals[cell])
        }
        let net = cellShares.indices.map { max(0, added[$0] - cellShares[$0] * totals[$0]) }
        return (shares, net)
    }
}
