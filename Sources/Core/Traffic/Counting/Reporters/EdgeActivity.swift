/// The events that reporters have seen on one edge (a caller and a callee), for each cell (an interval of time).
///
/// A reporter is a service mesh proxy that counts a request in its metrics. Reporters are ordered by rank, such as the
/// caller's proxy before the callee's; "earlier" and "later" refer to this order. A later reporter normally reports the
/// same requests as an earlier one, plus failed attempts that were retried. Any further events come from callers whose
/// own proxy is missing or not scraped, and are counted too.
struct EdgeActivity {
    private struct Events {
        var all = 0.0
        var successes = 0.0

        var failures: Double { all - successes }

        mutating func add(_ other: Events, times factor: Double = 1) {
            all += factor * other.all
            successes += factor * other.successes
        }
    }

    static let bytesPerCell = 2 * MemoryLayout<Events>.size + 16
    /// The maximum number of attempts per request that retries can explain.
    private static let mostAttempts = 11.0

    var times = ReportedTimes()
    /// The pod of each series of the reporters.
    var pods: [ReportingPod] = []
    /// For each cell, the events of the samples whose timestamps lie in that cell.
    private var exact: [Events]
    /// For each cell, an upper bound on the events that another reporter could count in that cell.
    ///
    /// The bound assumes that the other reporter saw the same events but was scraped at different times.
    private var possible: [Events]
    /// For each cell, the index of the earliest cell in which its events may really have happened.
    ///
    /// This is an earlier cell if scrapes were missed, because the next sample then includes the events of the gap.
    private var origins: [Int]

    init(_ cells: Slots) {
        exact = Array(repeating: Events(), count: cells.count)
        (possible, origins) = (exact, Array(exact.indices))
    }

    /// - Parameter reach: The longest scrape interval of the edge's reporters, in milliseconds.
    mutating func add(
        _ amount: Double,
        isFailure: Bool,
        of step: Growth.Step,
        in cells: Slots,
        reach: Int64
    ) {
        let (events, time) = (
            Events(all: amount, successes: isFailure ? 0 : amount), step.point.time
        )
        let first = max(0, cells.slot(of: step.start + 1))
        var cell = first
        while cell < cells.count, cells.edges[cell] < time + reach {
            possible[cell].add(events)
            if cells.edges[cell] < time, time <= cells.edges[cell + 1] {
                exact[cell].add(events)
                if time - step.start > reach * 3 / 2 { origins[cell] = min(origins[cell], first) }
            }
            cell += 1
        }
    }

    /// Adds the events of a reporter that ranks later, multiplied in each cell by that cell's entry in `shares`.
    ///
    /// If `shares` is nil, all events are added.
    mutating func add(_ other: EdgeActivity, shares: [Double]?) {
        times.add(other.times)
        pods += other.pods
        for cell in exact.indices {
            origins[cell] = min(origins[cell], other.origins[cell])
            exact[cell].add(other.exact[cell], times: shares?[cell] ?? 1)
            possible[cell].add(
                other.possible[cell],
                times: shares?[max(0, cell - 1)...].prefix(3).max() ?? 1
            )
        }
    }

    /// Adds a number of failures to each cell.
    mutating func addFailures(_ counts: [Double]) {
        for cell in exact.indices {
            exact[cell].all += counts[cell]
            possible[cell].all += counts[max(0, cell - 1)...min(cell + 1, counts.count - 1)].reduce(
                0,
                +
            )
        }
    }

    /// For each cell, the fraction of this reporter's events that the earlier reporters do not account for.
    ///
    /// - Parameters:
    ///   - tolerance: The factor by which two reports of the same events may differ.
    ///   - mayBeBypassed: Whether requests that the earlier reporters saw may bypass this reporter, as requests from
    ///     sidecars bypass a waypoint proxy.
    func shares(beyond earlier: EdgeActivity, tolerance: Double, mayBeBypassed: Bool) -> [Double] {
        exact.indices.map { cell in
            let (own, missed) = (exact[cell], missed(before: cell, of: earlier))
            var (known, most) = (earlier.exact[cell], earlier.possible[cell])
            known.successes += missed.successes
            most.all += missed.all
            if mayBeBypassed,
                2 * successes(since: earlier.origins[cell], through: cell) < known.successes,
                own.failures > tolerance * most.failures + TrafficCounts.roundingError * most.all
            {
                return 1
            }
            if own.successes > tolerance * most.all { return 1 - known.successes / own.successes }
            return own.all > Self.mostAttempts * most.all ? 1 - known.all / own.all : 0
        }
    }

    /// Whether this reporter has more events than `earlier` over the whole range, although the excess in each single
    /// cell is too small to be counted.
    func hasUncountedExcess(over earlier: EdgeActivity, shares: [Double]) -> Bool {
        let (cells, last) = (exact.indices.dropFirst(), exact.count - 1)
        let own = cells.map { exact[$0].successes * (1 - shares[$0]) }.sum
        let most = cells.map { cell in
            (cell == 1 || cell == last ? earlier.possible : earlier.exact)[cell].all
                + (origins[cell] == 0 ? missed(before: cell, of: earlier).all : 0)
        }
        // Allow for one extra scrape, because one reporter may be a scrape ahead when the samples end.
        let lead = cells.map { earlier.possible[$0].all - earlier.exact[$0].all }.max() ?? 0
        return own > 1.02 * most.sum + lead + 10
    }

    /// Whether counting only the fraction `share` of this reporter's events in `cell` would lose some of the reporter's
    /// failures.
    ///
    /// Failures that the `earlier` reporters have counted are not considered lost.
    ///
    /// - Parameter added: The number of failures that are counted in addition to `share`; see ``GapFailures``.
    func ignoresFailures(
        in cell: Int,
        beyond earlier: EdgeActivity,
        share: Double,
        added: Double = 0
    ) -> Bool {
        (1 - share) * exact[cell].failures - added - earlier.exact[cell].failures
            > TrafficCounts.roundingError * exact[cell].all
    }

    /// Whether counting only the fraction `share` of this reporter's events in `cell` would lose successes.
    ///
    /// An excess over the `earlier` reporters is not considered lost if different scrape times or missed scrapes could
    /// explain it.
    func ignoresSuccesses(in cell: Int, beyond earlier: EdgeActivity, share: Double) -> Bool {
        let most = earlier.possible[cell].all + missed(before: cell, of: earlier).all
        let excess = (1 - share) * exact[cell].successes - most
        return excess > TrafficCounts.roundingError * exact[cell].all
    }

    /// The events that earlier reporters counted while this reporter was not scraped.
    ///
    /// This reporter may report the same events late, in `cell`.
    private func missed(before cell: Int, of earlier: EdgeActivity) -> Events {
        var missed = Events()
        for index in origins[cell]..<cell {
            let most = index == origins[cell] ? earlier.possible : earlier.exact
            missed.all += most[index].all - exact[index].successes
            missed.successes += earlier.exact[index].successes - exact[index].successes
        }
        return Events(all: max(0, missed.all), successes: max(0, missed.successes))
    }

    /// An upper bound on the successes that this reporter saw in the cells `first` through `last`.
    private func successes(since first: Int, through last: Int) -> Double {
        exact[first..<last].reduce(possible[last].successes) { $0 + $1.successes }
    }
}
