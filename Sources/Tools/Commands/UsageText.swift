/// Wraps usage lines, which the argument parser prints on one line however long they are.
enum UsageText {
    /// The longest line, in columns.
    private static let width = 80

    /// The indentation of a continued line, by which `write_manuals.py` recognizes it.
    private static let margin = String(repeating: " ", count: 11)

    /// Returns a help text or an error message with its long usage lines wrapped.
    static func wrapped(in message: String) -> String {
        let lines = message.split(separator: "\n", omittingEmptySubsequences: false)
        return lines.map { wrapped(line: String($0)) }.joined(separator: "\n")
    }

    private static func wrapped(line: String) -> String {
        let isUsage = line.hasPrefix("USAGE: ") || line.hasPrefix("Usage: ")
        guard isUsage, line.count > width else { return line }
        var lines: [String] = []
        for term in terms(of: line) {
            if let last = lines.last, last.count + 1 + term.count <= width {
                lines[lines.count - 1] = "\(last) \(term)"
            } else {
                lines.append(lines.isEmpty ? term : margin + term)
            }
        }
        return lines.joined(separator: "\n")
    }

    /// Splits a line at spaces, but keeps an option such as `[--match <selector> ...]` whole.
    private static func terms(of line: String) -> [String] {
        var terms: [String] = []
        for word in line.split(separator: " ") {
            let isValue = word.hasPrefix("<") && terms.last?.hasSuffix("]") == false
            if let last = terms.last, isValue || word.hasPrefix("...") {
                terms[terms.count - 1] = "\(last) \(word)"
            } else {
                terms.append(String(word))
            }
        }
        return terms
    }
}
