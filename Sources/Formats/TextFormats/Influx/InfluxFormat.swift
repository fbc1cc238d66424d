package import MetricsModel
package import RemoteWrite
internal import Synchronization

/// The body of one request in InfluxDB's line protocol.
///
/// Each field is a sample of the metric `measurement_field`, and the tags are its labels. As in Mimir, the metric of a
/// field called `value` is named just `measurement`, and punctuation in names becomes `_`. Non-ASCII letters are kept,
/// because names in other scripts would otherwise collide. Booleans become 1 and 0.
package final class InfluxFormat: WriteFormat {
    /// Fields that were skipped because they are strings.
    package struct SkippedStrings: Sendable, Equatable {
        package var count: Int
        /// The number of the line with the first skipped field, starting at 1.
        package let line: Int

        /// The warning that tells the client about the skipped fields, as one line of ASCII text.
        package var note: String {
            "string fields cannot be stored: skipped \(count), the first in line \(line)"
        }
    }

    private let precision: InfluxPrecision
    private let now: Int64?
    private let firstLine: Int
    private let extraLabels: Labels
    private let skipped = Mutex<SkippedStrings?>(nil)

    /// - Parameters:
    ///   - precision: The unit of the timestamps; nil means ``InfluxPrecision/automatic``.
    ///   - now: The timestamp for lines without one, in milliseconds since the Unix epoch; if nil, such lines are
    ///     refused.
    ///   - extraLabels: Labels that are added to each series; they replace tags of the same names.
    package init(
        precision: InfluxPrecision?,
        now: Int64?,
        extraLabels: Labels = .empty,
        firstLine: Int = 1
    ) {
        self.firstLine = firstLine
        self.precision = precision ?? .automatic
        self.now = now
        self.extraLabels = extraLabels
    }

    /// Whether the text begins with a valid point, not with a comment or a blank line.
    ///
    /// Pass more than the first line, because a string field may contain line feeds.
    package static func beginsWithPoint(_ text: TextBytes) -> Bool {
        var parser = InfluxLineParser(maximumLabels: WriteRequestLimits().maximumLabels)
        var cursor = TextCursor(text)
        do { try parser.read(&cursor) } catch { return false }
        return !parser.fields.isEmpty
    }

    /// Returns the size in bytes of the invalid point at the start of `text`.
    ///
    /// Returns nil if a quote in the point is missing or not escaped, because the end of the point is then uncertain.
    package static func sizeOfFaultyPoint(in text: TextBytes) -> Int? {
        let extent = InfluxPointExtent(from: TextCursor(text))
        return extent.hasWrongQuotes ? nil : extent.end
    }

    /// Returns the offset of the last point if that point may continue beyond the end of `text`; otherwise nil.
    ///
    /// A string field may contain line feeds, so a point with an unclosed string may continue in the next line. A
    /// reader that splits a file into parts must keep all lines of that point in one part.
    package static func startOfOpenPoint(in text: TextBytes) -> Int? {
        guard text.contains(UInt8(ascii: "\"")) else { return nil }
        var parser = InfluxLineParser(maximumLabels: WriteRequestLimits().maximumLabels)
        var cursor = TextCursor(text)
        while !cursor.isAtEnd {
            let start = cursor
            do {
                try parser.read(&cursor)
            } catch {
                let extent = InfluxPointExtent(from: start)
                if extent.isOpen { return start.position }
                cursor.position = extent.end
            }
            cursor.position = cursor.lineEnd + 1
        }
        return nil
    }

    /// The string fields that were skipped while the body was read; nil if the body had none.
    ///
    /// String fields are skipped rather than refused, because Telegraf's usual input plugins produce them in every
    /// batch.
    package var skippedStrings: SkippedStrings? { skipped.withLock { $0 } }

    package func read(
        _ message: UnsafeRawBufferPointer,
        limits: WriteRequestLimits,
        into series: inout DecodedSeries
    ) throws(WriteRequestError) {
        try TextBody.withText(of: message) { text throws(WriteRequestError) in
            try read(lines: text, limits: limits, into: &series)
            TextBody.refuseLoneComment(text, in: &series)
        }
    }

    private func read(
        lines text: TextBytes,
        limits: WriteRequestLimits,
        into series: inout DecodedSeries
    ) throws(WriteRequestError) {
        var parser = InfluxLineParser(
            precision: precision,
            extraLabels: extraLabels,
            maximumLabels: limits.maximumLabels
        )
        var (cursor, number) = (TextCursor(text), firstLine)
        var (name, key): ([UInt8], [UInt8]) = ([], [])
        var strings: SkippedStrings?
        var clashes = MillisecondClashes()
        var refusedKeySize = 0
        while !cursor.isAtEnd {
            let start = cursor
            do throws(LineFault) {
                try parser.read(&cursor)
            } catch {
                cursor = start
                number += Self.refusePoint(at: &cursor, line: number, for: error, in: &series)
                continue
            }
            defer {
                cursor.position = cursor.lineEnd + 1
                number += 1 + parser.innerLineFeeds
            }
            for field in parser.fields {
                guard let value = field.value else {
                    strings = SkippedStrings(
                        count: (strings?.count ?? 0) + 1,
                        line: strings?.line ?? number
                    )
                    continue
                }
                guard let time = parser.timestamp ?? now else {
                    series.refuse(samples: 1, because: "line \(number) has no timestamp")
                    continue
                }
                name.removeAll(keepingCapacity: true)
                name.append(contentsOf: parser.measurement)
                if !field.name.equals("value") {
                    name.append(UInt8(ascii: "_"))
                    name.append(contentsOf: field.name)
                }
                key.removeAll(keepingCapacity: true)
                name.withUnsafeBufferPointer {
                    SeriesKey.copy(parser.key, setting: LabelList.metricName, to: $0, behind: &key)
                }
                let isClash = key.withUnsafeBufferPointer {
                    parser.timestamp != nil
                        && clashes.note(key: $0, time: time, timestampText: parser.timestampText)
                }
                guard !isClash else {
                    // The key of a refused sample also counts towards `limits.maximumKeyBytes`, because it takes as
                    // long to build as the key of an accepted sample.
                    refusedKeySize += key.count
                    try series.checkKeys(limits, adding: refusedKeySize)
                    series.refuse(
                        samples: 1,
                        because:
                            "line \(number): its series has another sample in this millisecond, and keeps only one; "
                            + "send sums instead of single events, for example by OTLP"
                    )
                    continue
                }
                // The series key of each field repeats all tags of the line, so the keys can be far larger than the
                // body. `limits.maximumKeyBytes` bounds their total size.
                try key.withUnsafeBufferPointer { key throws(WriteRequestError) in
                    try series.append(
                        key: UnsafeRawBufferPointer(key),
                        timestamp: time,
                        value: value,
                        start: 0,
                        limits: limits
                    )
                }
            }
        }
        skipped.withLock { [strings] in $0 = strings }
    }

    /// Skips and refuses the point that begins at the cursor, and returns the number of its lines.
    private static func refusePoint(
        at cursor: inout TextCursor,
        line: Int,
        for fault: LineFault,
        in series: inout DecodedSeries
    ) -> Int {
        let (text, start) = (cursor.text, cursor.position)
        let extent = InfluxPointExtent(from: cursor)
        cursor.position = extent.end + 1
        func lineFeeds(before end: Int) -> Int { text[start..<end].count { $0 == .lineFeed } }
        // The last byte is left out, because a line feed at the end of the text begins no further line.
        let lineCount = 1 + lineFeeds(before: max(start, min(extent.end, text.count - 1)))
        // If a quote is missing or not escaped, the skipped lines may have been meant as separate points, so count one
        // refused sample for each line.
        let refused = extent.hasWrongQuotes ? lineCount : 1
        series.refuse(
            samples: refused,
            because: fault.message(line: line + lineFeeds(before: fault.position), in: text)
                + (refused > 1
                    ? "; lines \(line) to \(line + lineCount - 1) are refused, because they may be one string"
                    : "") + TextBody.advice(for: text)
        )
        return lineCount
    }
}
