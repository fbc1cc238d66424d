/// The bytes of an Influx point that has a fault.
///
/// A string field may contain line feeds, and its lines may look like points. So a reader that skips the point cannot
/// just search for the next line feed.
struct InfluxPointExtent {
    /// The position of the line feed that ends the point, or the end of the text.
    let end: Int
    /// Whether the point may continue beyond the end of the text.
    let isOpen: Bool
    /// Whether a quote is missing or not escaped, so that the extent may include later points.
    let hasWrongQuotes: Bool

    /// Finds the end of the point that begins at the cursor.
    ///
    /// Each `="` is treated as the start of a string. This also applies among the tags, because the point may lack the
    /// space that separates its tags from its fields.
    ///
    /// A string must be followed by a comma, a blank or the end of the line. Otherwise a quote is missing or not
    /// escaped, and from there on every unescaped quote is treated as opening or closing a string. If the faulty string
    /// or a later one does not end in the line in which it begins, strings can no longer be told from points. The point
    /// then extends to the end of the text.
    init(from start: TextCursor) {
        var cursor = start
        var (isOpen, hasWrongQuotes) = (false, false)
        while cursor.next != .lineFeed {
            if cursor.take("\\") {
                _ = cursor.take("=") || cursor.take("\"")
            } else if hasWrongQuotes ? cursor.take("\"") : cursor.take(word: "=\"") {
                let string = cursor.takeQuoted()?.bytes
                if string == nil || !InfluxLineParser.endsValue(cursor.next) {
                    hasWrongQuotes = true
                }
                isOpen = hasWrongQuotes && string?.contains(.lineFeed) != false
                if isOpen { cursor.position = cursor.text.count }
            } else {
                cursor.position += 1
            }
        }
        (end, self.isOpen, self.hasWrongQuotes) = (cursor.position, isOpen, hasWrongQuotes)
    }
}
