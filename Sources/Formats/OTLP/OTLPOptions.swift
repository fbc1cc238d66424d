/// How metrics of OpenTelemetry become series; most options and their defaults are those of Prometheus.
package struct OTLPOptions: Sendable {
    package var translationStrategy = TranslationStrategy.underscoreEscapingWithSuffixes
    /// Attributes of a resource that become labels of all its series.
    package var promotedResourceAttributes: [String] = []
    package var promotesAllResourceAttributes = false
    /// Attributes that are never promoted.
    package var ignoredResourceAttributes: [String] = []
    /// Whether `target_info` also has the three attributes that `job` and `instance` are made of.
    package var keepsIdentifyingResourceAttributes = false
    /// Whether histograms with explicit bounds become native histograms with custom buckets.
    package var convertsHistogramsToNHCB = false
    /// Whether the name, version, schema and attributes of a scope become labels.
    package var promotesScopeMetadata = false
    /// Whether the escaped label name `_a` becomes `key_a`.
    package var sanitizesLeadingUnderscores = true
    /// Whether the label name `a..b` is escaped as `a__b`, not `a_b`.
    package var preservesMultipleUnderscores = true
    /// Whether series get the labels `__type__` and `__unit__`.
    package var addsTypeAndUnitLabels = false
    /// Whether series of deltas get the label `__temporality__="delta"`, which Prometheus does not have.
    package var marksDeltas = true
    /// Whether the translator identifies the sender of each data point.
    ///
    /// If so, series marked as deltas get the label `__sender__` with a hash of their resource, and
    /// ``OTLPCounts/senders`` is filled.
    package var marksSenders = false
    /// Whether a cumulative series gets an extra sample of 0 at its start time.
    ///
    /// The sample is added only if the start time is at most five minutes before the data point.
    package var addsZeroAtStart = false
    /// The lookback delta of queries; `target_info` gets two samples per lookback delta.
    package var lookbackMilliseconds: Int64 = 300_000
    /// The latest timestamp that the distributor accepts, in milliseconds.
    ///
    /// Later points will be refused, so no `target_info` samples are added for them.
    package var latestTime = Int64.max
    /// The names of labels that will be removed later; deltas that differ only in these labels are added up.
    package var droppedLabels: [String] = []

    package init() {}
}

/// How the names of metrics and labels are translated.
package enum TranslationStrategy: String, Sendable, CaseIterable {
    case underscoreEscapingWithSuffixes = "UnderscoreEscapingWithSuffixes"
    case underscoreEscapingWithoutSuffixes = "UnderscoreEscapingWithoutSuffixes"
    case noUTF8EscapingWithSuffixes = "NoUTF8EscapingWithSuffixes"
    case noTranslation = "NoTranslation"

    /// Whether characters that are invalid in classic Prometheus names are replaced by underscores.
    var escapes: Bool {
        self == .underscoreEscapingWithSuffixes || self == .underscoreEscapingWithoutSuffixes
    }

    /// Whether the unit and the type are appended to the name of a metric.
    var addsSuffixes: Bool {
        self == .underscoreEscapingWithSuffixes || self == .noUTF8EscapingWithSuffixes
    }
}
