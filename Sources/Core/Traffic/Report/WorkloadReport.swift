internal import JSONCoding

/// The part of a report that is about one workload or host.
struct WorkloadReport {
    private let node: Mesh.Node
    private let maker: RowMaker
    private let own: TrafficRow
    private let hosts: [TrafficRow]
    private let callers: [TrafficRow]
    private let callees: [TrafficRow]
    private let pods: PodReport

    /// The minimum share of the failures that a caller must have to be named in the summary.
    private static let mainShare = 0.67

    init(_ node: Mesh.Node, attempts: [FlowCounts], _ maker: RowMaker) throws {
        (self.node, self.maker) = (node, maker)
        own = try maker.row(of: node)
        hosts = try maker.mesh.hosts(of: node).map(maker.row)
        callers = try Self.neighbours(node.incoming, by: \.from, maker)
        callees = try Self.neighbours(node.outgoing, by: \.to, maker)
        pods = try PodReport(attempts, of: node.party, maker)
    }

    func json() throws -> JSON {
        let tables = [
            ("pods", pods.pods), ("nodes", pods.nodes.count > 1 ? pods.nodes : []),
            ("callers", callers), ("callees", callees),
            ("operations", maker.mesh.kind.isOfIstio ? [] : try rows(by: "operation", \.operation)),
            ("hosts", node.party.kind == .passthrough ? try rows(by: "host", \.host) : []),
            ("versions", try versions()),
        ]
        let head: JSON = [
            "headline": summary, "rows": ([own] + hosts).map(\.json), "responses": responses,
            "retried": JSON(pods.retriedCount(besides: node.incoming)), "rollouts": pods.rollouts,
            "pod_count": pods.podCount,
        ]
        return head.appending(JSON(members: tables.map { ($0, $1.map(\.json)) })).appending(
            maker.incidents(of: [own] + hosts)
        )
    }

    private var timeline: Timeline { maker.timeline }

    private var summary: Sentence {
        var text = verdict
        if own.health == .failing, callers.count > 1, let caller = callers[0].party,
            node.incoming.filter({ $0.from == caller }).failures >= Self.mainShare
                * node.incoming.failures
        {
            text += " Most failures were of calls from \(caller)."
        }
        text += "\(part: pods.retries(besides: node.incoming))\(part: pods.culprit)"
        if own.health != .healthy, let row = callees.first(where: { $0.party != node.party }),
            let callee = row.party, let incident = row.worstIncident
        {
            text +=
                " \(part: incident.statement(about: "its calls to \(callee)", of: row))\(part: Incident.manner(incident.response))."
        }
        for row in hosts where row.failed > 0 {
            guard let host = row.party else { continue }
            let share = TrafficText.share(row.failed)
            text +=
                " \(share) of the \(row.noun) to \(host) failed before they reached a workload\(part: Incident.manner(row.mainFailure))."
        }
        if node.party.kind == .service {
            for owner in Set(maker.mesh.peers(of: node.party).map(\.to)).sorted().prefix(3) {
                text += " The host belongs to \(owner)."
            }
        }
        if own.hasEnded || own.hasPause { text += " It has no samples for a part of the range." }
        return text
    }

    /// A sentence about the worst incident of each kind or, if there are no incidents, about the whole range.
    private var verdict: Sentence {
        func subject(_ noun: String) -> Sentence {
            own.isSender ? "the \(noun) that it sends" : "its \(noun)"
        }
        let worst = [Incident.Kind.failures, .slow, .clientErrors].compactMap { kind in
            own.incidents.filter { $0.kind == kind }.max { $0.harm < $1.harm }
        }
        guard worst.isEmpty else {
            return worst.enumerated().reduce(into: "") { (text: inout Sentence, entry) in
                let incident = entry.element
                let statement = incident.statement(
                    about: subject(incident.kind == .failures ? own.noun : "requests"),
                    of: own
                )
                text +=
                    "\(entry.offset > 0 ? " " : "")\(part: statement)\(part: incident.period(timeline))\(part: Incident.manner(incident.response))."
            }
        }
        guard !own.failed.isFinite else {
            let noun = own.requests > 0 ? "requests" : "connections"
            return
                "\(TrafficText.share(own.failed)) of \(part: subject(noun)) failed in this range."
        }
        if ownFlows.total(of: .tcpBytes) > 0 {
            return "It has only bytes of TCP, which have no success rate."
        }
        let namesakes = maker.mesh.nodes.keys.filter {
            $0 != node.party && $0.name == node.party.name
        }.sorted().prefix(5)
        guard ownFlows.isEmpty else { return "It had no requests in this range." }
        return namesakes.reduce(into: "It has no samples in this range.") {
            (text: inout Sentence, party) in
            text += " There is \(party) in \(party.place)."
        }
    }

    private var ownFlows: [CountedFlow] { own.isSender ? node.outgoing : node.incoming }

    private var responses: [JSON] {
        ownFlows.filter { $0.total > 0 && ($0.measure == .requests || $0.isFailure) }.grouped(
            by: \.response.text
        )
        .filter { !$0.value.isEmpty }.map {
            (code: $0.value, failures: $0.flows.failures, count: $0.flows.map(\.total).sum)
        }
        .sorted { ($0.failures, $0.count) > ($1.failures, $1.count) }
        .map {
            [
                "code": $0.code, "words": ResponseCode($0.code).words, "count": JSON($0.count),
                "is_failure": $0.failures > 0,
            ]
        }
    }

    private static func neighbours(
        _ flows: [CountedFlow],
        by end: (CountedFlow) -> Party?,
        _ maker: RowMaker
    ) throws -> [TrafficRow] {
        let groups = Dictionary(grouping: flows, by: end).compactMap { party, flows in
            party.map { ($0, flows) }
        }
        return TrafficRow.sorted(
            try groups.filter { $0.1.contains(where: \.isVolume) }.sorted { $0.0 < $1.0 }.map {
                other,
                flows in
                let labels =
                    (flows[0].from?.labels(asCaller: true) ?? [])
                    + flows[0].to.labels(asCaller: false)
                var row = try maker.row(other.name, note: other.place, labels: labels, flows)
                row.party = other
                return row
            }
        )
    }

    private func rows(by label: String, _ value: (Flow) -> String) throws -> [TrafficRow] {
        let groups = node.incoming.grouped(by: value).filter {
            $0.flows.contains(where: \.isVolume)
        }
        guard groups.contains(where: { !$0.value.isEmpty }) else { return [] }
        return TrafficRow.sorted(
            try groups.map {
                try maker.row(
                    $0.isEmpty ? "–" : $0,
                    labels: node.party.labels(asCaller: false) + [(label, $0)],
                    $1
                )
            }
        )
    }

    /// One row for each version of each workload of the same app; empty if there would be only one row.
    private func versions() throws -> [TrafficRow] {
        let rows = try maker.mesh.siblings(of: node).flatMap { other in
            try other.incoming.grouped(by: \.version).filter {
                $0.flows.contains(where: \.isVolume)
            }.map { version, flows in
                let party = other.party
                var row = try maker.row(
                    version.isEmpty ? party.name : version,
                    note: [version.isEmpty ? "" : party.name, party.cluster].joinedAsNote,
                    labels: party.labels(asCaller: false) + [("version", version)],
                    flows
                )
                row.party = party
                return row
            }
        }
        return rows.count > 1 ? TrafficRow.sorted(rows) : []
    }
}
