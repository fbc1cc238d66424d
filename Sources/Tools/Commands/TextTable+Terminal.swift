internal import BlockInspection

extension TextTable {
    /// Aligns all cells to the left, and escapes control characters.
    ///
    /// - Parameter rows: The rows of the table, starting with the column titles; all must have the same number of
    ///   cells.
    static func text(_ rows: [[String]]) -> String {
        text(rows.map { $0.map(TerminalText.field) }, leftColumns: .max)
            .split(separator: "\n", omittingEmptySubsequences: false)
            .map { padded -> Substring in
                var line = padded
                while line.hasSuffix(" ") { line.removeLast() }
                return line
            }
            .joined(separator: "\n")
    }
}
