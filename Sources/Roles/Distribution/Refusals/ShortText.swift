internal import MetricsModel

/// Short texts for messages, which have no room for whole label sets.
enum ShortText {
    /// Truncates a text to at most `limit` bytes at a character boundary, and appends `…` if anything was cut off.
    static func prefix(of text: String, bytes limit: Int) -> String {
        guard text.utf8.count > limit else { return text }
        var short = ""
        var size = 0
        for scalar in text.unicodeScalars {
            size += UTF8.width(scalar)
            guard size <= limit else { break }
            short.unicodeScalars.append(scalar)
        }
        return short + "…"
    }

    /// A duration in seconds, or in milliseconds if it is not a whole number of seconds.
    static func duration(milliseconds: Int64) -> String {
        milliseconds % 1000 == 0 ? "\(milliseconds / 1000)s" : "\(milliseconds)ms"
    }

    /// A series as Prometheus writes it; ends early if the bytes are not valid labels, or if there is no room.
    static func series(_ key: UnsafeRawBufferPointer, bytes limit: Int) -> String {
        var text = "{"
        key.withMemoryRebound(to: UInt8.self) { bytes in
            var cursor = LabelCursor(bytes)
            while text.utf8.count <= limit, let (name, value) = cursor.next() {
                if text.utf8.count > 1 { text += ", " }
                text += String(decoding: name.prefix(limit), as: UTF8.self)
                text += "=\"" + String(decoding: value.prefix(limit), as: UTF8.self) + "\""
            }
        }
        text += "}"
        return prefix(of: text, bytes: limit)
    }
}
