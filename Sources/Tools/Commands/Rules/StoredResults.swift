internal import MetricsModel
internal import PromQL
internal import QueryClient
internal import Ruling

/// The timestamps of the results that a server already has for a recording rule.
///
/// The evaluation times of a group depend on the names of its file and of the group. So the stored results of a rule may
/// lie between the evaluation times of a backfill, and writing both would double each `sum_over_time`.
struct StoredResults {
    /// The timestamps of each series in milliseconds since the Unix epoch, ascending.
    private var timestamps: [Labels: [Int64]] = [:]
    /// The evaluation interval in milliseconds.
    private let interval: Int64

    /// Reads the results from one interval before `times` to the end of `times`.
    init(
        of rule: Rule,
        interval: Int64,
        in times: ClosedRange<Int64>,
        on server: SeriesServer
    ) async throws {
        self.interval = interval
        let selector = VectorSelector(
            name: "",
            matchers: rule.recordedLabels(of: .empty).pairs.map {
                LabelMatcher(name: $0.name, equals: $0.value)
            },
            sourceRange: SourceRange(start: 0, end: 0)
        )
        let length = times.upperBound - times.lowerBound + interval
        let answer = try await server.evaluate(
            "\(PromQL.Expression.vectorSelector(selector))[\(length)ms]",
            from: times.upperBound,
            through: times.upperBound,
            step: interval
        )
        for series in answer.series { timestamps[series.labels] = series.timestamps }
    }

    /// Returns the samples that have no stored result less than one interval before them.
    ///
    /// - Parameter samples: The new samples of the series, in order of time.
    func missing(_ samples: [Sample], of labels: Labels) -> [Sample] {
        var stored = (timestamps[labels] ?? [])[...]
        return samples.filter { sample in
            stored = stored.drop { $0 <= sample.timestamp - interval }
            return stored.first ?? .max >= sample.timestamp
        }
    }
}
