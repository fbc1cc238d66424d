internal import JSONCoding
internal import PromQL

/// The part of a report that is about all workloads.
struct Overview {
    private let maker: RowMaker
    private let rows: [TrafficRow]
    /// The rows from which the report's verdict on overall health is derived: all rows except those of unknown callers.
    ///
    /// Unknown callers appear only on the service map.
    private let judged: [TrafficRow]
    private let hasDoubts: Bool

    init(_ maker: RowMaker, hasDoubts: Bool) throws {
        (self.maker, self.hasDoubts) = (maker, hasDoubts)
        rows = TrafficRow.sorted(
            try maker.mesh.nodes.values.sorted { $0.party < $1.party }.map(maker.row)
        )
        judged = rows.filter { $0.party?.kind != .unknown }
    }

    func json() throws -> JSON {
        let (headline, detail) = verdict
        let nodes = try rows.map { row in
            try maker.check()
            return row.json.appending([
                "is_waypoint": row.party.map { maker.mesh.isWaypoint(maker.mesh[$0]) }
            ])
        }
        let head: JSON = [
            "headline": headline, "detail": detail, "rows": nodes, "edges": try edges(),
        ]
        return head.appending(
            maker.incidents(of: judged.filter { !$0.isSender || $0.party == judged[0].party })
        )
    }

    private var verdict: (headline: Sentence, detail: Sentence) {
        guard let row = judged.first, let party = row.party else {
            return ("No samples of requests in this range.", "")
        }
        guard let incident = row.worstIncident else { return allClear }
        let place = judged.count { $0.name == row.name } > 1 ? " in \(party.place)" : ""
        let subject: Sentence =
            "the \(incident.kind == .failures ? row.noun : "requests") \(row.isSender ? "from" : "to") \(party)\(place)"
        var detail: Sentence = "\(part: incident.period(maker.timeline))."
        let others = judged.dropFirst().filter { !$0.isSender && !$0.incidents.isEmpty }
        if !others.isEmpty {
            detail += " \(TrafficText.count(others.count, "other workload")) had incidents too."
        }
        let failing = judged.first {
            $0.incidents.contains { $0.kind == .failures && $0.isOngoing(maker.timeline) }
        }
        if !incident.isOngoing(maker.timeline), let party = failing?.party {
            detail += " At the end of the range, \(party) is failing."
        }
        return (incident.statement(about: subject, of: row), detail)
    }

    /// The verdict if there is no incident; it says "All is well" only if there are no gaps in the
    /// data and no warnings.
    private var allClear: (headline: Sentence, detail: Sentence) {
        let (observed, range) = (maker.timeline.observed, maker.timeline.slots.range)
        let all = TrafficText.count(judged.count, "workload")
        guard observed.upperBound >= range.upperBound - maker.timeline.recent else {
            return (
                "There are no samples since \(time: observed.upperBound).",
                " Until then, no incident was seen in \(all)."
            )
        }
        var gaps: [Sentence] = hasDoubts ? [" The numbers may be wrong; see the warning."] : []
        if observed.lowerBound - range.lowerBound > maker.timeline.recent {
            gaps.append(" There are no samples before \(time: observed.lowerBound).")
        }
        let unseen = [
            (
                judged.filter { $0.hasEnded || $0.hasPause },
                "Samples are missing for a part of the range"
            ),
            (
                judged.filter { $0.requests > 0 && !$0.hasDurations && !$0.isSender },
                "Durations are not known"
            ),
        ]
        for (rows, text) in unseen {
            guard let first = rows.first?.party else { continue }
            gaps.append(
                " \(text) for \(first)\(rows.count > 1 ? " and " + TrafficText.count(rows.count - 1, "other") : "")."
            )
        }
        guard gaps.isEmpty else {
            return ("No incident was seen in \(all).", gaps.reduce(into: "", +=))
        }
        guard judged.contains(where: \.failed.isFinite) else {
            return ("\(all) had no requests in this range.", "")
        }
        return (
            "All is well with \(all).",
            " More than 99 % of the requests to each one succeeded, and none was slow."
        )
    }

    /// Returns one JSON entry for each pair of caller and callee, with the indexes of the two in `rows` and the traffic
    /// between them.
    private func edges() throws -> [JSON] {
        let indexes = Dictionary(zip(rows.map(\.party), rows.indices)) { first, _ in first }
        return try rows.compactMap(\.party).flatMap { caller in
            let outgoing = Dictionary(
                grouping: maker.mesh[caller].outgoing.filter(\.isVolume),
                by: \.to
            )
            return try outgoing.sorted { $0.key < $1.key }.map { callee, flows -> JSON in
                try maker.check()
                try maker.memory.charge(1024)
                let tally = Tally(
                    flows,
                    beside: maker.mesh.peers(of: callee).filter { $0.from == caller },
                    maker.timeline
                )
                let failed = flows.failures / tally.events.sum
                let isFailing =
                    flows.failures > 0 && !Incident.failures(of: tally).isEmpty
                let health: TrafficRow.Health =
                    isFailing ? .failing : failed >= Incident.warningShare ? .warning : .healthy
                return [
                    "from": indexes[caller], "to": indexes[callee],
                    "requests": JSON(flows.total(of: .requests)),
                    "connections": JSON(flows.total(of: .connections)),
                    "bytes": JSON(flows.total(of: .tcpBytes)),
                    "failed": JSON(failed), "health": health.rawValue,
                ]
            }
        }
    }
}
