internal import MetricsModel

/// Reading of labels in Prometheus' text format and in OpenMetrics.
extension LabelList {
    /// Reads `name`, `name{labels}` or `{"name",labels}`.
    ///
    /// - Parameter bound: The name of the label, `le` or `quantile`, whose value is normalised if it is a number; nil
    ///   to normalise no label.
    mutating func takeSeries(_ cursor: inout TextCursor, bound: StaticString?) throws(LineFault) {
        let start = cursor.position
        guard !cursor.next.isDigit else { throw cursor.fault("the name begins with a digit") }
        let name = cursor.take { MetricsSyntax.isPlain($0, in: .metric) }
        guard cursor.isAtBreak || cursor.next == UInt8(ascii: "{") else {
            throw cursor.fault(
                #"a name with this character must be in quotes and braces, like {"a.b"}"#
            )
        }
        try add(Self.metricName, name, at: start)
        var hasName = !name.isEmpty
        var rest = cursor
        rest.skipBlanks()
        if rest.take("{") {
            cursor.position = rest.position
            hasName = try takeLabels(&cursor, bound: bound) || hasName
        }
        guard hasName else { throw LineFault("the metric has no name", at: start) }
    }

    /// Reads the labels after an opening brace, up to and including the closing brace.
    ///
    /// - Returns: Whether the name of the metric is among the labels.
    @discardableResult
    mutating func takeLabels(
        _ cursor: inout TextCursor,
        bound: StaticString?
    ) throws(LineFault) -> Bool {
        let start = cursor.position
        var hasName = false
        cursor.skipBlanks()
        while !cursor.take("}") {
            let place = cursor.position
            let isQuoted = cursor.take("\"")
            var name = try isQuoted ? takeQuoted(&cursor) : Self.takeLabelName(&cursor)
            var value: TextBytes
            cursor.skipBlanks()
            if cursor.take("=") {
                cursor.skipBlanks()
                guard cursor.take("\"") else {
                    throw cursor.fault("the value of a label must be in double quotes")
                }
                value = try takeQuoted(&cursor)
                if let bound, name.equals(bound) { value = normalised(value) }
                cursor.skipBlanks()
            } else if isQuoted {
                (name, value) = (Self.metricName, name)
            } else {
                throw cursor.fault("expected = after the name of a label")
            }
            hasName = hasName || name.equals("__name__") && !value.isEmpty
            try add(name, value, at: place)
            guard cursor.take(",") || cursor.next == UInt8(ascii: "}") else {
                throw cursor.fault("expected , or } after a label")
            }
            cursor.skipBlanks()
        }
        try cursor.checkEncoding(from: start)
        return hasName
    }

    /// Reads and unescapes a string after its opening quote, up to and including the closing quote.
    @inline(__always)
    mutating func takeQuoted(_ cursor: inout TextCursor) throws(LineFault) -> TextBytes {
        guard let (bytes, hasEscapes) = cursor.takeQuoted() else {
            throw cursor.fault("the closing quote is missing")
        }
        guard hasEscapes else { return bytes }
        return keep(atMost: bytes.count) { MetricsSyntax.unescape(bytes, to: $0) }
    }

    @inline(__always)
    private static func takeLabelName(_ cursor: inout TextCursor) throws(LineFault) -> TextBytes {
        guard MetricsSyntax.isPlain(cursor.next, in: .label), !cursor.next.isDigit else {
            throw cursor.fault("expected the name of a label, or }")
        }
        return cursor.take { MetricsSyntax.isPlain($0, in: .label) }
    }

    /// Formats a number as OpenMetrics does, so that `1` and `1.0` give one series; other text is unchanged.
    private mutating func normalised(_ text: TextBytes) -> TextBytes {
        var cursor = TextCursor(text)
        guard !text.equals("+Inf"), let number = cursor.takeFloat(), cursor.isAtEnd else {
            return text
        }
        // Fast path: nearly all bounds are short decimals, which need no float formatting.
        cursor.position = 0
        let whole = cursor.take(while: \.isDigit)
        if text.count <= 15, number >= 1e-4, number < 1e6,
            whole.count == 1 || whole.first ?? 0 > 0x30
        {
            if cursor.isAtEnd {
                return keep(atMost: text.count + 2) { room in
                    let count = room.update(fromContentsOf: text)
                    (room[count], room[count + 1]) = (UInt8(ascii: "."), UInt8(ascii: "0"))
                    return count + 2
                }
            }
            let decimals = cursor.take(".") ? cursor.take(while: \.isDigit) : .empty
            if cursor.isAtEnd, decimals.count == 1 || decimals.last ?? 0 > 0x30 { return text }
        }
        var normal = number == 0 ? "0.0" : FloatText.openMetrics(number)
        return normal.withUTF8 { keep($0) }
    }
}
