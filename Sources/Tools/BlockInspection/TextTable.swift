/// Aligns cells in columns.
package enum TextTable {
    /// - Parameter leftColumns: The number of columns with text; the columns after them hold numbers, aligned to the
    ///   right.
    package static func text(_ rows: [[String]], leftColumns: Int) -> String {
        let count = rows.map(\.count).max() ?? 0
        let widths = (0..<count).map { column in
            rows.map { column < $0.count ? $0[column].count : 0 }.max() ?? 0
        }
        return rows.map { row in
            var line = ""
            for (column, cell) in row.enumerated() {
                let padding = String(repeating: " ", count: widths[column] - cell.count)
                line += column < leftColumns ? cell + padding : padding + cell
                if column < row.count - 1 { line += "  " }
            }
            return line + "\n"
        }.joined()
    }

    /// The number with two decimals.
    static func decimal(_ value: Double) -> String {
        let hundredths = Int((value * 100).rounded())
        let fraction = hundredths % 100
        return "\(hundredths / 100).\(fraction < 10 ? "0" : "")\(fraction)"
    }
}
