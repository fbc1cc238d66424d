internal import BlockInspection
internal import JSONCoding
internal import MetricsModel
internal import QueryClient
internal import Traffic

/// A report of objectives for terminals and spreadsheets.
struct ObjectivesText {
    let rows: [JSON]

    private static let countTitles = ["EVENTS", "BAD", "GOOD", "BUDGET LEFT", "COVERED"]

    var text: String {
        guard !rows.isEmpty else {
            return "The tenant has no objectives; engram rules push stores them.\n"
        }
        let lines = rows.map { row in
            [
                Self.title(row), row.text(of: "namespace"),
                row["month"]?.string ?? row.text(of: "period"), Self.number(row["target"]) + " %",
            ] + Self.counts(row)
        }
        let notes = rows.flatMap { row in
            Self.notes(row).map { TerminalText.field("\(Self.title(row)): \($0)") + "\n" }
        }
        let table = TextTable.text(
            [["OBJECTIVE", "NAMESPACE", "PERIOD", "TARGET"] + Self.countTitles] + lines
        )
        return ([table] + rows.flatMap(Self.history) + [notes.joined()]).filter { !$0.isEmpty }
            .joined(separator: "\n")
    }

    var csv: String {
        let (texts, times) = (["namespace", "name", "budget"], ["start", "end"])
        let numbers = ["target", "events", "bad", "uncertain", "left", "left_at_worst", "covered"]
        let lines = rows.map { row -> [String] in
            let dates = times.map {
                CalendarDate.text(
                    milliseconds: Int64(exactly: (1000 * (row[$0]?.number ?? 0)).rounded()) ?? 0
                )
            }
            let names = texts.map { AnswerCSV.cell(row.text(of: $0)) }
            return names + dates + numbers.map { Self.number(row[$0]) } + [
                AnswerCSV.cell(Self.notes(row).joined(separator: " "))
            ]
        }
        return ([texts + times + numbers + ["warnings"]] + lines).map {
            $0.joined(separator: ",") + "\n"
        }.joined()
    }

    private static func history(_ row: JSON) -> [String] {
        guard let periods = row["periods"]?.elements else { return [] }
        let incidents = (row["incidents"]?.elements ?? []).map {
            [
                ServicesText.time($0["start"]), ServicesText.time($0["end"]), count($0["bad"]),
                percent($0["used"]?.number ?? 0),
            ]
        }
        let earlier = periods.map {
            [$0["month"]?.string ?? "until " + ServicesText.time($0["end"])] + counts($0)
        }
        let more = (row["incident_count"]?.number ?? 0) - Double(incidents.count)
        return [
            TerminalText.field("The history of \(title(row)):") + "\n",
            incidents.isEmpty
                ? "" : TextTable.text([["INCIDENT FROM", "TO", "BAD", "BUDGET USED"]] + incidents),
            more > 0 ? "Smaller incidents that are not listed: \(TrafficText.number(more))\n" : "",
            TextTable.text([["EARLIER PERIOD"] + countTitles] + earlier),
        ]
    }

    private static func counts(_ row: JSON) -> [String] {
        let covered = row["covered"]?.number.map(TrafficText.share) ?? "-"
        guard let left = row["left"]?.number.map(percent), let all = row["events"]?.number,
            let bad = row["bad"]?.number
        else {
            return [count(row["events"]), count(row["bad"]), "-", "unknown", covered]
        }
        let worst = row["left_at_worst"]?.number.map(percent) ?? left
        let good =
            TrafficText.number((1e6 * (all - bad) / all).rounded(.down) / 1e4, digits: 6) + " %"
        return [
            count(row["events"]), count(row["bad"]), good,
            worst == left ? left : "\(worst) to \(left)", covered,
        ]
    }

    private static func title(_ row: JSON) -> String {
        row.text(of: "name") + row.text(of: "budget")
    }

    private static func notes(_ row: JSON) -> [String] {
        let earlier = (row["earlier_warnings"]?.strings ?? []).map { "In earlier periods: " + $0 }
        return (row["error"]?.string.map { [$0] } ?? []) + (row["warnings"]?.strings ?? [])
            + earlier
    }

    private static func number(_ value: JSON?) -> String {
        value?.number.map { FloatText.plain($0) } ?? ""
    }

    private static func count(_ value: JSON?) -> String {
        value?.number.map { TrafficText.number($0) } ?? "-"
    }

    private static func percent(_ share: Double) -> String {
        FloatText.plain((share * 10_000).rounded() / 100) + " %"
    }
}
