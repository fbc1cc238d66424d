internal import HTTPTypes
internal import Hummingbird
internal import JSONCoding

/// Answers the requests that InfluxDB clients send before they write; the responses are constant, and need no tenant.
///
/// Clients send these requests to `/query` and `/health`, but those paths belong to other routes. This type is
/// therefore a middleware, which intercepts the requests before they reach those routes.
struct InfluxFirstCalls: RouterMiddleware {
    private static let maximumSize = 4096

    static var routes: [Route] {
        [
            Route(
                [.get, .post],
                ["/influx/query"],
                for: .anyone,
                "Accepts an InfluxDB client's statements to create and list databases, but does nothing.",
                parameters: [
                    .init("q", "`CREATE DATABASE …` or `SHOW DATABASES`", example: "SHOW+DATABASES")
                ],
                answers: [200: "the result is empty", 400: "`q` is not a supported statement"]
            ) { request, context in
                // Limit the size, because the request needs no authentication and is parsed on the event loop.
                guard request.uri.string.utf8.count <= maximumSize,
                    let body = try await context.memory.body(of: request, limit: maximumSize)
                else {
                    throw APIError(.badData, "the statement has more than \(maximumSize) bytes")
                }
                let short = Request(head: request.head, body: RequestBody(buffer: body))
                let text = try await QueryParameterReader(short, context, now: 0).text("q")
                guard let response = response(to: text ?? "") else {
                    throw APIError(.badData, "InfluxQL is not supported; query with PromQL")
                }
                return response
            },
            Route(
                [.get],
                ["/influx/health"],
                for: .anyone,
                "Tells a client of InfluxDB 2 that the server runs.",
                answers: [200: "JSON in which `status` is `pass`"]
            ) { _, _ in health },
        ]
    }

    func handle(
        _ request: Request,
        context: APIContext,
        next: (Request, APIContext) async throws -> Response
    ) async throws -> Response {
        switch request.uri.path {
        case "/health" where request.headers[.userAgent]?.hasPrefix("influx") == true:
            return Self.health
        case "/query" where request.uri.string.utf8.count <= Self.maximumSize:
            let text = FormParameters(urlOf: request, context).first("q")
            if let response = Self.response(to: text ?? "") { return response }
        default: break
        }
        return try await next(request, context)
    }

    private static var health: Response { .json(JSONBuffer(["name": "engram", "status": "pass"])) }

    private static func response(to statement: String) -> Response? {
        let start = statement.prefix(20).uppercased()
        guard start.hasPrefix("CREATE DATABASE") || start.hasPrefix("SHOW DATABASES") else {
            return nil
        }
        let result: JSON = ["statement_id": 0]
        return .json(JSONBuffer(["results": JSON.array([result])]))
    }
}
