/// Rows of text in columns, for terminals.
enum TextTable {
    /// - Parameter rows: The first one has the titles; all have the same number of cells.
    static func text(_ rows: [[String]]) -> String {
        let rows = rows.map { $0.map(TerminalText.field) }
        guard let titles = rows.first else { return "" }
        let widths = titles.indices.map { column in rows.map { $0[column].count }.max() ?? 0 }
        return rows.map { row in
            var line = ""
            for (cell, width) in zip(row, widths) {
                line += cell + String(repeating: " ", count: width - cell.count + 2)
            }
            while line.hasSuffix(" ") { line.removeLast() }
            return line + "\n"
        }.joined()
    }
}
