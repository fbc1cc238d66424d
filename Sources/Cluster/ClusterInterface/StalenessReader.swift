package import MetricsModel

/// An ``ExpressionEvaluator`` that can tell whether a series has ended or merely lacks samples.
///
/// PromQL cannot do that, because it hides staleness markers.
package protocol StalenessReader: Sendable {
    /// Returns how the matching series end: with a value, with a staleness marker, or without any sample.
    ///
    /// The call looks at the last sample of each series in `times`, or within the lookback delta before `times`. If the
    /// series end in different ways, the highest-ranking kind is returned: a value ranks above a staleness marker, and
    /// a marker above no sample.
    func ending(
        matching matchers: [LabelMatcher],
        of tenant: TenantID,
        reading sources: [TenantID],
        at times: ClosedRange<Int64>
    ) async throws -> SeriesEnding
}

/// The kind of the last sample that a series has in a range of time.
package enum SeriesEnding: Sendable, Comparable {
    case noSample
    case stalenessMarker
    case value

    package init(of samples: SampleColumns, in range: TimeRange) {
        let histograms = samples.histograms
        let float = samples.timestamps.lastIndex(where: range.contains).map {
            (time: samples.timestamps[$0], isMarker: StaleMarker.isMarker(samples.values[$0]))
        }
        let histogram = histograms.timestamps.lastIndex(where: range.contains).map {
            (time: histograms.timestamps[$0], isMarker: histograms.values[$0].isStaleMarker)
        }
        let last = (float?.time ?? .min) > (histogram?.time ?? .min) ? float : histogram
        self = last.map { $0.isMarker ? .stalenessMarker : .value } ?? .noSample
    }
}
