internal import JSONCoding
internal import MetricsModel
internal import Querying
internal import Scheduling
internal import Traffic

extension QueryAPI {
    /// The approximate ratio of the memory that parsed JSON takes to the size of its text.
    private static let parsedSize = 6

    /// The trace search route.
    ///
    /// It refuses access tokens that are restricted by a selector, because traces have no labels to match against.
    var traceRoutes: [Route] {
        [
            route(
                "services/traces",
                for: .tenant,
                showsOnlyVisible: false,
                "Searches the tenant's Jaeger for a service, and returns the slowest traces or, with failed=1, the latest failed ones.",
                parameters: [
                    .init("service", "the name of the service in Jaeger", example: "cart.shop"),
                    .init(
                        "failed",
                        "`1` returns the latest failed traces instead of the slowest traces"
                    ),
                ]
                    + Self.serviceTimes,
                answer:
                    "`data` lists the traces by `id`. `time` and `seconds` are the start and the duration of the searched service's span, and `cause` is the service that caused the error or took the most time. `data` is null if the tenant has no Jaeger",
                traces
            )
        ]
    }

    @Sendable private func traces(
        _ context: APIContext,
        _ parameters: QueryParameterReader
    ) async throws -> JSONBuffer {
        guard let service = parameters.text("service"), (1...1024).contains(service.utf8.count)
        else {
            throw APIError.badParameter("service", "it needs a name of at most 1024 bytes")
        }
        let tenant = try context.tenants.tenants[0]
        let search = TraceSearch(
            of: service,
            in: try serviceRange(context, parameters),
            wantsFailures: try parameters.flag("failed")
        )
        // Waiting for Jaeger does not count against the tenant's concurrency limit for queries.
        let found = try await traceServers.withServer(of: tenant) { send in
            try await search.run { parameters in
                do {
                    let body = try await send(parameters) { [memory = context.memory] in
                        try memory.take(Self.parsedSize * $0, for: .queries)
                    }
                    return try await querier.compute(for: tenant) {
                        try search.summaries(in: body, check: $0)
                    }
                } catch let error
                    where
                    !(error is MemoryShortage || error is QueryError || error is CancellationError)
                {
                    throw APIError(.unavailable, "Jaeger cannot be searched: \(error)")
                }
            }
        }
        return .success(
            found?.traces.json ?? .null,
            warnings: found?.isPartial == true ? ["Jaeger may have slower traces."] : []
        )
    }
}
