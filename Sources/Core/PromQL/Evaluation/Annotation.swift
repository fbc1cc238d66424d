internal import MetricsModel

/// A warning or an info about the result of a query, without its position in the query.
struct Annotation: Hashable, Sendable {
    /// What an annotation reports.
    ///
    /// The messages are the same as in Prometheus, except for the kinds that are specific to Engram.
    enum Kind: Hashable, Sendable {
        case invalidQuantile(ByteString)
        case invalidRatio(ByteString, capped: ByteString)
        case badBucketLabel(ByteString)
        case sortInRangeQuery
        case possibleNonCounter(ByteString)
        case possibleNonCounterType(ByteString, metric: ByteString)
        case incompatibleTypes(operation: ByteString, left: ByteString, right: ByteString)
        case incompatibleBuckets(operation: ByteString)
        /// A window of one series contains both floats and histograms.
        case mixedKinds
        case mixedKindsInAggregation
        case mixedClassicAndNative
        case mixedSchemas
        case notACounter
        case notAGauge
        case conflictingResets(in: ByteString)
        case reconciledBounds(in: ByteString)
        case overlappingStartTime
        case ignoredHistogramsInRange
        case ignoredHistograms(aggregation: ByteString)
        case quantileIsNaN
        case quantileIsSkewed
        case fractionExcludesNaN
        /// The annotation for a ``MonotonicityFix``, whose details are appended when the message is formatted.
        case forcedMonotonicity
        /// The query treats a series of deltas as running totals; specific to Engram, see ``TotalSelectors``.
        case deltasAsTotals
        /// A window contains only one delta sample and is too short to derive a rate from that sample.
        ///
        /// This annotation is specific to Engram; see ``DeltaWindow/isTooShort``.
        case shortDeltaWindow
        /// An annotation that was received from another querier, which sends the message text instead of the kind.
        case told(ByteString, isWarning: Bool, hasDetails: Bool)
    }

    let kind: Kind
    /// The name of the affected metric, if the text mentions it; otherwise empty.
    let metricName: ByteString

    init(_ kind: Kind, metricName: String = "") {
        self.kind = kind
        self.metricName = ByteString(metricName)
    }

    static func invalidQuantile(_ value: Double) -> Annotation {
        Annotation(.invalidQuantile(ByteString(FloatText.general(value))))
    }

    static func invalidRatio(_ value: Double, capped: Double) -> Annotation {
        Annotation(
            .invalidRatio(
                ByteString(FloatText.general(value)),
                capped: ByteString(FloatText.general(capped))
            )
        )
    }

    var isWarning: Bool {
        switch kind {
        case .told(_, let isWarning, _): isWarning
        case .invalidQuantile, .invalidRatio, .badBucketLabel, .sortInRangeQuery,
            .incompatibleBuckets, .mixedKinds, .mixedKindsInAggregation, .mixedClassicAndNative,
            .mixedSchemas, .notACounter, .notAGauge, .conflictingResets, .overlappingStartTime,
            .deltasAsTotals, .shortDeltaWindow:
            true
        case .possibleNonCounter, .possibleNonCounterType, .incompatibleTypes,
            .forcedMonotonicity, .reconciledBounds, .ignoredHistogramsInRange,
            .ignoredHistograms, .quantileIsNaN, .quantileIsSkewed, .fractionExcludesNaN:
            false
        }
    }

    /// The message without occurrence counts and without the position in the query.
    var text: String { (isWarning ? "PromQL warning: " : "PromQL info: ") + body }

    var body: String {
        switch kind {
        case .told(let body, _, _): body.string
        case .invalidQuantile(let value):
            "quantile value should be between 0 and 1, got \(value)"
        case .invalidRatio(let value, let capped):
            "ratio value should be between -1 and 1, got \(value), capping to \(capped)"
        case .badBucketLabel(let value):
            "bucket label \"le\" is missing or has a malformed value of "
                + QuotedText.quote(value.string) + metric
        case .sortInRangeQuery:
            "sort is ineffective for range queries since results are always ordered by labels"
        case .possibleNonCounter(let name):
            "metric might not be a counter, name does not end in _total/_sum/_count/_bucket: "
                + QuotedText.quote(name.string)
        case .possibleNonCounterType(let type, let name):
            "metric might not be a counter, __type__ label is not set to \"counter\" or "
                + "\"histogram\", got \(QuotedText.quote(type.string)): \(QuotedText.quote(name.string))"
        case .forcedMonotonicity:
            "input to histogram_quantile needed to be fixed for monotonicity (see "
                + "https://prometheus.io/docs/prometheus/latest/querying/functions/"
                + "#histogram_quantile)" + metric
        case .deltasAsTotals:
            QueryPlan.deltasAsTotals + "; for their growth, apply increase or rate "
                + "directly to the selector, as in sum(increase(x[5m]))"
        case .shortDeltaWindow:
            QueryPlan.deltasAsTotals
                + ", and a window has only one of them, which covers a longer or shorter time; "
                + "use a window of at least two of the sender's intervals"
        default: histogramBody
        }
    }

    /// The texts of annotations about native histograms.
    private var histogramBody: String {
        switch kind {
        case .incompatibleTypes(let operation, let left, let right):
            "incompatible sample types encountered for binary operator "
                + "\(QuotedText.quote(operation.string)): \(left) \(operation) \(right)"
        case .incompatibleBuckets(let operation):
            "incompatible bucket layout encountered for binary operator \(operation)"
        case .mixedKinds:
            "encountered a mix of histograms and floats for metric name "
                + QuotedText.quote(metricName.string)
        case .mixedKindsInAggregation: "encountered a mix of histograms and floats for aggregation"
        case .mixedClassicAndNative:
            "vector contains a mix of classic and native histograms" + metric
        case .mixedSchemas:
            "vector contains a mix of histograms with exponential and custom buckets schemas for "
                + "metric name \(QuotedText.quote(metricName.string))"
        case .notACounter:
            "this native histogram metric is not a counter: \(QuotedText.quote(metricName.string))"
        case .notAGauge:
            "this native histogram metric is not a gauge: \(QuotedText.quote(metricName.string))"
        case .conflictingResets(let operation):
            "conflicting counter resets during histogram \(operation)"
        case .reconciledBounds(let operation):
            "mismatched custom buckets were reconciled during \(operation)"
        case .overlappingStartTime:
            "sample has start time that overlaps with previous sample timestamp for metric "
                + QuotedText.quote(metricName.string)
        case .ignoredHistogramsInRange:
            "ignored histograms in a range containing both floats and histograms for metric name "
                + QuotedText.quote(metricName.string)
        case .ignoredHistograms(let aggregation):
            "ignored histogram in \(aggregation) aggregation"
        case .quantileIsNaN:
            "input to histogram_quantile has NaN observations, result is NaN" + metric
        case .quantileIsSkewed:
            "input to histogram_quantile has NaN observations, result is skewed higher" + metric
        case .fractionExcludesNaN:
            "input to histogram_fraction has NaN observations, which are excluded from all "
                + "fractions" + metric
        default: ""
        }
    }

    private var metric: String {
        metricName.string.isEmpty ? "" : " for metric name \(QuotedText.quote(metricName.string))"
    }
}

extension HistogramNotes {
    /// Converts these ``HistogramNotes`` to annotations, skipping `incompatibleTypes` and `incompatibleBuckets`.
    func annotations(metricName: String) -> [Annotation] {
        let kinds: [(HistogramNotes, Annotation.Kind)] = [
            (.notACounter, .notACounter), (.notAGauge, .notAGauge),
            (.mixedSchemas, .mixedSchemas),
            (.conflictingResetsInAddition, .conflictingResets(in: "addition")),
            (.conflictingResetsInSubtraction, .conflictingResets(in: "subtraction")),
            (.conflictingResetsInAggregation, .conflictingResets(in: "aggregation")),
            (.boundsReconciledInAddition, .reconciledBounds(in: "addition")),
            (.boundsReconciledInSubtraction, .reconciledBounds(in: "subtraction")),
            (.boundsReconciledInAggregation, .reconciledBounds(in: "aggregation")),
            (.overlappingStartTime, .overlappingStartTime),
            (.quantileIsNaN, .quantileIsNaN), (.quantileIsSkewed, .quantileIsSkewed),
            (.fractionExcludesNaN, .fractionExcludesNaN),
        ]
        return kinds.filter { contains($0.0) }.map { _, kind in
            switch kind {
            // The messages of these kinds do not mention a metric. Omit the name, so that the annotations of different
            // metrics compare equal and are merged.
            case .conflictingResets, .reconciledBounds: Annotation(kind)
            default: Annotation(kind, metricName: metricName)
            }
        }
    }
}
