internal import MetricsModel

/// The times for which there are samples, in milliseconds.
struct Coverage: Sendable {
    /// The covered time spans, in ascending order and without overlap.
    private(set) var spans: [ClosedRange<Int64>] = []

    init() {}

    init(_ spans: [ClosedRange<Int64>]) {
        for span in spans.sorted(by: { $0.lowerBound < $1.lowerBound }) { add(span) }
    }

    /// Creates a coverage from the end times of recording intervals, ignoring the times outside `range`.
    ///
    /// Each time covers the ``Recording/interval`` that precedes it. The whole span between two consecutive times is
    /// also covered if they are at most ``CounterReading/longestPause`` apart. The times must be ascending.
    init(intervalEnds times: [Int64], in range: TimeRange = .all) {
        var run: ClosedRange<Int64>?
        for time in times where range.contains(time) {
            if let last = run, time - last.upperBound > CounterReading.longestPause {
                add(last)
                run = nil
            }
            run = (run?.lowerBound ?? time - Recording.interval)...time
        }
        if let run { add(run) }
    }

    var isEmpty: Bool { spans.isEmpty }

    mutating func add(_ span: ClosedRange<Int64>) {
        let touched = indices(overlapping: span)
        let first = min(span.lowerBound, spans[touched].first?.lowerBound ?? .max)
        let last = max(span.upperBound, spans[touched].last?.upperBound ?? .min)
        spans.replaceSubrange(touched, with: CollectionOfOne(first...last))
    }

    mutating func add(_ other: Coverage) {
        guard let first = other.spans.first, let last = other.spans.last else { return }
        guard other.spans.count > 1 else { return add(first) }
        // Replace the spans in one step, because each insertion moves all later spans.
        let touched = indices(overlapping: first.lowerBound...last.upperBound)
        let merged = Coverage(spans[touched] + other.spans)
        spans.replaceSubrange(touched, with: merged.spans)
    }

    func contains(_ time: Int64) -> Bool { overlaps(time...time) }

    func overlaps(_ span: ClosedRange<Int64>) -> Bool { !overlapping(span).isEmpty }

    /// The number of milliseconds within `span` that are covered.
    func length(within span: ClosedRange<Int64>) -> Int64 {
        overlapping(span).reduce(0) { $0 + $1.clamped(to: span).length }
    }

    /// The parts of a span that are covered, without those that are a single point in time.
    func parts(within span: ClosedRange<Int64>) -> [ClosedRange<Int64>] {
        overlapping(span).map { $0.clamped(to: span) }.filter { $0.length > 0 }
    }

    /// The parts of a span that are not covered.
    func gaps(within span: ClosedRange<Int64>) -> [ClosedRange<Int64>] {
        let covered = overlapping(span)
        return zip(
            [span.lowerBound] + covered.map(\.upperBound),
            covered.map(\.lowerBound) + [span.upperBound]
        ).filter(<).map { $0...$1 }
    }

    /// The end of the last span that begins before `time`; nil if there is none.
    func end(ofSpanBefore time: Int64) -> Int64? {
        spans[..<spans.partitioningIndex(where: { $0.lowerBound >= time })].last?.upperBound
    }

    private func overlapping(_ span: ClosedRange<Int64>) -> ArraySlice<ClosedRange<Int64>> {
        spans[indices(overlapping: span)]
    }

    private func indices(overlapping span: ClosedRange<Int64>) -> Range<Int> {
        let first = spans.partitioningIndex(where: { $0.upperBound >= span.lowerBound })
        return first..<spans.partitioningIndex(where: { $0.lowerBound > span.upperBound })
    }
}

extension ClosedRange<Int64> {
    var length: Int64 { upperBound - lowerBound }
}
