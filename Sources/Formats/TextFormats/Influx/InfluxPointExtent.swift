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
    /// A string begins at each `="`, even among the tags, because the fault may be that the tags do not end.
    ///
    /// If a string is not followed by the end of its value, one of its quotes is missing or not escaped. Each later
    /// quote of the point then opens or closes a string. If such a string does not end in its own line, the scanner
    /// cannot tell strings from points any more, so the point takes the rest of the text.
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
