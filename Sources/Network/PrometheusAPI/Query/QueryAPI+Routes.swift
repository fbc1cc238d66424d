internal import HTTPTypes
internal import Hummingbird

extension QueryAPI {
    var routes: [Route] {
        [
            route(
                "query",
                "Evaluates a PromQL expression at one time.",
                parameters: [.query, .init("time", "the evaluation time; by default now")]
                    + Self.evaluation,
                answer: "`data` has `resultType` and `result`, as in Prometheus",
                instantQuery
            ),
            route(
                "query_range",
                "Evaluates a PromQL expression at each step of a time range.",
                parameters: [
                    .query,
                    .init("start", "the time of the first step", example: "2026-01-01T00:00:00Z"),
                    .init(
                        "end",
                        "the end of the range, inclusive",
                        example: "2026-01-01T01:00:00Z"
                    ),
                    .init(
                        "step",
                        "the time between steps, above 0; `limits.maxPointsPerSeries` limits the number of steps",
                        example: "60s"
                    ),
                ] + Self.evaluation,
                answer: "`data` has `resultType` and `result`, as in Prometheus",
                rangeQuery
            ),
            route(
                "query_exemplars",
                "Lists the exemplars of all series that the selectors of an expression match.",
                parameters: [.query, .start, .end],
                answer: "`data` lists `seriesLabels` and `exemplars` of each series",
                exemplars
            ),
            route(
                "series",
                "Lists the series that match a selector.",
                parameters: [
                    .init("match[]", "a selector; repeat it for several", example: "up"),
                    .start, .end, .limit, .partialResponse,
                ],
                answer: "`data` lists the labels of each series",
                series
            ),
            route(
                "labels",
                "Lists label names.",
                parameters: [.match, .start, .end, .limit, .partialResponse],
                answer: "`data` lists the names",
                labelNames
            ),
            route(
                "label/{name}/values",
                by: [.get],
                "Lists the values of a label.",
                parameters: [
                    .init(
                        "name",
                        "the label, in the path; names with special characters may be escaped as `U__…`",
                        example: "job"
                    ),
                    .match, .start, .end, .limit, .partialResponse,
                ],
                answer: "`data` lists the values",
                labelValues
            ),
            route(
                "metadata",
                by: [.get],
                showsOnlyVisible: false,
                "Lists type, help and unit of metrics.",
                parameters: [
                    .init("metric", "only this metric"),
                    .init("limit", "maximum number of metrics; by default all"),
                    .init("limit_per_metric", "maximum entries per metric; by default all"),
                    .init(
                        "start",
                        "the start of the time range whose blocks are read; by default a day before `end`"
                    ),
                    .init("end", "the end of the time range whose blocks are read; by default now"),
                ],
                answer: "`data` lists `type`, `help` and `unit` by metric",
                metadata
            ),
            route(
                "format_query",
                for: .optionalTenants,
                "Formats a PromQL expression.",
                parameters: [.query],
                answer: "`data` is the expression, on several lines if it is long",
                formatQuery
            ),
            route(
                "parse_query",
                for: .optionalTenants,
                "Parses a PromQL expression.",
                parameters: [.query],
                answer: "`data` is the syntax tree",
                parseQuery
            ),
        ]
    }

    /// The parameters that instant and range queries share.
    private static let evaluation: [Route.Parameter] = [
        .init("timeout", "the timeout of this query; it cannot exceed `querier.timeout`"),
        .init("lookback_delta", "a duration that overrides `querier.lookbackDelta` for this query"),
        .limit,
        .init(
            "stats",
            "`true` adds timings and sample counts; `all` also adds the counts of each step"
        ),
        .init("trace", "`1` adds a breakdown of where the query spent its time"),
        .init("explain", "`1` returns the query plan without running the query"),
        .init("nocache", "`1` bypasses the results cache"),
        .partialResponse,
    ]

    /// Makes a route under every API prefix, for an endpoint that answers only 200 or an error common to all routes.
    ///
    /// - Parameter answer: A description of the JSON response.
    func route(
        _ name: String,
        by methods: [HTTPRequest.Method] = [.get, .post],
        for access: Route.Access = .tenants,
        showsOnlyVisible: Bool = true,
        _ summary: String,
        parameters: [Route.Parameter] = [],
        answer: String,
        _ handler: @escaping Handler
    ) -> Route {
        route(
            name,
            by: methods,
            for: access,
            showsOnlyVisible: showsOnlyVisible,
            summary,
            parameters: parameters,
            answers: [200: answer],
            handler
        )
    }

    /// Makes a route that is served under every API prefix.
    func route(
        _ name: String,
        by methods: [HTTPRequest.Method] = [.get, .post],
        for access: Route.Access = .tenants,
        showsOnlyVisible: Bool = true,
        _ summary: String,
        parameters: [Route.Parameter] = [],
        answers: KeyValuePairs<Int, String>,
        _ handler: @escaping Handler
    ) -> Route {
        Route(
            methods,
            Self.paths(name),
            for: access,
            showsOnlyVisible: showsOnlyVisible,
            summary,
            parameters: parameters,
            answers: answers
        ) { try await self.answer($0, $1, handler) }
    }

    /// Returns the paths of an endpoint under the API prefixes of Prometheus, Cortex and Mimir.
    static func paths(_ name: String) -> [String] { prefixes.map { "\($0)/\(name)" } }
}

extension Route.Parameter {
    static let query = Self("query", "the PromQL expression", example: "up")
    static let match = Self(
        "match[]",
        "only series that match this selector; repeat it for several"
    )
    static let start = Self("start", "the start of the time range; by default unbounded")
    static let end = Self("end", "the end of the time range; by default unbounded")
    static let limit = Self("limit", "maximum number of results; 0, the default, is no limit")
    static let partialResponse = Self(
        "partial_response",
        "`1` returns a partial result with a warning, instead of an error, if too few ingesters respond"
    )
}
