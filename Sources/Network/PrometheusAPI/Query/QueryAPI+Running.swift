internal import HTTPTypes
internal import Hummingbird
internal import MetricsModel
internal import Querying

/// The requests of this querier that run, and what the last ones cost.
extension QueryAPI {
    var runningRoutes: [Route] {
        let id = Route.Parameter("id", "the `id` in the list", example: "1")
        let limit = Route.Parameter("limit", "entries in the answer; 20 without it")
        let answer = (
            active: "`data` lists the requests, the oldest first; durations are in seconds",
            top:
                "`data` lists the texts that took the most CPU time first; durations are in seconds",
            cancel: "the request ends, and its client gets an error"
        )
        return [
            route(
                "status/active_queries",
                by: [.get],
                showsOnlyVisible: false,
                "Lists the tenant's queries that run or wait in this querier.",
                answer: answer.active
            ) { context, _ in activeQueries(try Self.own(context)) },
            route(
                "status/top_queries",
                by: [.get],
                showsOnlyVisible: false,
                "Lists what the tenant's last queries cost in this querier.",
                parameters: [limit],
                answer: answer.top
            ) { context, parameters in try topQueries(parameters, try Self.own(context)) },
            route(
                "status/active_queries/cancel",
                by: [.post],
                showsOnlyVisible: false,
                "Ends one of the tenant's queries.",
                parameters: [id],
                answer: answer.cancel
            ) { context, parameters in try cancel(parameters, try Self.own(context)) },
            operatorRoute(
                "",
                by: .get,
                "Lists the queries of all tenants that run or wait in this querier.",
                answer: answer.active
            ) { _, _ in activeQueries { _ in true } },
            operatorRoute(
                "/top",
                by: .get,
                "Lists what the last queries of all tenants cost in this querier.",
                parameters: [limit],
                answer: answer.top
            ) { _, parameters in try topQueries(parameters) { _ in true } },
            operatorRoute(
                "/cancel",
                by: .post,
                "Ends a query of any tenant.",
                parameters: [id],
                answer: answer.cancel
            ) { _, parameters in try cancel(parameters) { _ in true } },
        ]
    }

    private func operatorRoute(
        _ path: String,
        by method: HTTPRequest.Method,
        _ summary: String,
        parameters: [Route.Parameter] = [],
        answer: String,
        _ handler: @escaping Handler
    ) -> Route {
        Route(
            [method],
            ["/querier/active_queries\(path)"],
            for: .operators,
            summary,
            parameters: parameters,
            answers: [200: answer]
        ) { try await self.answer($0, $1, handler) }
    }

    /// Whether a query belongs to tenants that the caller named.
    private static func own(
        _ context: APIContext
    ) throws(TenantError) -> @Sendable (TenantSet) -> Bool {
        let tenants = Set(try context.tenants.tenants)
        return { tenants.isSuperset(of: $0.owners) }
    }

    private func activeQueries(_ isShown: (TenantSet) -> Bool) -> JSONBuffer {
        var json = JSONBuffer()
        json.raw("{\"status\":\"success\",\"data\":")
        json.list(querier.activeQueries.filter { isShown($0.subject.tenants) }) { json, query in
            json.raw("{\"id\":")
            json.integer(UInt64(query.id))
            json.raw(query.queued == nil ? ",\"state\":\"waiting\"" : ",\"state\":\"running\"")
            json.field("duration", query.age)
            json.field("queued", query.queued ?? query.age)
            json.field("cpu", query.computed)
            json.raw(",\"samples\":")
            json.integer(UInt64(query.samples))
            json.raw(",\"memory_bytes\":")
            json.integer(UInt64(max(0, query.memory)))
            json.subject(query.subject)
            json.raw("}")
        }
        json.raw("}")
        return json
    }

    private func topQueries(
        _ parameters: QueryParameterReader,
        _ isShown: (TenantSet) -> Bool
    ) throws -> JSONBuffer {
        let limit = try parameters.count("limit", in: 0...Self.maximumListed, default: 20)
        var json = JSONBuffer()
        json.raw("{\"status\":\"success\",\"data\":")
        json.list(Array(querier.costs(where: isShown).prefix(limit))) { json, cost in
            json.raw("{\"count\":")
            json.integer(UInt64(cost.count))
            json.field("cpu", cost.computed)
            json.field("duration", cost.duration)
            json.field("longest", cost.longest)
            json.subject(cost.subject)
            json.raw("}")
        }
        json.raw("}")
        return json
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
        var json = JSONBuffer()
        json.raw("{\"status\":\"success\"}")
        return json
    }
}

extension JSONBuffer {
    /// Adds a duration in seconds.
    fileprivate mutating func field(_ name: String, _ duration: Duration) {
        raw(json: ",\"\(name)\":")
        seconds(duration)
    }

    fileprivate mutating func subject(_ subject: QuerySubject) {
        raw(",\"kind\":")
        string(subject.kind)
        raw(",\"tenant\":")
        string(subject.tenants.text)
        if let tenant = subject.tenants.ruleTenant {
            raw(",\"rule_tenant\":")
            string(tenant.name)
        }
        raw(",\"query\":")
        string(subject.text)
        for (name, time) in [("start", subject.start), ("end", subject.end)]
        where time != .min && time != .max {
            raw(json: ",\"\(name)\":")
            timestamp(time)
        }
        if subject.step > 0 { field("step", .milliseconds(subject.step)) }
        for (name, value) in subject.origin.fields {
            raw(json: ",\"\(name)\":")
            string(value)
        }
    }
}
