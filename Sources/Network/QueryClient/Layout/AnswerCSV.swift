internal import MetricsModel

/// A result as CSV: a line for each sample, with its time, its value, and a column for each label.
package enum AnswerCSV {
    static func text(_ result: QueryAnswer.Result) -> String {
        let rows = AnswerRow.rows(of: result)
        let names = Set(rows.flatMap { $0.labels.pairs.map { ByteString($0.name) } }).sorted().map(
            \.string
        )
        var text = (["time", "value"] + names.map(cell)).joined(separator: ",") + "\n"
        for row in rows {
            let labels = names.map { "," + cell(row.labels.value(of: $0) ?? "") }.joined()
            for point in row.points {
                let value = Double(point.text) == nil ? cell(point.text) : point.text
                text += "\(point.date),\(value)\(labels)\n"
            }
        }
        return text
    }

    /// Escapes a cell so that a spreadsheet neither splits it nor runs it as a formula.
    package static func cell(_ text: String) -> String {
        let isFormula = text.utf8.first.map("=+-@\t\r".utf8.contains) == true && Double(text) == nil
        let safe = isFormula ? "'" + text : text
        guard safe.utf8.contains(where: ",;\"\t\r\n".utf8.contains) else { return safe }
        let quote = UInt8(ascii: "\"")
        return "\""
            + String(decoding: safe.utf8.flatMap { $0 == quote ? [$0, $0] : [$0] }, as: UTF8.self)
            + "\""
    }
}
