internal import HTTPTypes
internal import Hummingbird
internal import JSONCoding
internal import MetricsModel
internal import Querying

/// Routes for the running requests of this querier, and for the costs of recent ones.
extension QueryAPI {
    var runningRoutes: [Route] {
        let id = Route.Parameter(
            "id",
            "the query's `id` in the list of active queries",
            example: "1"
        )
        let limit = Route.Parameter("limit", "maximum number of entries; 20 by default")
        let answer = (
            active: "`data` lists the requests, the oldest first; durations are in seconds",
            top:
                "`data` lists the queries by CPU time, highest first; durations are in seconds",
            cancel: "the query is cancelled, and the client that sent it gets an error"
        )
        return [
            route(
                "status/active_queries",
                by: [.get],
                showsOnlyVisible: false,
                "Lists the tenant's running and queued queries in this querier.",
                answer: answer.active
            ) { context, _ in activeQueries(try Self.own(context)) },
            route(
                "status/top_queries",
                by: [.get],
                showsOnlyVisible: false,
                "Lists the cost of the tenant's recent queries in this querier.",
                parameters: [limit],
                answer: answer.top
            ) { context, parameters in try topQueries(parameters, try Self.own(context)) },
            route(
                "status/active_queries/cancel",
                by: [.post],
                showsOnlyVisible: false,
                "Cancels one of the tenant's queries.",
                parameters: [id],
                answers: [
                    200: answer.cancel,
                    404: "the tenant has no query with this `id` in this querier",
                ]
            ) { context, parameters in try cancel(parameters, try Self.own(context)) },
            operatorRoute(
                "",
                by: .get,
                "Lists the running and queued queries of all tenants in this querier.",
                answers: [200: answer.active]
            ) { _, _ in activeQueries { _ in true } },
            operatorRoute(
                "/top",
                by: .get,
                "Lists the cost of all tenants' recent queries in this querier.",
                parameters: [limit],
                answers: [200: answer.top]
            ) { _, parameters in try topQueries(parameters) { _ in true } },
            operatorRoute(
                "/cancel",
                by: .post,
                "Cancels a query of any tenant.",
                parameters: [id],
                answers: [200: answer.cancel, 404: "this querier has no query with this `id`"]
            ) { _, parameters in try cancel(parameters) { _ in true } },
        ]
    }

    private func operatorRoute(
        _ path: String,
        by method: HTTPRequest.Method,
        _ summary: String,
        parameters: [Route.Parameter] = [],
        answers: KeyValuePairs<Int, String>,
        _ handler: @escaping Handler
    ) -> Route {
        Route(
            [method],
            ["/querier/active_queries\(path)"],
            for: .operators,
            summary,
            parameters: parameters,
            answers: answers
        ) { try await self.answer($0, $1, handler) }
    }

    /// Returns a predicate that tells whether a query belongs to the caller.
    ///
    /// The predicate takes the tenants of a query. It returns true if all of their ``TenantSet/owners`` are among the
    /// tenants that the caller's request names.
    private static func own(
        _ context: APIContext
    ) throws(TenantError) -> @Sendable (TenantSet) -> Bool {
        let tenants = Set(try context.tenants.tenants)
        return { tenants.isSuperset(of: $0.owners) }
    }

    private func activeQueries(_ isShown: (TenantSet) -> Bool) -> JSONBuffer {
        let queries = querier.activeQueries.filter { isShown($0.subject.tenants) }.map { query in
            let state: JSON = [
                "id": query.id,
                "state": query.queued == nil ? "waiting" : "running",
                "duration": JSON.seconds(query.age),
                "queued": JSON.seconds(query.queued ?? query.age),
                "cpu": JSON.seconds(query.computed),
                "samples": query.samples,
                "memory_bytes": max(0, query.memory),
            ]
            return state.appending(query.subject.json)
        }
        return .success(.array(queries))
    }

    private func topQueries(
        _ parameters: QueryParameterReader,
        _ isShown: (TenantSet) -> Bool
    ) throws -> JSONBuffer {
        let limit = try parameters.count("limit", in: 0...Self.maximumListed, default: 20)
        let queries = querier.costs(where: isShown).prefix(limit).map { cost in
            let totals: JSON = [
                "count": cost.count, "cpu": JSON.seconds(cost.computed),
                "duration": JSON.seconds(cost.duration), "longest": JSON.seconds(cost.longest),
            ]
            return totals.appending(cost.subject.json)
        }
        return .success(.array(queries))
    }

    private func cancel(
        _ parameters: QueryParameterReader,
        _ isAllowed: (TenantSet) -> Bool
    ) throws -> JSONBuffer {
        guard let id = parameters.text("id").flatMap({ Int($0) }) else {
            throw APIError.badParameter("id", "it is not a number")
        }
        guard querier.cancel(id, if: isAllowed) else {
            throw APIError(.notFound, "no query with the id \(id) runs here")
        }
        return JSONBuffer(["status": "success"])
    }
}

extension QuerySubject {
    fileprivate var json: JSON {
        func time(_ time: Int64) -> JSON? { time == .min || time == .max ? nil : .timestamp(time) }
        let request: JSON = [
            "kind": kind,
            "tenant": tenants.text,
            "rule_tenant": tenants.ruleTenant?.name,
            "query": text,
            "start": time(start),
            "end": time(end),
            "step": step > 0 ? JSON.seconds(.milliseconds(step)) : nil,
        ]
        return request.appending(JSON(members: origin.fields.map { ($0, $1) }))
    }
}
