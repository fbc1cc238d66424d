/// The two text formats of metrics; they differ in the unit of timestamps, and in little else.
package enum MetricsDialect: Sendable {
    /// Timestamps are milliseconds.
    case prometheus
    /// Timestamps are seconds, and the last line is `# EOF`.
    case openMetrics

    /// Detects the dialect of a complete text from its last line.
    init(of text: TextBytes) {
        let end = text.lastIndex { !$0.isBlank && $0 != .lineFeed }.map { $0 + 1 } ?? 0
        var cursor = TextCursor(TextBytes(rebasing: text[..<end]))
        cursor.position = text[..<end].lastIndex(of: .lineFeed).map { $0 + 1 } ?? 0
        cursor.skipIndentation()
        let isComment = cursor.take("#")
        cursor.skipBlanks()
        self = isComment && cursor.take(word: "EOF") && cursor.isAtEnd ? .openMetrics : .prometheus
    }

    /// Infers the dialect from the magnitude of the timestamp at the cursor.
    init(timestampAt cursor: TextCursor) {
        var cursor = cursor
        let isLarge = cursor.takeInteger().map { TimeUnit(sizeOf: $0) != .seconds } ?? false
        self = isLarge ? .prometheus : .openMetrics
    }

    /// Reads the timestamp of a sample as milliseconds; throws if its magnitude shows that it is not in this dialect's
    /// unit.
    @inline(__always)
    func takeTimestamp(_ cursor: inout TextCursor) throws(LineFault) -> Int64 {
        let start = cursor
        let time = self == .openMetrics ? cursor.takeSeconds() : cursor.takeInteger()
        if let time, cursor.isAtBreak, TimeUnit.century.contains(time) { return time }
        if let fault = wrongUnit(at: start) { throw fault }
        guard let time, cursor.isAtBreak else {
            throw start.fault(
                self == .openMetrics
                    ? "the timestamp is not a number of seconds"
                    : "the timestamp is not a whole number of milliseconds"
            )
        }
        return time
    }

    private func wrongUnit(at start: TextCursor) -> LineFault? {
        var cursor = start
        switch (self, cursor.takeInteger().flatMap(TimeUnit.init(evidentFrom:))) {
        case (_, nil), (.prometheus, .milliseconds), (.openMetrics, .seconds): return nil
        case (.prometheus, .seconds):
            return start.fault(
                "the timestamp is in seconds, but Prometheus' text format has milliseconds (OpenMetrics has seconds, and ends with # EOF)"
            )
        case (.openMetrics, .milliseconds):
            return start.fault("the timestamp is in milliseconds, but OpenMetrics has seconds")
        case (.prometheus, _):
            return start.fault("the timestamp is in micro- or nanoseconds, not in milliseconds")
        case (.openMetrics, _):
            return start.fault("the timestamp is in micro- or nanoseconds, not in seconds")
        }
    }
}
