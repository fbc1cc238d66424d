internal import Foundation
internal import MetricsModel

/// Formats a result for people to read: shared labels appear once, values precede labels, and a range gets a small
/// graph.
enum PrettyAnswer {
    /// The maximum width of a graph, in characters.
    private static let graphWidth = 40
    private static let bars = Array("▁▂▃▄▅▆▇█")

    /// Formats a result; returns an empty string if there are no series.
    static func text(_ result: QueryAnswer.Result) -> String {
        if case .single(let point) = result { return point.text + "\n" }
        let rows = AnswerRow.rows(of: result).filter { !$0.points.isEmpty }
        guard !rows.isEmpty else { return "" }
        let shared = sharedLabels(of: rows)
        let sharedNames = LabelNameSet(shared.pairs.map(\.name))
        let names = rows.map { TerminalAnswer.labels($0.labels.dropping(sharedNames)) }
        let head =
            shared.isEmpty ? "" : "All \(rows.count) series: \(TerminalAnswer.labels(shared))\n\n"
        if case .matrix = result { return head + graphs(rows, names) }
        let values = rows.map { $0.hasHistograms ? $0.points[0].text : short($0.points[0].number) }
        return head
            + TerminalAnswer.table(["VALUE", "SERIES"], zip(values, names).map { [$0, $1] })
    }

    /// The labels that all rows share; none if there is only one series.
    private static func sharedLabels(of rows: [AnswerRow]) -> Labels {
        guard rows.count > 1 else { return [:] }
        let shared = rows[0].labels.pairs.filter { pair in
            rows.allSatisfy { $0.labels.value(of: pair.name)?.hasSameBytes(as: pair.value) == true }
        }
        return Labels(shared.map { ($0.name, $0.value) })
    }

    private static func graphs(_ rows: [AnswerRow], _ names: [String]) -> String {
        let points = rows.flatMap(\.points)
        guard let first = points.min(by: { $0.time < $1.time }),
            let last = points.max(by: { $0.time < $1.time })
        else { return "" }
        let width = min(graphWidth, rows.map(\.points.count).max() ?? 1)
        let cells = zip(rows, names).map { row, name in
            let numbers = row.points.map(\.number).filter { !$0.isNaN }
            return [graph(row.points, first.time...last.time, width: width)]
                + [numbers.min(), numbers.max(), row.points.last?.number].map { short($0 ?? .nan) }
                + [name]
        }
        let note = rows.contains(where: \.hasHistograms) ? " Histograms show their count." : ""
        return TerminalAnswer.table(["GRAPH", "MIN", "MAX", "LAST", "SERIES"], cells)
            + "\nFrom \(first.date) to \(last.date), each graph from its MIN to its MAX.\(note)\n"
    }

    /// Draws a sparkline with one character for each time interval.
    ///
    /// The character is a bar for the maximum value in the interval, or a space if the interval has no finite value.
    private static func graph(
        _ points: [AnswerRow.Point],
        _ times: ClosedRange<Double>,
        width: Int
    ) -> String {
        /// Divides `range` into `count` equal parts, and returns the index of the part that contains `number`.
        func part(_ number: Double, of range: ClosedRange<Double>, count: Int) -> Int {
            let share = (number - range.lowerBound) / (range.upperBound - range.lowerBound)
            return share.isFinite ? min(count - 1, Int(share * Double(count))) : 0
        }
        let finite = points.filter(\.number.isFinite)
        let values = (finite.map(\.number).min() ?? 0)...(finite.map(\.number).max() ?? 0)
        var heights = [Int](repeating: -1, count: width)
        for point in finite {
            let column = part(point.time, of: times, count: width)
            heights[column] = max(
                heights[column],
                part(point.number, of: values, count: bars.count)
            )
        }
        return String(heights.map { $0 < 0 ? " " : bars[$0] })
    }

    /// Formats a number with five significant digits; numbers from 10,000 to below 10^15 are rounded to an integer.
    private static func short(_ number: Double) -> String {
        guard number.isFinite else { return number.isNaN ? "NaN" : number < 0 ? "-Inf" : "+Inf" }
        return String(format: 1e4..<1e15 ~= number.magnitude ? "%.0f" : "%.5g", number)
    }
}
