package import MetricsModel
internal import PromQL

/// The samples that one deletion request has removed.
package struct DeletedSamples: Sendable {
    let range: TimeRange
    private let selectors: [[LabelMatcher]]

    static let warning: ByteString =
        "Some samples were deleted. The events of the deleted time count only if they had already been recorded."

    package init(_ selectors: [[LabelMatcher]], in range: TimeRange) {
        (self.selectors, self.range) = (selectors, range)
    }

    func matches(_ series: Labels) -> Bool { selectors.contains { $0.allMatch(series) } }
}

extension [DeletedSamples] {
    /// The gaps of an instrument's part in which samples were deleted, including the time before its first sample.
    ///
    /// - Parameter absentSince: The time of the sample before `life`; nil if none is known.
    func gaps(
        in life: Lifetime,
        absentSince: Int64?,
        part: Int,
        of instrument: Instrument
    ) -> [ClosedRange<Int64>] {
        guard !isEmpty else { return [] }
        let series = instrument.parts[part].replicas.map(instrument.source.labels(at:))
        let ranges = filter { series.contains(where: $0.matches) }.map(\.range)
        let gaps = (life.interruptions.filter(\.isLong).map(\.span) + life.gapsAtDeletions).filter {
            ranges.contains(where: TimeRange(start: $0.lowerBound + 1, end: $0.upperBound).overlaps)
        }
        // A series that begins inside a deleted range was written again, and may well be new.
        let before =
            Swift.min(absentSince ?? .max, life.start - CounterReading.longestPause)...life.start
        return ranges.map(\.end).contains(where: TimeRange(after: before).contains)
            ? [before] + gaps : gaps
    }
}
