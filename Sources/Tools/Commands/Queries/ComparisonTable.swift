internal import BlockInspection
internal import OutgoingHTTP
internal import QueryClient

/// The output of `engram compare`: a line for each query as soon as its result is known, and a summary.
struct ComparisonTable {
    private var agreeing = 0
    private var differing = 0
    private var empty = 0
    /// The number of queries that both servers have answered.
    private var timed = 0
    private var fasterFirst = 0
    private var total = (first: Duration.zero, second: Duration.zero)

    var isAgreement: Bool { differing == 0 }

    var confirmsSomething: Bool { agreeing > 0 }

    func head(_ first: ServerURL, _ second: ServerURL) -> String {
        "A is \(first)\nB is \(second)\n\n" + Self.row("ANSWERS", "A", "B", "QUERY")
    }

    mutating func add(_ outcome: ServerComparison.Outcome) -> String {
        let isEqual = outcome.differences.isEmpty
        if outcome.isEmpty { empty += 1 } else if isEqual { agreeing += 1 } else { differing += 1 }
        if case (let first?, let second?) = outcome.durations {
            timed += 1
            total.first += first
            total.second += second
            if first < second { fasterFirst += 1 }
        }
        var text = outcome.query.expression.split(whereSeparator: \.isNewline).joined(
            separator: " "
        )
        if let start = outcome.query.rangeStart {
            text += " after \(UTCTime.text(start))"
        }
        var (verdict, details) = (isEqual ? "agree" : "DIFFER", outcome.differences)
        if outcome.isEmpty {
            verdict = outcome.error == nil ? "empty" : "FAIL"
            if let error = outcome.error {
                details = ["both fail; A says: " + TerminalText.field(error)]
            }
        }
        return Self.row(
            verdict,
            outcome.durations.first.map(Self.text) ?? "-",
            outcome.durations.second.map(Self.text) ?? "-",
            text
        ) + details.map { "         \($0)\n" }.joined()
    }

    var summary: String {
        let count = agreeing + differing + empty
        var text = "\n\(count) \(count == 1 ? "query" : "queries"): "
        text += "\(agreeing) agree, \(differing) differ\n"
        if empty > 0 {
            text += "\(empty) of them confirm nothing: both servers fail, or have no series\n"
        }
        if timed > 0 {
            text += "A took \(Self.text(total.first)) and B \(Self.text(total.second)); "
            text += "A was faster in \(fasterFirst) of \(timed)\n"
        }
        return text
    }

    private static func row(_ answers: String, _ a: String, _ b: String, _ query: String) -> String
    {
        let cells = [answers, a, b].map { $0 + String(repeating: " ", count: max(2, 9 - $0.count)) }
        return cells.joined() + query + "\n"
    }

    private static func text(_ duration: Duration) -> String {
        let tenths = Int((duration / .milliseconds(1) * 10).rounded())
        return tenths < 10_000
            ? "\(tenths / 10).\(tenths % 10) ms" : "\(tenths / 10_000).\(tenths / 1000 % 10) s"
    }
}
