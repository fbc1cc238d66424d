internal import JSONCoding
internal import MetricsModel
internal import Querying
internal import Scheduling
internal import Traffic

extension QueryAPI {
    /// The approximate number of bytes that one byte of JSON takes after parsing.
    private static let parsedSize = 6

    /// The trace search route; it refuses tokens with a selector, because traces have no labels to match against.
    var traceRoutes: [Route] {
        [
            route(
                "services/traces",
                for: .tenant,
                showsOnlyVisible: false,
                "Finds the slowest or the latest failed traces of a service in the tenant's Jaeger.",
                parameters: [
                    .init("service", "its name in Jaeger", example: "cart.shop"),
                    .init("failed", "`1` finds failed traces"),
                ]
                    + Self.serviceTimes,
                answer:
                    "`data` lists `id`, `time`, `seconds` and the service that is the `cause`; it is null if the tenant has no Jaeger",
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
