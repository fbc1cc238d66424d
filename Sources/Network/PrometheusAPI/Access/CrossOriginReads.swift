internal import HTTPTypes
internal import Hummingbird

/// Lets scripts on web pages of some origins read responses (CORS, in the Fetch standard).
struct CrossOriginReads: RouterMiddleware {
    /// The allowed origins, such as `https://grafana.example`; `*` is every origin.
    let origins: [String]

    func handle(
        _ request: Request,
        context: APIContext,
        next: (Request, APIContext) async throws -> Response
    ) async throws -> Response {
        guard let origin = allowed(request.headers[.origin]) else {
            return varying(try await next(request, context))
        }
        var response: Response
        if request.method == .options, request.headers[.accessControlRequestMethod] != nil {
            // This is a CORS preflight request.
            response = Response(status: .noContent)
            response.headers[.accessControlAllowMethods] = "GET, HEAD, POST"
            response.headers[.accessControlAllowHeaders] =
                request.headers[.accessControlRequestHeaders]
            response.headers[.accessControlMaxAge] = "600"
        } else {
            response = try await next(request, context)
            response.headers[.accessControlExposeHeaders] = "Date, Retry-After"
        }
        response.headers[.accessControlAllowOrigin] = origin
        return varying(response)
    }

    private var allowsAll: Bool { origins.contains("*") }

    /// The value for `Access-Control-Allow-Origin`; nil if the origin is not allowed.
    private func allowed(_ origin: String?) -> String? {
        guard let origin else { return nil }
        if allowsAll { return "*" }
        return origins.contains(origin.lowercased()) ? origin : nil
    }

    /// Tells caches that the response depends on the origin.
    private func varying(_ response: Response) -> Response {
        guard !allowsAll else { return response }
        var response = response
        response.headers.append(HTTPField(name: .vary, value: "Origin"))
        return response
    }
}
