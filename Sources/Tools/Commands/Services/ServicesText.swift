internal import BlockInspection
internal import JSONCoding
internal import Traffic

/// A report of services for terminals.
struct ServicesText {
    let report: JSON

    private static let marks: [Character: Character] = [
        "f": "#", "s": "~", "w": "!", "h": "_", "i": ".",
    ]

    var text: String {
        let heading = (list("headline") + list("detail")).map { part in
            part.string ?? part["code"]?.string ?? part["party"]?["name"]?.string
                ?? Self.time(part["time"])
        }
        let tables = ["rows", "pods", "nodes", "callers", "callees", "versions", "operations"].map(
            table
        )
        let remarks = (report["remarks"]?.strings ?? []).map { $0 + "\n" }
        return ([TerminalText.field(heading.joined()) + "\n"] + tables + [incidents] + remarks)
            .filter { !$0.isEmpty }.joined(separator: "\n")
    }

    private func list(_ name: String) -> [JSON] { report[name]?.elements ?? [] }

    private func table(_ name: String) -> String {
        let seconds = (report["end"]?.number ?? 0) - (report["start"]?.number ?? 0)
        let rows = list(name).filter { name != "rows" || $0["party"]?["type"]?.string != "unknown" }
            .map { row -> [String] in
                let bound = row["is_beyond_buckets"] == .boolean(true) ? "> " : ""
                let p99 = row["p99"]?.number.map { bound + TrafficText.duration($0) }
                let mean = row["mean"]?.number.map { "mean " + TrafficText.duration($0) }
                let success = row["failed"]?.number.map { TrafficText.share(1 - $0) }
                let (requests, failures) = (
                    row["requests"]?.number ?? 0, row["failures"]?.number ?? 0
                )
                let connections = requests > 0 ? 0 : row["connections"]?.number ?? 0
                let volume =
                    TrafficText.number((requests + connections) / seconds)
                    + (connections > 0 ? " TCP/s" : "/s")
                return [
                    row.text(of: "name"), volume,
                    TrafficText.number(failures.rounded()),
                    success ?? "-", p99 ?? mean ?? "-",
                    String(row.text(of: "strip").map { Self.marks[$0] ?? "?" }),
                    row.text(of: "note"),
                ]
            }
        let title = name == "rows" ? "WORKLOAD" : name.dropLast().uppercased()
        return rows.isEmpty
            ? ""
            : TextTable.text(
                [[title, "REQUESTS", "FAILED", "SUCCESS", "P99", "OVER TIME", "NOTE"]] + rows
            )
    }

    private var incidents: String {
        let rows = list("incidents").map { one -> [String] in
            let party = ["cluster", "namespace", "name"].compactMap { one["party"]?.text(of: $0) }
                .filter { !$0.isEmpty }
            let end = one["is_ongoing"] == .boolean(true) ? "goes on" : Self.time(one["end"])
            return [
                party.joined(separator: "/"), one.text(of: "kind"), Self.time(one["start"]), end,
                TrafficText.number(one["count"]?.number ?? 0),
                TrafficText.share(one["share"]?.number ?? 0), one.text(of: "code"),
            ]
        }
        guard !rows.isEmpty else { return "" }
        let more = (report["incident_count"]?.number ?? 0) - Double(rows.count)
        return TextTable.text(
            [["INCIDENT", "KIND", "START", "END", "REQUESTS", "SHARE", "CODE"]] + rows
        )
            + (more > 0 ? "There are \(TrafficText.number(more)) smaller incidents.\n" : "")
    }

    static func time(_ seconds: JSON?) -> String {
        seconds?.number.flatMap { Int64(exactly: $0.rounded() * 1000) }.map(UTCTime.text) ?? ""
    }
}
