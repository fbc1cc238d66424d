internal import MetricsModel

/// Tracks, for each window, the oldest log segment that holds any of the window's uncut samples.
///
/// A sample is uncut if it does not belong to a cut yet.
struct WindowSegments {
    /// The segment numbers, by start of the window.
    private var segments: [Int64: UInt64] = [:]
    /// The start of the last sample's window, which is cached because most samples fall into the same window.
    private var cachedStart = Int64.max
    private var cachedEnd = Int64.min

    init() {}

    init(reading reader: inout ByteReader<StoredBytesError>) throws(StoredBytesError) {
        for _ in 0..<(try reader.varint()) {
            let start = try reader.signedVarint()
            segments[start] = try reader.varint()
        }
    }

    var oldest: UInt64? { segments.values.min() }

    /// The start of the oldest window that may have uncut samples.
    var oldestStart: Int64? { segments.keys.min() }

    /// The start of the newest window that may have uncut samples.
    var newestStart: Int64? { segments.keys.max() }

    /// Whether there may be uncut samples before `end`.
    func mayHaveSamples(before end: Int64) -> Bool { segments.keys.contains { $0 < end } }

    /// Whether there may be uncut samples in `range`.
    func mayHaveSamples(in range: TimeRange, _ settings: HeadSettings) -> Bool {
        segments.keys.contains {
            $0 < range.end && settings.windowEnd(ofStart: $0) > range.start
        }
    }

    /// Records that a segment contains a sample.
    @inline(__always)
    mutating func note(_ timestamp: Int64, segment: UInt64, _ settings: HeadSettings) {
        if timestamp >= cachedStart, timestamp < cachedEnd { return }
        noteUncached(timestamp, segment: segment, settings)
    }

    /// Records that all samples before a time now belong to a cut.
    ///
    /// - Returns: The oldest log segment that may contain some of them.
    mutating func cut(before end: Int64, _ settings: HeadSettings) -> UInt64? {
        cachedStart = .max
        cachedEnd = .min
        let touched = segments.filter { $0.key < end }
        // A window that extends past `end` keeps its entry. Its samples from `end` on stay uncut, and the recorded
        // segment may hold some of them.
        segments = segments.filter { settings.windowEnd(ofStart: $0.key) > end }
        return touched.values.min()
    }

    /// Appends the start and the segment number of each window to `bytes`, in the form that ``init(reading:)`` reads.
    func append(to bytes: inout [UInt8]) {
        bytes.appendVarint(UInt64(segments.count))
        for (start, segment) in segments.sorted(by: { $0.key < $1.key }) {
            bytes.appendSignedVarint(start)
            bytes.appendVarint(segment)
        }
    }

    @inline(never)
    private mutating func noteUncached(
        _ timestamp: Int64,
        segment: UInt64,
        _ settings: HeadSettings
    ) {
        let start = settings.windowStart(of: timestamp)
        segments[start] = min(segments[start] ?? segment, segment)
        cachedStart = start
        cachedEnd = settings.windowEnd(ofStart: start)
    }
}
