import Logging

/// Builds one line of the log, of limited length.
///
/// A field that does not fit is omitted as a whole, so that a JSON line is always valid. The line is then marked as
/// `truncated`.
struct LogLine {
    /// Longest line, including its newline, in bytes.
    ///
    /// A write of this size to a pipe is atomic (`PIPE_BUF`), so lines of several writers never mix.
    static let maxSize = 4096
    /// The maximum size of one string value, in bytes before escaping; a longer string is truncated.
    static let maxValueSize = 1024

    private static let reserved: Set<String> = ["time", "level", "message", "logger", "truncated"]

    private let format: LogFormat
    private(set) var text: String
    private var isTruncated = false

    init(
        _ format: LogFormat,
        time: String,
        level: Logger.Level,
        message: String,
        logger: String
    ) {
        self.format = format
        switch format {
        case .json:
            text = "{\"time\":\"\(time)\",\"level\":\"\(level.rawValue)\",\"message\":"
            text += JSONText.string(message, maxSize: Self.maxValueSize / 2)
            text += ",\"logger\":"
            text += JSONText.string(logger, maxSize: Self.maxValueSize / 8)
        case .text:
            let padding = String(repeating: " ", count: max(0, 8 - level.rawValue.count))
            text = "\(time) \(level.rawValue)\(padding) "
            // Escape the message as in JSON, and drop the surrounding quotes.
            text += JSONText.string(message, maxSize: Self.maxValueSize / 2).dropFirst().dropLast()
        }
    }

    /// Adds one field; its name becomes snake_case, with `field_` in front if the name is reserved.
    mutating func add(_ name: String, _ value: Logger.MetadataValue) {
        var name = Self.snakeCase(name)
        if Self.reserved.contains(name) { name = "field_" + name }
        let field: String
        switch format {
        case .json:
            field = ",\(JSONText.string(name, maxSize: 128)):" + JSONText.value(value)
        case .text: field = " \(name)=" + Self.plain(value)
        }
        // Reserve 24 bytes for the `truncated` mark and the end of the line.
        guard text.utf8.count + field.utf8.count + 24 <= Self.maxSize else {
            isTruncated = true
            return
        }
        text += field
    }

    /// The complete line with its newline.
    func finished() -> String {
        switch format {
        case .json: text + (isTruncated ? ",\"truncated\":true}\n" : "}\n")
        case .text: text + (isTruncated ? " truncated=true\n" : "\n")
        }
    }

    /// Converts a name to snake_case: `slSignal`, `sl-signal` and `sl.signal` all become `sl_signal`.
    static func snakeCase(_ name: String) -> String {
        var result = ""
        var previousIsLower = false
        for scalar in name.unicodeScalars.prefix(128) {
            let properties = scalar.properties
            if properties.isUppercase {
                if previousIsLower { result += "_" }
                result += properties.lowercaseMapping
            } else if properties.isAlphabetic || properties.numericType != nil {
                result.unicodeScalars.append(scalar)
            } else {
                result += "_"
            }
            previousIsLower = properties.isLowercase || properties.numericType != nil
        }
        return result
    }

    /// Formats a value for the text format, with quotes only if the value needs them.
    private static func plain(_ value: Logger.MetadataValue) -> String {
        let quoted = JSONText.value(value)
        guard quoted.hasPrefix("\""), quoted.count > 2 else { return quoted }
        let inner = quoted.dropFirst().dropLast()
        let needsQuotes = inner.utf8.contains { $0 <= 0x20 || "\"\\=".utf8.contains($0) }
        return needsQuotes ? quoted : String(inner)
    }
}
