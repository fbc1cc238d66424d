package import ClusterInterface
internal import HTTPTypes
internal import Hummingbird
package import MetricsModel
internal import NIOCore
internal import PromQL
package import Querying
internal import Scheduling
package import Traffic

/// The query part of Prometheus' HTTP API, under the prefixes of Prometheus, Cortex and Mimir.
package struct QueryAPI: Sendable {
    let querier: Querier
    /// The per-tenant limits, including which PromQL features are enabled.
    let limits: LimitsTable
    let version: String
    /// Returns the current time in milliseconds since the Unix epoch.
    let now: @Sendable () -> Int64
    /// When the API was made, in milliseconds since the Unix epoch.
    let startTime: Int64
    /// The directories that hold long responses while clients read them, in order of preference.
    let spoolDirectories: [String]

    /// Whether the server offers the API for editing rules.
    package var canEditRules = false
    /// The template for the name of a service in traces; see the key `ui.traceService`.
    package var traceService = "{app}.{namespace}"
    package var traceServers = TraceServers()
    /// Lists the service level objectives of a tenant.
    package var objectives:
        @Sendable (TenantID) async throws -> [(namespace: String, objective: Objective)] = { _ in []
        }

    static let prefixes = Route.prefixes.map { "\($0)/api/v1" }

    /// - Parameter spoolDirectory: The directory that holds long responses while clients read them; nil for the
    ///   system's temporary directory.
    package init(
        querier: Querier,
        limits: LimitsTable,
        version: String,
        spoolDirectory: String? = nil,
        now: @escaping @Sendable () -> Int64
    ) {
        self.querier = querier
        self.limits = limits
        self.version = version
        self.now = now
        startTime = now()
        spoolDirectories = AnswerSpool.directories(spoolDirectory)
    }

    typealias Handler = @Sendable (APIContext, QueryParameterReader) async throws -> JSONBuffer
    typealias TextHandler =
        @Sendable (Request, APIContext, QueryParameterReader) async throws -> AnswerText

    /// Runs a handler whose response is JSON; see ``answer(_:_:with:)``.
    func answer(
        _ request: Request,
        _ context: APIContext,
        _ handler: @escaping Handler
    ) async throws -> Response {
        try await answer(request, context) { _, context, parameters in
            AnswerText(
                bytes: try await handler(context, parameters).completeBytes(),
                type: "application/json"
            )
        }
    }

    /// Runs a handler, and cancels it if the client goes away.
    func answer(
        _ request: Request,
        _ context: APIContext,
        with handler: @escaping TextHandler
    ) async throws -> Response {
        let parameters = try await QueryParameterReader(request, context, now: now())
        return try await whilePresent(request, context) {
            try await querier.repeatingIfCrowded {
                context.memory.dropText()
                return try await compressed(
                    try await handler(request, context, parameters),
                    request,
                    context
                )
            }
        }
    }

    /// Runs work for a client, and cancels it if the client goes away.
    func whilePresent(
        _ request: Request,
        _ context: APIContext,
        _ respond: @escaping @Sendable () async throws -> Response
    ) async throws -> Response {
        let named: @Sendable () async throws -> Response = {
            try await QueryOrigin.$current.withValue(QueryOrigin(request)) { try await respond() }
        }
        guard let client = context.client else { return try await named() }
        return try await client.whilePresent(on: context.executor, named)
    }

    /// Makes the response, compressed with the content coding that the client prefers.
    func compressed(
        _ text: AnswerText,
        _ request: Request,
        _ context: APIContext
    ) async throws -> Response {
        let bytes = text.bytes
        let tenants = context.requestedTenants ?? TenantSet(.anonymous)
        try checkSize(bytes.readableBytes, tenants)
        try context.memory.checkText()
        // Charge a long body to the request's memory, because the body stays in memory until it is compressed and
        // spooled.
        if bytes.readableBytes > AnswerSpool.memorySize {
            try context.memory.keepText(bytes.readableBytes)
        }
        var response = Response(status: .ok, headers: [.contentType: text.type])
        // Tell caches to store a separate copy of the response for each content coding.
        response.headers[.vary] = "Accept-Encoding"
        guard bytes.readableBytes >= ContentCoding.threshold,
            let coding = ContentCoding.preferred(in: request.headers[values: .acceptEncoding])
        else {
            response.body = ResponseBody(byteBuffer: bytes)
            return response
        }
        response.headers[.contentEncoding] = coding.rawValue
        response.body = try await querier.compute(for: tenants.tenants[0]) {
            ResponseBody(byteBuffer: try coding.compress(bytes, check: $0))
        }
        return response
    }

    /// The PromQL features that are enabled for the tenants of a request; the defaults if the request names no tenant.
    func features(for tenants: TenantSet?) -> QueryFeatures {
        tenants.map { QueryFeatures(of: $0, by: limits) }
            ?? QueryFeatures(named: limits.defaults.promqlFeatures)
    }

    @Sendable func instantQuery(
        _ context: APIContext,
        _ parameters: QueryParameterReader
    ) async throws -> JSONBuffer {
        let time = try parameters.time("time") ?? parameters.now
        return try await run(context, parameters, start: time, end: time, step: 0)
    }

    @Sendable func rangeQuery(
        _ context: APIContext,
        _ parameters: QueryParameterReader
    ) async throws -> JSONBuffer {
        let start = try parameters.requiredTime("start")
        let end = try parameters.requiredTime("end")
        guard end >= start else {
            throw APIError.badParameter("end", "end timestamp must not be before start time")
        }
        guard let step = try parameters.duration("step") else {
            throw APIError.badParameter("step", "cannot parse \"\" to a valid duration")
        }
        guard step > 0 else {
            throw APIError.badParameter(
                "step",
                "zero or negative query resolution step widths are not accepted. Try a positive integer"
            )
        }
        try checkLength(start, end, try context.tenants)
        try checkPoints(start, end, step, try context.tenants)
        return try await run(context, parameters, start: start, end: end, step: step)
    }

    private func run(
        _ context: APIContext,
        _ parameters: QueryParameterReader,
        start: Int64,
        end: Int64,
        step: Int64
    ) async throws -> JSONBuffer {
        let limit = try parameters.limit()
        let statistics = StatisticsJSON.Detail(parameter: parameters.text("stats"))
        let tenants = try context.tenants
        var query = QueryRequest(
            tenants: tenants,
            text: parameters.text("query") ?? "",
            start: start,
            end: end,
            step: step,
            timeout: try parameters.duration("timeout"),
            lookbackDelta: try parameters.duration("lookback_delta"),
            features: QueryFeatures(of: tenants, by: limits),
            countsSteps: statistics == .perStep,
            isTraced: try parameters.flag("trace"),
            allowsPartial: try parameters.flag("partial_response")
        )
        query.usesKeptResults = try !parameters.flag("nocache")
        if try parameters.flag("explain") {
            return PlanJSON.answer(try await querier.explain(query))
        }
        return try await querier.query(
            query,
            // The result takes 3/5 as much memory as its JSON text. Both are in memory at the same time, so together
            // they need 8/5 of the JSON size.
            size: { ResultJSON.capacity($0, limit: limit) / 5 * 8 },
            write: { [memory = context.memory] result, check in
                // Set the task-local value again, because a large result is written outside the request's task.
                try RequestMemory.$current.withValue(memory) {
                    try ResultJSON.write(result, limit: limit, statistics: statistics, check: check)
                }
            }
        )
    }

    @Sendable func series(
        _ context: APIContext,
        _ parameters: QueryParameterReader
    ) async throws -> JSONBuffer {
        let selectors = try parameters.selectors()
        guard !selectors.isEmpty else {
            throw APIError(.badData, "no match[] parameter provided")
        }
        let found = try await querier.lists.series(try list(selectors, context, parameters))
        return ListJSON.write(
            found.value,
            limit: try parameters.limit(),
            warnings: try found.warnings + rangeWarnings(parameters, context),
            size: { $0.key.count + 2 },
            element: { $0.labels($1) }
        )
    }

    @Sendable func labelNames(
        _ context: APIContext,
        _ parameters: QueryParameterReader
    ) async throws -> JSONBuffer {
        let found = try await querier.lists.labelNames(
            try list(try parameters.selectors(), context, parameters)
        )
        return ListJSON.write(
            found.value,
            limit: try parameters.limit(),
            warnings: try found.warnings + rangeWarnings(parameters, context)
        )
    }

    @Sendable func labelValues(
        _ context: APIContext,
        _ parameters: QueryParameterReader
    ) async throws -> JSONBuffer {
        // The router does not decode parts of the path.
        let escaped = FormParameters.decode(pathPart: try context.parameters.require("name"))
        guard let name = EscapedLabelName.unescape(escaped), !name.isEmpty else {
            throw APIError(.badData, "invalid label name: \"\(escaped)\"")
        }
        let found = try await querier.lists.labelValues(
            name,
            try list(try parameters.selectors(), context, parameters)
        )
        return ListJSON.write(
            found.value,
            limit: try parameters.limit(),
            warnings: try found.warnings + rangeWarnings(parameters, context)
        )
    }

    private func list(
        _ selectors: [[LabelMatcher]],
        _ context: APIContext,
        _ parameters: QueryParameterReader
    ) throws -> ListRequest {
        let limit = try parameters.limit()
        return ListRequest(
            of: try context.tenants,
            matching: selectors,
            in: try range(parameters, context),
            // Fetch one entry more than the limit, to detect whether the list is truncated.
            limit: (1..<Int.max).contains(limit) ? limit + 1 : nil,
            partial: try parameters.partialAnswer()
        )
    }
}

extension QueryOrigin {
    /// Reads the origin of a query from the request headers: the user agent, and Grafana's dashboard and panel IDs.
    fileprivate init(_ request: Request) {
        self.init()
        userAgent = request.headers[.userAgent] ?? ""
        dashboard = Self.dashboardHeader.flatMap { request.headers[$0] } ?? ""
        panel = Self.panelHeader.flatMap { request.headers[$0] } ?? ""
        isOverview = Self.overviewHeader.map { request.headers.contains($0) } ?? false
    }

    private static let dashboardHeader = HTTPField.Name("X-Dashboard-Uid")
    private static let panelHeader = HTTPField.Name("X-Panel-Id")
    /// The header with which the web interface marks a query that only gives an overview of the stored data.
    ///
    /// Such a query does not count as a use of the metrics that it reads.
    private static let overviewHeader = HTTPField.Name("X-Engram-Overview")
}
