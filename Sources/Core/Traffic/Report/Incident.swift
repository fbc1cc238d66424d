/// A time in which too many requests failed, were slow, or got client errors.
struct Incident: Sendable {
    enum Kind: String {
        case failures
        case slow
        case clientErrors = "client_errors"
    }

    /// The share of failed requests at which an incident begins; ``MeshAlerts`` uses it too.
    static let failingShare = 0.01
    static let warningShare = 0.001
    /// A p99 above this many seconds is slow, regardless of the usual p99.
    static let slowSeconds = 1.0
    /// A p99 below this many seconds is never slow, even at four times the usual p99.
    private static let quickSeconds = 0.25
    /// The share of client errors at which an incident begins.
    ///
    /// Such a high share suggests a wrong policy or a missing route.
    private static let refusedShare = 0.5
    /// The minimum number of bad requests in an incident.
    ///
    /// There is one exception: if the bad requests are scattered, `find` may report the whole range as one incident,
    /// however few they are.
    private static let fewestEvents = 5.0

    let kind: Kind
    let time: ClosedRange<Int64>
    /// The number of bad requests; `share` is their fraction of all requests during the incident.
    let count: Double
    let share: Double
    var response: (code: ResponseCode, isOnly: Bool)?
    /// For an incident of slow requests, the p99 duration during the incident and the usual p99, both in seconds.
    ///
    /// The mean replaces the p99 if there are no histogram buckets; see ``Tally/duration(in:)``. `usual` is nil if the
    /// usual duration is slow too.
    var seconds: (during: Double, usual: Double?)?

    /// Whether the p99 lies above the last finite bucket, so that `seconds.during` is only a lower bound.
    var isBeyondBuckets = false

    /// The severity by which incidents are ranked, as an equivalent number of failed requests.
    var harm: Double {
        switch kind {
        case .failures: count
        // Slowness and client errors weigh less than failures. Constant slowness may be intended, as with streaming
        // responses, and client errors may be the clients' own fault.
        case .slow: count * (seconds?.usual == nil ? 1e-6 : 0.2)
        case .clientErrors: count * 0.01
        }
    }

    static func all(of tally: Tally) -> [Incident] {
        let slots = tally.timeline.slots
        func naming(_ incidents: [Incident], _ outcome: Flow.Outcome) -> [Incident] {
            guard !incidents.isEmpty else { return [] }
            let responses = tally.responses(outcome)
            return incidents.map { incident in
                var incident = incident
                incident.response = responses.main(in: slots.indices(in: incident.time))
                return incident
            }
        }
        let refusals = find(
            .clientErrors,
            tally.clientErrors,
            of: tally.events,
            from: refusedShare,
            slots,
            tally.timeline
        )
        return slow(tally) + naming(failures(of: tally), .failure) + naming(refusals, .clientError)
    }

    /// The incidents of failed requests, without their ``response``.
    static func failures(of tally: Tally) -> [Incident] {
        let timeline = tally.timeline
        return find(
            .failures,
            tally.failures,
            of: tally.events,
            from: failingShare,
            timeline.slots,
            timeline
        )
    }

    private static func slow(_ tally: Tally) -> [Incident] {
        let cells = tally.timeline.cells
        let durations = (0..<cells.count).map { tally.duration(in: $0..<$0 + 1) }
        let known = durations.compactMap(\.self).sorted()
        guard let longest = known.last, longest > quickSeconds else { return [] }
        let usual = known[known.count / 10]
        let limit = min(slowSeconds, max(quickSeconds, 4 * usual))
        var all = tally.timeline.byCell(tally.requests)
        var slow = zip(durations, all).map { $0 ?? 0 > limit ? $1 : 0 }
        if tally.hasBuckets {
            let distributions = (0..<cells.count).map { tally.durations(in: $0..<$0 + 1) }
            (all, slow) = (distributions.map(\.count), distributions.map { $0.count(above: limit) })
        }
        return find(.slow, slow, of: all, from: 0.01, cells, tally.timeline).map { incident in
            var incident = incident
            incident.isBeyondBuckets =
                tally.durations(in: cells.indices(in: incident.time)).quantile(0.99)?.isBeyond
                == true
            incident.seconds = (
                tally.duration(in: cells.indices(in: incident.time)) ?? limit,
                usual < limit ? usual : nil
            )
            return incident
        }
    }

    /// Finds incidents by merging neighbouring bad slots.
    ///
    /// Slots are merged if they are close together, or if they are at most an hour apart with no requests between them.
    /// In both cases, the share of bad requests in the merged time must still reach `share`.
    private static func find(
        _ kind: Kind,
        _ bad: [Double],
        of all: [Double],
        from share: Double,
        _ slots: Slots,
        _ timeline: Timeline
    ) -> [Incident] {
        var runs: [(slots: Range<Int>, bad: Double, all: Double)] = []
        for slot in bad.indices where bad[slot] > 0 && bad[slot] >= share * all[slot] {
            if let last = runs.last,
                case let pause = slots.edges[slot] - slots.edges[last.slots.upperBound],
                pause <= max(5 * Slots.minute, timeline.interval)
                    || pause <= Slots.hour && all[last.slots.upperBound..<slot].sum == 0,
                case let sums = (
                    bad: last.bad + bad[last.slots.upperBound...slot].sum,
                    all: last.all + all[last.slots.upperBound...slot].sum
                ),
                sums.bad >= share * sums.all
            {
                runs[runs.count - 1] = (last.slots.lowerBound..<slot + 1, sums.bad, sums.all)
            } else {
                runs.append((slot..<slot + 1, bad[slot], all[slot]))
            }
        }
        runs.removeAll { $0.bad < fewestEvents }
        // With little traffic, bad requests can be too scattered to form runs of slots, although their overall share is
        // too high. In that case, report the whole range as one incident.
        if case let total = bad.sum, total >= share * all.sum, 2 * runs.map(\.bad).sum < total {
            runs = [(bad.indices, total, all.sum)]
        }
        return runs.map {
            Incident(
                kind: kind,
                time: slots.edges[$0.slots.lowerBound]...slots.edges[$0.slots.upperBound],
                count: $0.bad,
                share: min(1, $0.bad / $0.all)
            )
        }
    }
}
