internal import HTTPTypes
internal import Hummingbird
internal import Querying
internal import Telemetry

/// Creates the trace span of a sampled request.
///
/// It runs after ``CallerMiddleware``, so that only admitted callers can ask for a trace. The span omits the URL,
/// because a URL may hold secrets.
struct TraceMiddleware: RouterMiddleware {
    let tracer: ProcessTracer
    let route: Route

    func handle(
        _ request: Request,
        context: APIContext,
        next: (Request, APIContext) async throws -> Response
    ) async throws -> Response {
        var headers = TraceHeaders()
        for field in request.headers { headers.add(field.name.canonicalName, field.value) }
        let span = tracer.request(
            "\(request.method.rawValue) \(route.paths[0])",
            of: context.requestedTenants?.text ?? "",
            headers: headers
        )
        guard let span else { return try await next(request, context) }
        span.set("http.request.method", request.method.rawValue)
        span.set("http.route", route.paths[0])
        span.set("client.address", context.peer)
        if let agent = request.headers[.userAgent] { span.set("user_agent.original", agent) }
        return try await traced(span) { _ in
            do {
                let response = try await next(request, context)
                span.set("http.response.status_code", response.status.code)
                if response.status.kind == .serverError { span.fail("\(response.status)") }
                return response
            } catch {
                span.set("http.response.status_code", route.failure(error, request).status.code)
                throw error
            }
        }
    }
}
