package import MetricsModel

/// Reads the JSON lines that VictoriaMetrics exports or that ``JSONLinesWriter`` writes.
///
/// A line is `{"metric":{…},"values":[…],"timestamps":[…]}`. Times are milliseconds. A value may be `null` for the
/// stale marker, or `"NaN"`, `"Infinity"` or `"-Infinity"`. The format does not preserve the bit pattern of any NaN
/// except the stale marker.
///
/// A line of ``JSONLinesWriter`` may also have:
/// - `starts`: a start timestamp for each value, 0 if unknown;
/// - `histograms`: objects with `timestamp`, `start`, `schema`, `resetHint` as in remote write, `count`, `sum`,
///   `zeroThreshold`, `zeroCount`, `customBounds`, `positiveIndexes`, `positiveCounts`, `negativeIndexes` and
///   `negativeCounts`;
/// - `exemplars`: objects with `labels`, `timestamp` and `value`;
/// - instead of a series, `metadata`: an object with `name`, `type`, `help` and `unit`.
///
/// Other members are skipped. The floats of a long line are returned in pieces, after the whole line has been checked.
package struct JSONLineParser: ~Copyable {
    package enum Line {
        case nothing
        /// A line with a series, whose content is in ``key``, ``samples`` and ``exemplars``.
        case series
        case metadata(MetricMetadata)
    }

    /// The approximate memory limit in bytes for the histograms and exemplars of one line.
    private let maximumOthersSize: Int

    /// The canonical series key; valid until the next line is read.
    package private(set) var key = TextBytes.empty
    /// All histograms of the line and the first piece of its floats, in the order in which the line lists them.
    package private(set) var samples = SampleColumns()
    package private(set) var exemplars: [Exemplar] = []

    private let pieceSize: Int
    private var labels: LabelList
    private var otherLabels: LabelList
    private var values = JSONColumn()
    private var timestamps = JSONColumn()
    private var starts = JSONColumn()
    private var othersSize = 0

    /// - Parameter pieceSize: The maximum number of floats that are in memory at once.
    package init(maximumLabels: Int, pieceSize: Int = 1 << 16, maximumOthersSize: Int = 64 << 20) {
        self.maximumOthersSize = maximumOthersSize
        self.pieceSize = pieceSize
        labels = LabelList(maximumCount: maximumLabels)
        otherLabels = LabelList(maximumCount: maximumLabels)
    }

    /// - Parameters:
    ///   - line: The line without its line feed.
    ///   - didAdvance: Called after each piece of a long list.
    package mutating func read(
        _ line: TextBytes,
        didAdvance: () -> Void = {}
    ) throws(LineFault) -> Line {
        var cursor = TextCursor(line)
        cursor.skipIndentation()
        guard !cursor.isAtEnd else { return .nothing }
        samples.removeAll()
        exemplars.removeAll(keepingCapacity: true)
        (values, timestamps, starts) = (JSONColumn(), JSONColumn(), JSONColumn())
        (key, othersSize) = (.empty, 0)
        var metadata: MetricMetadata?
        try cursor.takeObject { name, cursor throws(LineFault) in
            guard name.equals("metadata") else { return try takeMember(name, &cursor, didAdvance) }
            metadata = try takeMetadata(&cursor)
        }
        cursor.skipBlanks()
        guard cursor.isAtEnd else { throw cursor.fault("expected the end of the line") }
        if let metadata, key.isEmpty { return .metadata(metadata) }
        guard !key.isEmpty else { throw LineFault(#""metric" is missing or empty"#, at: 0) }
        guard values.isPresent || othersSize > 0 else {
            throw LineFault(#""values" is missing"#, at: 0)
        }
        guard values.count == timestamps.count, starts.count == 0 || starts.count == values.count
        else {
            throw LineFault("the values and their times differ in number", at: 0)
        }
        return .series
    }

    /// Replaces ``samples`` with the next piece of the line's floats; returns false if no piece is left.
    ///
    /// - Parameter line: The line that was last passed to ``read(_:didAdvance:)``.
    package mutating func readNextPiece(of line: TextBytes) throws(LineFault) -> Bool {
        samples.removeAll()
        try values.takeNext(pieceSize, of: line, into: &samples.values, Self.float)
        try timestamps.takeNext(pieceSize, of: line, into: &samples.timestamps, Self.time)
        try starts.takeNext(pieceSize, of: line, into: &samples.startTimestamps, Self.integer)
        return !samples.isEmpty
    }

    private mutating func takeMember(
        _ name: TextBytes,
        _ cursor: inout TextCursor,
        _ didAdvance: () -> Void
    ) throws(LineFault) {
        if name.equals("metric") {
            guard key.isEmpty else { throw cursor.fault("the line has this member twice") }
            key = try labels.takeKey(&cursor)
        } else if name.equals("values") {
            try values.take(&cursor, pieceSize, into: &samples.values, Self.float, didAdvance)
        } else if name.equals("timestamps") {
            try timestamps.take(
                &cursor,
                pieceSize,
                into: &samples.timestamps,
                Self.time,
                didAdvance
            )
        } else if name.equals("starts") {
            try starts.take(
                &cursor,
                pieceSize,
                into: &samples.startTimestamps,
                Self.integer,
                didAdvance
            )
        } else if name.equals("histograms") {
            try cursor.takeArray { cursor throws(LineFault) in
                let (timestamp, start, histogram) = try cursor.takeHistogram()
                try reserve(256 + 12 * histogram.elementCount, at: cursor)
                samples.histograms.append(timestamp: timestamp, value: histogram, start: start)
            }
        } else if name.equals("exemplars") {
            try cursor.takeArray { cursor throws(LineFault) in try takeExemplar(&cursor) }
        } else {
            try cursor.skipJSONValue()
        }
    }

    private mutating func takeExemplar(_ cursor: inout TextCursor) throws(LineFault) {
        var (labels, timestamp, value): (Labels, Int64?, Double?) = (.empty, nil, nil)
        try cursor.takeObject { name, cursor throws(LineFault) in
            switch name {
            case _ where name.equals("labels"):
                labels = Labels(unchecked: Array(try otherLabels.takeKey(&cursor)))
            case _ where name.equals("timestamp"): timestamp = try cursor.takeJSONInteger()
            case _ where name.equals("value"): value = try cursor.takeJSONFloat()
            default: try cursor.skipJSONValue()
            }
        }
        guard let timestamp, let value else {
            throw cursor.fault("an exemplar has no timestamp or no value")
        }
        try reserve(64 + labels.key.count, at: cursor)
        exemplars.append(Exemplar(labels: labels, timestamp: timestamp, value: value))
    }

    private mutating func takeMetadata(
        _ cursor: inout TextCursor
    ) throws(LineFault) -> MetricMetadata {
        var entry = MetricMetadata(name: "", kind: .unknown)
        try cursor.takeObject { name, cursor throws(LineFault) in
            switch name {
            case _ where name.equals("name"): entry.name = try otherLabels.takeString(&cursor)
            case _ where name.equals("help"): entry.help = try otherLabels.takeString(&cursor)
            case _ where name.equals("unit"): entry.unit = try otherLabels.takeString(&cursor)
            case _ where name.equals("type"):
                guard let kind = MetricMetadata.Kind(name: try cursor.takeJSONString()) else {
                    throw cursor.fault("the type is unknown")
                }
                entry.kind = kind
            default: try cursor.skipJSONValue()
            }
        }
        return entry
    }

    private mutating func reserve(_ size: Int, at cursor: TextCursor) throws(LineFault) {
        othersSize += size
        guard othersSize > maximumOthersSize else { return }
        throw cursor.fault(
            "the histograms and exemplars of the line take too much memory; divide the line"
        )
    }

    @inline(__always)
    private static func float(_ cursor: inout TextCursor) throws(LineFault) -> Double {
        try cursor.takeJSONFloat()
    }

    @inline(__always)
    private static func integer(_ cursor: inout TextCursor) throws(LineFault) -> Int64 {
        try cursor.takeJSONInteger()
    }

    @inline(__always)
    private static func time(_ cursor: inout TextCursor) throws(LineFault) -> Int64 {
        let start = cursor
        let time = try cursor.takeJSONInteger()
        guard TimeUnit.century.contains(time) || TimeUnit(evidentFrom: time) == nil else {
            throw start.fault("the timestamp is evidently not in milliseconds")
        }
        return time
    }
}
