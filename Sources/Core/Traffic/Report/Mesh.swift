internal import MetricsModel

/// The counts of one flow and measure, with its caller and callee.
final class CountedFlow: Sendable {
    let flow: Flow
    let measure: Measure
    let counts: FlowCounts
    /// The caller; nil if the metrics do not identify callers.
    let from: Party?
    let to: Party
    /// The number of events in the whole range; 0 for a measure with buckets.
    let total: Double

    fileprivate init(
        _ flow: Flow,
        _ measure: Measure,
        _ counts: FlowCounts,
        from: Party?,
        to: Party
    ) {
        (self.flow, self.measure, self.counts, self.from, self.to) = (
            flow, measure, counts, from, to
        )
        total = measure.hasBuckets ? 0 : counts.values.sum
    }

    /// Whether the measure counts requests, connections or bytes, as opposed to durations.
    var isVolume: Bool { Mesh.volumes.contains(measure) }

    var isFailure: Bool {
        measure == .failedConnections || measure == .requests && flow.outcome == .failure
    }
}

extension [CountedFlow] {
    func total(of measure: Measure) -> Double {
        reduce(0) { $0 + ($1.measure == measure ? $1.total : 0) }
    }

    var failures: Double { reduce(0) { $0 + ($1.isFailure ? $1.total : 0) } }

    /// Groups the flows by `value`, and sorts the groups by it.
    func grouped(by value: (Flow) -> String) -> [(value: String, flows: [CountedFlow])] {
        Dictionary(grouping: self) { ByteString(value($0.flow)) }.sorted { $0.key < $1.key }.map {
            ($0.key.string, $0.value)
        }
    }
}

/// The call graph of workloads and hosts.
struct Mesh: Sendable {
    struct Node: Sendable {
        let party: Party
        var app = ""
        var incoming: [CountedFlow] = []
        var outgoing: [CountedFlow] = []

        /// Whether the node's health is judged by its outgoing requests, because it has almost no incoming ones, as is
        /// typical of a gateway.
        var isSender: Bool {
            let received = incoming.filter(\.isVolume)
            guard !outgoing.isEmpty, received.allSatisfy({ $0.from?.kind == .unknown }) else {
                return false
            }
            // A gateway may report a few incoming requests, such as health probes.
            return received.isEmpty
                || received.total(of: .requests) < 0.01 * outgoing.total(of: .requests)
        }
    }

    static let volumes: [Measure] = [.requests, .connections, .failedConnections, .tcpBytes]

    let kind: MetricKind
    private(set) var nodes: [Party: Node] = [:]
    /// The known clusters of each party; the key is the party with an empty cluster.
    private var clusters: [Party: Set<ByteString>] = [:]
    /// The flows whose callee is a workload, keyed by the host that the caller addressed.
    private var served: [ByteString: [CountedFlow]] = [:]

    /// - Parameter counts: The counts of the measures in ``volumes``.
    init(_ kind: MetricKind, _ counts: [(Measure, TrafficCounts)], check: () throws -> Void) throws
    {
        self.kind = kind
        for flow in counts.lazy.flatMap(\.1.flows).map({ Flow($0.labels) }) {
            try check()
            for party in [Party(callerOf: flow, kind), Party(calleeOf: flow)]
            where !party.cluster.isEmpty {
                clusters[party.inCluster(""), default: []].insert(ByteString(party.cluster))
            }
        }
        for (measure, counts) in counts { try add(counts.flows, of: measure, check: check) }
    }

    /// Returns the node of a party, or an empty node if there is none.
    ///
    /// The party's cluster is ignored unless parties with this name exist in several clusters.
    subscript(party: Party) -> Node { nodes[party] ?? nodes[resolved(party)] ?? Node(party: party) }

    mutating func add(_ flows: [FlowCounts], of measure: Measure, check: () throws -> Void) throws {
        for counts in flows {
            try check()
            let one = counted(counts, as: measure)
            // An idle workload gets a node, because it still exists. A host without traffic gets none, because its
            // counters are only left over from earlier requests.
            if one.isVolume, one.total > 0 || one.to.kind == .workload {
                for case (let party?, let app) in [
                    (one.to, one.flow.callee.app), (one.from, one.flow.caller.app),
                ]
                where nodes[party]?.app.isEmpty != false {
                    nodes[party, default: Node(party: party)].app = app
                }
                if one.to.kind == .workload {
                    served[ByteString(one.flow.host), default: []].append(one)
                }
            }
            guard nodes[one.to]?.incoming.append(one) != nil, let from = one.from else { continue }
            nodes[from]?.outgoing.append(one)
        }
    }

    func counted(_ counts: FlowCounts, as measure: Measure) -> CountedFlow {
        let flow = Flow(counts.labels)
        let from = kind.hasCallers ? resolved(Party(callerOf: flow, kind)) : nil
        return CountedFlow(flow, measure, counts, from: from, to: resolved(Party(calleeOf: flow)))
    }

    /// Returns the other flows to the same destination as `party`, if `party` is a host or a workload in an unknown
    /// cluster.
    ///
    /// A request that reaches a workload is normally reported with that workload and its cluster. A host, or a workload
    /// in an unknown cluster, may therefore be left with only the requests that failed to arrive. The returned flows
    /// hold the requests that did arrive, and keep the party from showing as 100 % failed.
    func peers(of party: Party) -> [CountedFlow] {
        if party.kind == .service { return served[ByteString(party.name)] ?? [] }
        guard party.cluster == Party.unknownCluster else { return [] }
        return (clusters[party.inCluster("")] ?? []).sorted().flatMap {
            nodes[party.inCluster($0.string)]?.incoming ?? []
        }
    }

    /// Returns the graph nodes for the host names that callers use to reach the workload `node`.
    ///
    /// Each returned node holds the requests that were sent to its host name but reached no workload, for example
    /// because the workload had no healthy pod.
    func hosts(of node: Node) -> [Node] {
        guard node.party.kind == .workload else { return [] }
        let own = Set(node.incoming.map { ByteString($0.flow.host) })
        // A workload without pods has no incoming flows, so its hosts are found by the conventional service name.
        let usual = "\(node.party.name).\(node.party.namespace)."
        return nodes.values.filter {
            $0.party.kind == .service
                && (own.isEmpty
                    ? $0.party.name.hasPrefix(usual) : own.contains(ByteString($0.party.name)))
        }.sorted { $0.party < $1.party }
    }

    /// Returns `node` and all other workloads of the same app in its namespace.
    func siblings(of node: Node) -> [Node] {
        guard !node.app.isEmpty else { return [node] }
        return nodes.values.filter {
            $0.app == node.app && $0.party.namespace == node.party.namespace
        }.sorted { $0.party < $1.party }
    }

    /// Whether a node is a waypoint proxy without failures.
    ///
    /// Both of these conditions must hold:
    /// - The node has neither requests nor failed connections.
    /// - A waypoint has reported a flow from one of the node's callers to one of the node's callees.
    func isWaypoint(_ node: Node) -> Bool {
        let all = node.incoming + node.outgoing
        guard all.total(of: .requests) + all.failures == 0 else { return false }
        let callers = Set(node.incoming.map(\.from))
        return Set(node.outgoing.map(\.to)).contains {
            self[$0].incoming.contains {
                $0.flow.reporter == "waypoint" && callers.contains($0.from)
            }
        }
    }

    /// Drops the party's cluster unless a party with the same name exists in another cluster.
    private func resolved(_ party: Party) -> Party {
        let anywhere = party.inCluster("")
        guard clusters[anywhere]?.count ?? 0 > 1 else { return anywhere }
        return party.cluster.isEmpty ? party.inCluster(Party.unknownCluster) : party
    }
}
