internal import JSONCoding
internal import MetricsModel

/// The requests that each pod of a workload has served, as reported by the pod's own proxy.
struct PodReport {
    let pods: [TrafficRow]
    let nodes: [TrafficRow]
    private let attempts: [CountedFlow]
    private let timeline: Timeline

    /// The maximum number of rows.
    ///
    /// The limit is needed because a workload may have thousands of pods in a month. The pods with the most failures
    /// are kept; ties are broken by the number of requests.
    static let maximumPods = 200

    init(_ counts: [FlowCounts], of party: Party, _ maker: RowMaker) throws {
        let attempts = counts.map { maker.mesh.counted($0, as: .requests) }
        func rows(_ label: String, _ value: (Flow) -> String) throws -> [TrafficRow] {
            let groups = attempts.grouped(by: value).filter { !$0.value.isEmpty }
                .sorted {
                    ($0.flows.failures, $0.flows.total(of: .requests)) > (
                        $1.flows.failures, $1.flows.total(of: .requests)
                    )
                }
            return TrafficRow.sorted(
                try groups.prefix(Self.maximumPods).map { name, flows in
                    try maker.row(
                        name,
                        note: label == "pod" ? flows[0].flow.node : "",
                        labels: party.labels(asCaller: false) + [(label, name)],
                        flows
                    )
                }
            )
        }
        (self.attempts, timeline) = (attempts, maker.timeline)
        (pods, nodes) = (try rows("pod", \.pod), try rows("node", \.node))
    }

    var podCount: Int { attempts.grouped(by: \.pod).count }

    /// A sentence that names the pod whose share of the failures is far higher than its share of the requests.
    ///
    /// If there is no such pod, the sentence names a Kubernetes node that meets the same condition. It is empty if
    /// there is neither.
    var culprit: Sentence {
        let (failures, requests) = (attempts.failures, attempts.total(of: .requests))
        for (rows, noun) in [(pods, "pod"), (nodes, "node")] {
            guard let row = rows.first, row.health == .failing,
                case let share = row.failed * row.requests / failures,
                share >= 0.8, row.requests / requests <= 0.6
            else { continue }
            let node =
                noun == "pod" ? attempts.first { $0.flow.pod == row.name }?.flow.node ?? "" : ""
            let place: Sentence = node.isEmpty ? "" : " on \(code: node)"
            return
                " The \(noun) \(code: row.name)\(part: place) has \(TrafficText.share(share)) of the failures that the pods report."
        }
        return ""
    }

    /// The number of failed attempts that no caller saw, which are assumed to have been retried.
    func retriedCount(besides incoming: [CountedFlow]) -> Double {
        let own = Tally(attempts, timeline)
        let seen = Tally(
            incoming.filter { $0.measure == .requests && !$0.flow.response.neverArrived },
            timeline
        ).failures
        // Compare only the slots in which the pods have samples, because the callers' counts may come from recordings
        // that go back further.
        let count =
            attempts.failures
            - seen.indices.filter { own.coverage.length(within: timeline.slots[$0]) > 0 }.map {
                seen[$0]
            }.sum
        // Callers and pods are scraped at different times, so their counts can differ at both ends of the range.
        // Tolerate a difference as large as the failures of one scrape interval at each end.
        let range = timeline.slots.range
        let reach = max(1, min(timeline.interval, range.length))
        let unsettled = [
            range.lowerBound...range.lowerBound + reach,
            range.upperBound - reach...range.upperBound,
        ].map { part in
            let slots = timeline.slots.indices(in: part)
            let length =
                timeline.slots.edges[slots.upperBound] - timeline.slots.edges[slots.lowerBound]
            return own.failures[slots].sum * Double(reach) / Double(length)
        }
        return count > 1.2 * unsettled.sum + 0.02 * attempts.failures ? count : 0
    }

    func retries(besides incoming: [CountedFlow]) -> Sentence {
        guard case let count = retriedCount(besides: incoming), count > 0 else { return "" }
        let rate = TrafficText.number(1000 * count / Double(timeline.observed.length))
        let response = Tally(attempts, timeline).responses(.failure).main(
            in: 0..<timeline.slots.count
        )
        return " \(rate)/s failed and were probably retried\(part: Incident.manner(response))."
    }

    /// The times at which the first pod of a new ReplicaSet or version appeared.
    var rollouts: [JSON] {
        let sets = attempts.grouped { flow in
            // A Deployment's pod is named after its ReplicaSet plus a suffix, so drop the suffix.
            [flow.version, flow.pod.split(separator: "-").dropLast().joined(separator: "-")]
                .joinedAsNote
        }
        let starts = sets.compactMap { name, flows in
            flows.compactMap(\.counts.coverage.spans.first?.lowerBound).min().map {
                (name: name, time: $0)
            }
        }
        return starts.sorted { $0.time < $1.time }.dropFirst().filter {
            $0.time > timeline.observed.lowerBound + timeline.interval
        }
        .map { ["name": $0.name, "time": JSON(time: $0.time)] }
    }
}
