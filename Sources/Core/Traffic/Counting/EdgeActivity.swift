/// The events that reporters have seen on one edge (a caller and a callee), for each cell (an interval of time).
///
/// Reporters are ordered by rank, such as source before destination. A later reporter normally repeats the requests of
/// an earlier one, and adds failed attempts that were retried. Any further events come from callers whose own proxy is
/// missing or not scraped, and are counted too.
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

    /// The events of the samples in a cell.
    private var exact: [Events]
    /// For each cell, the most events that another reporter with different scrape times could have in it.
    private var possible: [Events]
    /// For each cell, the earliest cell whose events it may contain because scrapes were missed.
    private var origins: [Int]

    init(_ cells: Slots) {
        exact = Array(repeating: Events(), count: cells.count)
        (possible, origins) = (exact, Array(exact.indices))
    }

    /// - Parameter reach: The longest scrape interval of the edge's reporters.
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

    /// Adds a later reporter's events, weighted by the share of each cell; adds all of them if `shares` is nil.
    mutating func add(_ other: EdgeActivity, shares: [Double]?) {
        for cell in exact.indices {
            exact[cell].add(other.exact[cell], times: shares?[cell] ?? 1)
            possible[cell].add(
                other.possible[cell],
                times: shares?[max(0, cell - 1)...].prefix(3).max() ?? 1
            )
        }
    }

    /// For each cell, the part of these events that earlier reporters do not explain.
    ///
    /// - Parameters:
    ///   - tolerance: The factor by which two reports of the same events may differ.
    ///   - mayBeBypassed: Whether the earlier reporters' requests need not pass this one, as sidecars bypass a waypoint.
    func shares(beyond earlier: EdgeActivity, tolerance: Double, mayBeBypassed: Bool) -> [Double] {
        exact.indices.map { cell in
            let (own, missed) = (exact[cell], missed(before: cell, of: earlier))
            var (known, most) = (earlier.exact[cell], earlier.possible[cell])
            known.successes += missed.successes
            most.all += missed.all
            if mayBeBypassed, 2 * possible[cell].successes < known.successes,
                own.failures > tolerance * most.failures + TrafficCounts.roundingError * most.all
            {
                return 1
            }
            if own.successes > tolerance * most.all { return 1 - known.successes / own.successes }
            return own.all > Self.mostAttempts * most.all ? 1 - known.all / own.all : 0
        }
    }

    /// Whether this reporter exceeds `earlier` over the whole range, by amounts too small to count in any single cell.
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

    /// The events that earlier reporters counted while this reporter was not scraped, and that it may repeat in `cell`.
    private func missed(before cell: Int, of earlier: EdgeActivity) -> Events {
        var missed = Events()
        for index in origins[cell]..<cell {
            let most = index == origins[cell] ? earlier.possible : earlier.exact
            missed.all += most[index].all - exact[index].successes
            missed.successes += earlier.exact[index].successes - exact[index].successes
        }
        return Events(all: max(0, missed.all), successes: max(0, missed.successes))
    }
}
