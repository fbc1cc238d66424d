/// The sums of a set of flows over time.
///
/// `events` is the total against which failures are measured: the requests plus the failed connections. If there are no
/// requests, `events` counts all connections instead.
struct Tally {
    let flows: [CountedFlow]
    let timeline: Timeline
    private(set) var coverage = Coverage()
    /// The number of requests in each slot; `events`, `failures` and `clientErrors` also have one value per slot.
    private(set) var requests: [Double]
    private(set) var events: [Double]
    private(set) var failures: [Double]
    private(set) var clientErrors: [Double]
    /// For each duration bucket, the number of requests in each of the ``Timeline/cells``.
    ///
    /// `seconds` has the total duration of the requests in each cell.
    private var buckets: [(key: Bucket, value: [Double])] = []
    private var seconds: [Double]

    /// - Parameter peers: The flows from ``Mesh/peers(of:)``, which are added only to `events`.
    init(_ flows: [CountedFlow], beside peers: [CountedFlow] = [], _ timeline: Timeline) {
        (self.flows, self.timeline) = (flows, timeline)
        let none = [Double](repeating: 0, count: timeline.slots.count)
        (requests, events, failures, clientErrors) = (none, none, none, none)
        let noCells = [Double](repeating: 0, count: timeline.cells.count)
        seconds = noCells
        var (rows, opened) = ([Bucket: [Double]](), none)
        for one in flows {
            let values = one.counts.values
            if one.isVolume { coverage.add(one.counts.coverage) }
            if one.isFailure { failures.add(values) }
            switch one.measure {
            case .requests:
                requests.add(values)
                if one.flow.outcome == .clientError { clientErrors.add(values) }
            case .failedConnections: events.add(values)
            case .connections: opened.add(values)
            case .durations:
                for (bucket, row) in one.counts.rows { rows[bucket, default: noCells].add(row) }
            case .durationSum: seconds.add(values)
            default: break
            }
        }
        let hasRequests = requests.sum > 0
        events =
            hasRequests ? zip(events, requests).map(+) : zip(events, opened).map { max($0, $1) }
        for peer in peers where peer.measure == (hasRequests ? .requests : .connections) {
            events.add(peer.counts.values)
        }
        buckets = rows.sorted { $0.key < $1.key }
    }

    var hasBuckets: Bool { !buckets.isEmpty }

    /// "connections" if most failures are failed connections; otherwise "requests".
    var noun: String {
        2 * flows.total(of: .failedConnections) > flows.failures ? "connections" : "requests"
    }

    func durations(in cells: Range<Int>) -> Durations {
        Durations(buckets.map { ($0.key, $0.value[cells].sum) })
    }

    /// The p99 of the request durations in seconds, or their mean if there are no histogram buckets.
    func duration(in cells: Range<Int>) -> Double? {
        guard !hasBuckets else { return durations(in: cells).quantile(0.99)?.seconds }
        let edges = timeline.cells.edges
        let count = requests[
            timeline.slots.indices(in: edges[cells.lowerBound]...edges[cells.upperBound])
        ].sum
        return count > 0 && seconds[cells].sum > 0 ? seconds[cells].sum / count : nil
    }

    /// The flows of the events with `outcome`, grouped by their response.
    func responses(_ outcome: Flow.Outcome) -> Responses {
        let counted = flows.filter {
            $0.total > 0 && ($0.isFailure || $0.measure == .requests) && $0.flow.outcome == outcome
        }
        return Responses(flows: counted.grouped(by: \.response.text))
    }

    struct Responses {
        fileprivate let flows: [(value: String, flows: [CountedFlow])]
    }
}

extension Tally.Responses {
    /// The most frequent response, and whether it makes up at least 99 % of the events.
    func main(in slots: Range<Int>) -> (code: ResponseCode, isOnly: Bool)? {
        let groups = flows.map {
            ($0.value, $0.flows.reduce(0) { $0 + $1.counts.values[slots].sum })
        }
        guard let (code, count) = groups.max(by: { $0.1 < $1.1 }), count > 0, !code.isEmpty else {
            return nil
        }
        return (ResponseCode(code), count >= 0.99 * groups.map(\.1).sum)
    }
}
