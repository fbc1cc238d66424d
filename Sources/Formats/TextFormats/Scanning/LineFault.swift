/// The reason why a line cannot be read.
///
/// Creating this error allocates no memory, because a text may have millions of broken lines.
package struct LineFault: Error {
    private let reason: StaticString
    /// The offset in the text that was being read.
    let position: Int

    /// The maximum number of bytes that the error message quotes on each side of the position.
    private static let quotedSize = 60

    init(_ reason: StaticString, at position: Int) {
        self.reason = reason
        self.position = position
    }

    /// Returns the error message: line, column, reason and the surrounding text.
    ///
    /// - Parameters:
    ///   - number: The number of the line that contains the fault, starting at 1.
    ///   - text: The text that was being read.
    package func message(line number: Int, in text: TextBytes) -> String {
        let start = text[..<position].lastIndex(of: .lineFeed).map { $0 + 1 } ?? 0
        var end = text[position...].firstIndex(of: .lineFeed) ?? text.count
        while end > start, text[end - 1].isBlank { end -= 1 }
        let position = min(position, end)
        let shown = max(start, position - Self.quotedSize)..<min(end, position + Self.quotedSize)
        let quote =
            (shown.lowerBound > start ? "..." : "") + String(decoding: text[shown], as: UTF8.self)
            + (shown.upperBound < end ? "..." : "")
        let visible = quote.unicodeScalars.map { $0.value < 0x20 ? " " : Character($0) }
        return "line \(number), column \(position - start + 1): \(reason): `\(String(visible))`"
    }
}
