package import MetricsModel

/// Event counts that are stored at five-minute intervals, so that they outlive the series that they come from.
///
/// `docs/design/services.md` describes the format.
package struct Recording: Sendable {
    /// The ID of the recording, which is unique within a tenant.
    package let id: String
    /// The name of the series with the counts.
    let metric: String
    /// The selectors of the series that are counted.
    let sources: [[LabelMatcher]]
    var hasBuckets = false
    /// How far back the first ``RecordingRound`` records, in milliseconds.
    var reach = Int64.max
    /// How far back before each hour samples are needed to count that hour, in milliseconds.
    ///
    /// A query with `offset` needs such a lookback, for example. The value is a whole number of hours. The samples in
    /// the lookback are treated as samples of the hour, so the hour is recorded even if it has no samples of its own.
    var lookback: Int64 = 0
    /// Counts the events from the raw series of ``sources``, without using any recording.
    let countSent: @Sendable (Slots, any TrafficStorage) async throws -> TrafficCounts

    /// The time between recorded samples in milliseconds; each sample holds the events of the preceding interval.
    static let interval = 5 * Slots.minute
    static let prefix = "engram:recorded:"
    /// The metric that stores, at the end of each recorded hour, the number of source samples in that hour.
    static let hoursName = prefix + "hours"
    /// At the end of each recorded hour, this metric has the ``SeriesSummary`` of the series that were counted.
    static let seriesName = prefix + "series"
    /// The metric that has a sample for each completed ``RecordingRound``, at the time when the round began.
    static let roundsName = prefix + "rounds"
    /// The values of this metric are the versions of the days that the recorder has checked; see ``UncheckedDays``.
    static let daysName = prefix + "days"
    /// The name of the metric that has a sample at the end of each hour whose counts may be wrong, and the name of the
    /// label that holds the reason.
    static let doubts = (name: prefix + "doubts", label: "text")
    static let idLabel = "engram_recording"
    /// The label that holds the pass number; each write of an hour's counts is a separate pass.
    ///
    /// A sample cannot be overwritten, so a correction is written as a difference in a new pass. Readers sum all
    /// passes.
    static let passLabel = "engram_pass"
    /// The labels for the bounds of a ``Bucket``; `le` is not used, because it would imply that the buckets are
    /// cumulative.
    static let boundLabels = (lower: "above", upper: "up_to")

    /// The recordings that are written for a tenant for which `limits.recordServices` is enabled.
    package static let ofMesh: [Recording] = [
        Measure.requests, .connections, .failedConnections, .tcpBytes, .durations, .durationSum,
    ].map { measure in
        Recording(
            id: measure.rawValue,
            metric: name(of: measure),
            sources: MetricKind.istio.metrics(of: measure).map { [.metric($0.name)] },
            hasBuckets: measure.hasBuckets
        ) { slots, storage in
            try await TrafficCounter(storage: storage).countSent(
                TrafficSelection(kind: .istio, measure: measure),
                in: slots
            )
        }
    }

    static func name(of measure: Measure) -> String { prefix + measure.rawValue }

    /// The selectors of all series that the recorder writes for this recording.
    package var ownSelectors: [[LabelMatcher]] {
        [metric, Self.hoursName, Self.seriesName, Self.roundsName, Self.daysName, Self.doubts.name]
            .map(selector)
    }

    /// Selects the series of a metric that belong to this recording.
    func selector(_ metric: String) -> [LabelMatcher] { Self.selector(metric, id: id) }

    static func selector(_ metric: String, id: String) -> [LabelMatcher] {
        [.metric(metric), LabelMatcher(name: Self.idLabel, equals: id)]
    }
}
