internal import MetricsModel

/// Reads Influx lines, `measurement,tag=value field=value timestamp`, one after the other.
struct InfluxLineParser: ~Copyable {
    /// The maximum number of fields of one line.
    static let maximumFields = 1 << 16

    /// The fields of the last line; a string field has the value nil.
    private(set) var fields: [(name: TextBytes, value: Double?)] = []
    private(set) var measurement = TextBytes.empty
    /// The series key of the last line: its tags are the labels, and its measurement is the metric name.
    private(set) var key = TextBytes.empty
    /// The timestamp of the last line, in milliseconds since the Unix epoch; nil if the line has none.
    private(set) var timestamp: Int64?
    /// The timestamp as it was written.
    private(set) var timestampText = TextBytes.empty
    /// The number of line feeds inside the string fields of the last line, as far as it was parsed.
    private(set) var innerLineFeeds = 0

    private let precision: InfluxPrecision
    private let extraLabels: Labels
    private var labels: LabelList

    init(
        precision: InfluxPrecision = .automatic,
        extraLabels: Labels = .empty,
        maximumLabels: Int
    ) {
        self.precision = precision
        self.extraLabels = extraLabels
        labels = LabelList(maximumCount: maximumLabels)
    }

    /// Reads up to the end of a line; a blank line or a comment has no fields.
    ///
    /// - Throws: ``LineFault``; use ``InfluxPointExtent`` to find the start of the next point.
    mutating func read(_ cursor: inout TextCursor) throws(LineFault) {
        fields.removeAll(keepingCapacity: true)
        labels.removeAll()
        (timestamp, innerLineFeeds) = (nil, 0)
        cursor.skipIndentation()
        guard cursor.next != .lineFeed, cursor.next != UInt8(ascii: "#") else { return }
        let start = cursor.position
        measurement = try takeName(&cursor, endsAtEquals: false, isFirst: true)
        guard !measurement.isEmpty else { throw cursor.fault("the measurement is missing") }
        try labels.add(LabelList.metricName, measurement, at: start)
        while cursor.take(",") { try takeTag(&cursor) }
        cursor.skipBlanks()
        guard cursor.next != .lineFeed else { throw cursor.fault("the line has no field") }
        repeat { try takeField(&cursor) } while cursor.take(",")
        cursor.skipBlanks()
        let timeStart = cursor.position
        if cursor.next != .lineFeed { timestamp = try precision.takeTimestamp(&cursor) }
        timestampText = cursor.bytes(from: timeStart)
        cursor.skipBlanks()
        guard cursor.next == .lineFeed else { throw cursor.fault("expected the end of the line") }
        guard fields.contains(where: { $0.value != nil }) else { return }
        key = try labels.key(adding: extraLabels, at: cursor.position)
    }

    private mutating func takeTag(_ cursor: inout TextCursor) throws(LineFault) {
        let start = cursor.position
        let name = try takeName(&cursor, endsAtEquals: true, isFirst: true)
        guard cursor.take("=") else { throw cursor.fault("expected = after the name of a tag") }
        let value = try takeText(&cursor, endsAtEquals: false)
        try labels.add(name, value, at: start)
    }

    private mutating func takeField(_ cursor: inout TextCursor) throws(LineFault) {
        guard fields.count < Self.maximumFields else {
            throw cursor.fault("there are too many fields")
        }
        let name = try takeName(&cursor, endsAtEquals: true, isFirst: false)
        guard !name.isEmpty, cursor.take("=") else {
            throw cursor.fault("expected a field, like name=1")
        }
        guard cursor.next != UInt8(ascii: "\"") else {
            try skipString(&cursor)
            return fields.append((name, nil))
        }
        let start = cursor
        guard let value = Self.value(cursor.take { !Self.endsValue($0) }) else {
            throw start.fault("the value is not a number, a boolean or a string in double quotes")
        }
        fields.append((name, value))
    }

    @inline(__always)
    static func endsValue(_ byte: UInt8) -> Bool {
        byte == UInt8(ascii: ",") || byte.isBlank || byte == .lineFeed
    }

    private static func value(_ text: TextBytes) -> Double? {
        var cursor = TextCursor(text)
        switch text.last {
        case UInt8(ascii: "i"):
            guard let number = cursor.takeInteger(), cursor.position == text.count - 1 else {
                return nil
            }
            return Double(number)
        case UInt8(ascii: "u"):
            var number: UInt64 = 0
            for digit in cursor.take(while: \.isDigit) {
                guard number <= (.max - UInt64(digit - 0x30)) / 10 else { return nil }
                number = number * 10 + UInt64(digit - 0x30)
            }
            return text.count > 1 && cursor.position == text.count - 1 ? Double(number) : nil
        default:
            if let number = cursor.takeFloat() { return cursor.isAtEnd ? number : nil }
            func spells(_ word: StaticString) -> Bool {
                text.elementsEqual(TextBytes(word).prefix(text.count == 1 ? 1 : 5)) {
                    $0 | 0x20 == $1
                }
            }
            return spells("true") ? 1 : spells("false") ? 0 : nil
        }
    }

    /// Skips a string, which may contain line feeds.
    private mutating func skipString(_ cursor: inout TextCursor) throws(LineFault) {
        var rest = cursor
        rest.position += 1
        guard let string = rest.takeQuoted()?.bytes, Self.endsValue(rest.next) else {
            throw cursor.fault("the string has no closing quote at its end")
        }
        innerLineFeeds += string.count { $0 == .lineFeed }
        cursor.position = rest.position
    }

    /// Reads a name, replacing ASCII characters other than letters and digits with `_`.
    ///
    /// - Parameter isFirst: Whether this starts a metric or label name, so that a leading digit needs a `_` prefix.
    @inline(__always)
    private mutating func takeName(
        _ cursor: inout TextCursor,
        endsAtEquals: Bool,
        isFirst: Bool
    ) throws(LineFault) -> TextBytes {
        let name = try takeText(&cursor, endsAtEquals: endsAtEquals)
        func stays(_ byte: UInt8) -> Bool {
            MetricsSyntax.isPlain(byte, in: .label) || byte >= 0x80
        }
        let prefix = isFirst && name.first?.isDigit == true ? 1 : 0
        guard prefix > 0 || !name.allSatisfy(stays) else { return name }
        return labels.keep(atMost: prefix + name.count) { room in
            room[0] = UInt8(ascii: "_")
            for (index, byte) in name.enumerated() {
                room[prefix + index] = stays(byte) ? byte : UInt8(ascii: "_")
            }
            return room.count
        }
    }

    /// Reads up to a comma or a space; a backslash is an escape only before a comma, a space or `=`.
    @inline(__always)
    private mutating func takeText(
        _ cursor: inout TextCursor,
        endsAtEquals: Bool
    ) throws(LineFault) -> TextBytes {
        let start = cursor.position
        var hasEscapes = false
        while true {
            cursor.take {
                $0 != UInt8(ascii: ",") && $0 != UInt8(ascii: " ") && $0 != .lineFeed
                    && $0 != .backslash && !(endsAtEquals && $0 == UInt8(ascii: "="))
            }
            guard cursor.take("\\") else { break }
            if cursor.take(",") || cursor.take(" ") || cursor.take("=") { hasEscapes = true }
        }
        try cursor.checkEncoding(from: start)
        let text = cursor.bytes(from: start)
        guard hasEscapes else { return text }
        return labels.keep(atMost: text.count) { room in
            var count = 0
            for (index, byte) in text.enumerated() {
                let isEscaped =
                    index > 0 && text[index - 1] == .backslash && ", =".utf8.contains(byte)
                if isEscaped { count -= 1 }
                room[count] = byte
                count += 1
            }
            return count
        }
    }
}
