internal import JSONCoding
internal import MetricsModel
internal import PromQL

/// A table row that summarizes a set of flows.
struct TrafficRow {
    enum Health: String {
        case healthy = ""
        case warning
        case slow
        case failing
    }

    let name: String
    /// The party to whose page the row's name links.
    var party: Party?
    var isSender = false
    let hasPeers: Bool
    let hasBuckets: Bool
    /// See ``Tally/noun``.
    let noun: String
    let requests: Double
    /// The share of failures; NaN without events.
    let failed: Double
    let mainFailure: (code: ResponseCode, isOnly: Bool)?
    let incidents: [Incident]
    let hasDurations: Bool
    /// Whether the row's samples end more than a minute before the range does.
    let hasEnded: Bool
    /// Whether the row's samples have a gap.
    let hasPause: Bool
    private let note: String
    /// The row's figures as JSON members.
    ///
    /// They are computed in the initializer, because the row does not keep its ``Tally``.
    private let numbers: JSON

    /// - Parameter labels: The labels that select the row's flows in the `engram:…` metrics.
    init(name: String, note: String, labels: [(String, String)], _ tally: Tally, hasPeers: Bool) {
        let (timeline, flows) = (tally.timeline, tally.flows)
        let cells = 0..<timeline.cells.count
        (self.name, self.note, self.hasPeers, hasBuckets, noun) = (
            name, note, hasPeers, tally.hasBuckets, tally.noun
        )
        requests = flows.total(of: .requests)
        failed = flows.failures / tally.events.sum
        mainFailure = tally.responses(.failure).main(in: 0..<timeline.slots.count)
        incidents = Incident.all(of: tally)
        hasDurations = tally.duration(in: cells) != nil
        let spans = tally.coverage.spans
        hasEnded =
            spans.last.map { $0.upperBound < timeline.slots.range.upperBound - Slots.minute }
            ?? false
        hasPause = spans.count > 1
        let durations = tally.durations(in: cells)
        numbers = [
            "labels": JSON(members: labels), "requests": JSON(requests),
            "failures": JSON(flows.failures),
            "client_errors": JSON(tally.clientErrors.sum),
            "connections": JSON(flows.total(of: .connections)),
            "failed_connections": JSON(flows.total(of: .failedConnections)),
            "bytes": JSON(flows.total(of: .tcpBytes)),
            "failed": JSON(failed), "p50": JSON(durations.quantile(0.5)?.seconds),
            "p99": JSON(durations.quantile(0.99)?.seconds),
            "is_beyond_buckets": durations.quantile(0.99)?.isBeyond ?? false,
            "mean": JSON(hasBuckets ? nil : tally.duration(in: cells)),
            "strip": Self.strip(tally, incidents), "lines": Self.lines(tally),
        ]
    }

    var harm: Double { incidents.lazy.map(\.harm).sum }

    var worstIncident: Incident? { incidents.max { $0.harm < $1.harm } }

    var health: Health {
        if incidents.contains(where: { $0.kind == .failures }) { return .failing }
        if incidents.contains(where: { $0.kind == .slow }) { return .slow }
        return !incidents.isEmpty || failed >= Incident.warningShare ? .warning : .healthy
    }

    var json: JSON {
        let code = worstIncident?.response ?? (health == .healthy ? nil : mainFailure)
        let notes = [
            note, code.map { "code " + $0.code.text } ?? "", hasEnded ? "no more samples" : "",
        ]
        let head: JSON = [
            "name": name, "note": notes.joinedAsNote, "party": party?.json,
            "health": health.rawValue,
            "incident_kinds": incidents.map(\.kind.rawValue).distinctByBytes(),
            "has_ended": hasEnded,
        ]
        return head.appending(numbers)
    }

    /// Sorts rows so that those with the worst incidents come first, and otherwise those with the most requests.
    static func sorted(_ rows: [TrafficRow]) -> [TrafficRow] {
        // The row of a sender, such as a gateway, only repeats the failures of the workloads that it calls. So it is
        // sorted after the other rows that have incidents.
        func rank(_ row: TrafficRow) -> (Int, Double, Double) {
            (
                row.harm > 0 ? row.isSender ? 2 : 3 : row.health == .warning ? 1 : 0, row.harm,
                row.requests
            )
        }
        return rows.map { (rank($0), $0) }.sorted { $0.0 > $1.0 }.map(\.1)
    }

    /// Returns the health strip, which has one letter for each cell.
    ///
    /// The letters are `f` for failing, `s` for slow, `w` for warning, `h` for healthy, `i` for idle, and `-` for no
    /// samples.
    private static func strip(_ tally: Tally, _ incidents: [Incident]) -> String {
        let cells = tally.timeline.cells
        let (events, failures) = (
            tally.timeline.byCell(tally.events), tally.timeline.byCell(tally.failures)
        )
        var letters: [Character] = events.indices.map { cell in
            guard events[cell] > 0 else {
                return tally.coverage.length(within: cells[cell]) > 0 ? "i" : "-"
            }
            return failures[cell] > 1 && failures[cell] >= Incident.warningShare * events[cell]
                ? "w" : "h"
        }
        for (kind, letter) in [
            (Incident.Kind.clientErrors, Character("w")), (.slow, "s"), (.failures, "f"),
        ] {
            for incident in incidents where incident.kind == kind {
                for cell in cells.indices(in: incident.time) where events[cell] > 0 {
                    letters[cell] = letter
                }
            }
        }
        return String(letters)
    }

    private static func lines(_ tally: Tally) -> JSON {
        let (timeline, cells) = (tally.timeline, tally.timeline.cells)
        let rates = timeline.byCell(tally.requests).enumerated().map { cell, count in
            let length = cells[cell].length
            // Omit the rate of a short or partly sampled cell, because it would draw a false step in the sparkline.
            let isWhole =
                length >= 9 * timeline.interval / 10
                && tally.coverage.length(within: cells[cell]) == length
            return JSON(isWhole ? 1000 * count / Double(length) : nil, digits: 3)
        }
        return [
            "requests": rates,
            "failed": zip(timeline.byCell(tally.failures), timeline.byCell(tally.events)).map {
                JSON($0 / $1, digits: 2)
            },
            "seconds": (0..<cells.count).map { JSON(tally.duration(in: $0..<$0 + 1), digits: 2) },
        ]
    }
}

/// Makes the rows of one report, within the memory and time limits of the request.
struct RowMaker {
    let mesh: Mesh
    let timeline: Timeline
    let memory: MemoryAccount
    let check: () throws -> Void

    func row(
        _ name: String,
        note: String = "",
        labels: [(String, String)],
        _ flows: [CountedFlow],
        beside peers: [CountedFlow] = []
    ) throws -> TrafficRow {
        try check()
        try memory.charge(
            8192 + 200 * timeline.cells.count + 4 * labels.reduce(0) { $0 + $1.1.utf8.count }
        )
        let row = TrafficRow(
            name: name,
            note: note,
            labels: labels,
            Tally(flows, beside: peers, timeline),
            hasPeers: !peers.isEmpty
        )
        try memory.charge(256 * row.incidents.count)
        return row
    }

    /// The row that determines a node's health.
    func row(of node: Mesh.Node) throws -> TrafficRow {
        let (party, isSender) = (node.party, node.isSender)
        let peers = isSender ? [] : mesh.peers(of: party)
        let whole = party.kind == .service ? "the host" : party.name
        let note = [
            party.place, isSender ? "what it sends" : "",
            peers.isEmpty ? "" : "success of all requests to \(whole)",
        ]
        var row = try row(
            party.name,
            note: note.joinedAsNote,
            labels: party.labels(asCaller: isSender),
            isSender ? node.outgoing : node.incoming,
            beside: peers
        )
        (row.party, row.isSender) = (party, isSender)
        return row
    }

    /// The 100 worst incidents of the rows, worst first, and the total number of incidents.
    func incidents(of rows: [TrafficRow]) -> JSON {
        let all = rows.indices.flatMap { row in rows[row].incidents.map { (row: row, incident: $0) }
        }
        let listed = all.sorted { $0.incident.harm > $1.incident.harm }.prefix(100)
        return [
            "incidents": listed.map { $0.incident.json(of: rows[$0.row], timeline) },
            "incident_count": all.count,
        ]
    }
}
