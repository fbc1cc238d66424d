internal import Hummingbird
internal import MetricsModel
internal import PromQL
internal import Querying

/// Exact counts of series, labels and values: Prometheus' `status/tsdb` and Mimir's `cardinality/…`.
extension QueryAPI {
    /// The maximum number of entries in a list of the response.
    ///
    /// ``QueryingSettings`` has separate limits on how much data is counted.
    static let maximumListed = 1_000_000
    /// The length of the counted range if `start` is missing, in milliseconds: one day.
    static let countedSpan: Int64 = 86_400_000
    /// The default length of the range for `count_method=active`, in milliseconds.
    ///
    /// As in Mimir, a series is active for 20 minutes after a sample.
    static let activeSpan: Int64 = 1_200_000

    var cardinalityRoutes: [Route] {
        let selector = Route.Parameter(
            "selector",
            "only series that match it, such as `{job=\"api\"}`"
        )
        let method = Route.Parameter(
            "count_method",
            "sets the range if `start` is missing: `inmemory` is the last 24 hours, `active` the last 20 minutes"
        )
        let limit = Route.Parameter(
            "limit",
            "maximum entries per list, up to 1,000,000; 20 by default"
        )
        return [
            route(
                "status/tsdb",
                "Counts series and label pairs, and ranks metrics, labels and pairs by their number of series.",
                parameters: [
                    .countedStart, .end, selector,
                    .init("limit", "maximum entries per list, up to 1,000,000; 10 by default"),
                ],
                answer: """
                    `data` as in Prometheus, plus `countedRange`, the time range that the counts cover, in \
                    milliseconds
                    """,
                seriesStatistics
            ),
            route(
                "cardinality/label_names",
                "Ranks label names by their number of values.",
                parameters: [.countedStart, .end, selector, method, limit],
                answer: "JSON as in Mimir, not wrapped in `data`",
                labelNameCounts
            ),
            route(
                "cardinality/label_values",
                "Ranks the values of labels by their number of series.",
                parameters: [
                    .init("label_names[]", "the label; repeat it for several", example: "job"),
                    .countedStart, .end, selector, method, limit,
                ],
                answer: "JSON as in Mimir, not wrapped in `data`",
                labelValueCounts
            ),
            route(
                "cardinality/active_series",
                "Lists the series that have samples in a time range.",
                parameters: [
                    .init("selector", "a selector for the series to list", example: "up"),
                    .init(
                        "start",
                        "the start of the time range; by default 20 minutes before `end` or now, whichever is earlier"
                    ),
                    .end, .limit,
                ],
                answer: "`data` lists the labels of each series",
                activeSeries
            ),
            route(
                "cardinality/metric_use",
                showsOnlyVisible: false,
                "Tells when each metric was last queried through this querier.",
                parameters: [
                    .init(
                        "metric_names[]",
                        """
                        a metric name to test against the regular expressions of past queries; a match also counts as \
                        a use of the metric. Repeat the parameter for several names
                        """
                    )
                ],
                answer:
                    """
                    `data.metrics` has the time of each metric's last use. A metric that is not listed has not been \
                    queried by name since the time in `data.since`
                    """,
                metricUse
            ),
        ]
    }

    @Sendable private func seriesStatistics(
        _ context: APIContext,
        _ parameters: QueryParameterReader
    ) async throws -> JSONBuffer {
        let range = try parameters.countedRange(span: Self.countedSpan)
        let limit = try parameters.count("limit", in: 1...Self.maximumListed, default: 10)
        let statistics = try await querier.cardinality.seriesStatistics(
            of: try context.tenants,
            matching: try parameters.selector() ?? [],
            in: range,
            limit: limit
        )
        return CardinalityJSON.answer(statistics, countedIn: range)
    }

    @Sendable private func labelNameCounts(
        _ context: APIContext,
        _ parameters: QueryParameterReader
    ) async throws -> JSONBuffer {
        let counts = try await querier.cardinality.labelNameCounts(
            of: try context.tenants,
            matching: try parameters.selector() ?? [],
            in: try countedRange(parameters),
            limit: try parameters.count("limit", in: 0...Self.maximumListed, default: 20)
        )
        return CardinalityJSON.answer(counts)
    }

    @Sendable private func labelValueCounts(
        _ context: APIContext,
        _ parameters: QueryParameterReader
    ) async throws -> JSONBuffer {
        let names = parameters.all("label_names[]")
        guard !names.isEmpty, names.allSatisfy({ !$0.isEmpty }) else {
            throw APIError.badParameter("label_names[]", "name at least one label")
        }
        let counts = try await querier.cardinality.labelValueCounts(
            names,
            of: try context.tenants,
            matching: try parameters.selector() ?? [],
            in: try countedRange(parameters),
            limit: try parameters.count("limit", in: 0...Self.maximumListed, default: 20)
        )
        return CardinalityJSON.answer(counts)
    }

    @Sendable private func metricUse(
        _ context: APIContext,
        _ parameters: QueryParameterReader
    ) async throws -> JSONBuffer {
        let names = parameters.all("metric_names[]")
        let uses = try await querier.metricUses(of: try context.tenants, names)
        var json = JSONBuffer()
        json.raw("{\"status\":\"success\",\"data\":{\"since\":")
        json.timestamp(uses.since)
        json.raw(",\"metrics\":")
        json.list(uses.times.sorted { $0.key < $1.key }) { json, use in
            json.raw("{\"name\":")
            json.string(use.key.string)
            json.raw(",\"time\":")
            json.timestamp(use.value)
            json.raw("}")
        }
        json.raw("}}")
        return json
    }

    @Sendable private func activeSeries(
        _ context: APIContext,
        _ parameters: QueryParameterReader
    ) async throws -> JSONBuffer {
        guard let selector = try parameters.selector() else {
            throw APIError.badParameter("selector", "it is required, such as {job=\"api\"}")
        }
        let found = try await querier.cardinality.countedLabels(
            of: try context.tenants,
            matching: selector,
            in: try parameters.countedRange(span: Self.activeSpan)
        )
        return ListJSON.write(
            found.value,
            limit: try parameters.limit(),
            warnings: found.warnings,
            size: { $0.key.count + 2 },
            element: { $0.labels($1) }
        )
    }

    private func countedRange(_ parameters: QueryParameterReader) throws -> TimeRange {
        switch parameters.text("count_method") {
        case nil, "inmemory": return try parameters.countedRange(span: Self.countedSpan)
        case "active": return try parameters.countedRange(span: Self.activeSpan)
        case let method?:
            throw APIError.badParameter(
                "count_method",
                "\"\(method)\" is neither inmemory nor active"
            )
        }
    }
}

extension Route.Parameter {
    fileprivate static let countedStart = Self(
        "start",
        "the start of the time range; by default 24 hours before `end` or now, whichever is earlier"
    )
}

extension QueryParameterReader {
    /// The range from the parameter `start` to the parameter `end`, which are both included.
    ///
    /// If `start` is missing, the range begins `span` milliseconds before the earlier of `end` and the current time. If
    /// `end` is missing, the range has no end.
    fileprivate func countedRange(span: Int64) throws -> TimeRange {
        let end = try time("end") ?? .max
        let (last, overflows) = min(end, now).subtractingReportingOverflow(span)
        let start = try time("start") ?? (overflows ? .min : last)
        guard end >= start else {
            throw APIError.badParameter("end", "end timestamp must not be before start time")
        }
        return TimeRange(start: start, end: end == .max ? .max : end + 1)
    }

    /// Reads an integer parameter that must be within `range`; returns the default if it is missing.
    func count(
        _ name: String,
        in range: ClosedRange<Int>,
        default standard: Int
    ) throws -> Int {
        guard let text = text(name) else { return standard }
        guard let count = Int(text), range.contains(count) else {
            throw APIError.badParameter(
                name,
                "\"\(text)\" is not a number from \(range.lowerBound) to \(range.upperBound)"
            )
        }
        return count
    }

    /// The matchers of `selector`; empty for `{}`, nil without the parameter.
    fileprivate func selector() throws -> [LabelMatcher]? {
        guard let text = text("selector") else { return nil }
        guard text.contains(where: { $0 != "{" && $0 != "}" && $0 != " " }) else { return [] }
        return try selector(text, of: "selector").matchers
    }
}
