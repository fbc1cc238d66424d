internal import HTTPTypes
internal import Hummingbird

/// Responds with 405 if a path does not accept the method of a request.
///
/// This middleware searches the routes only for requests that the router did not match. The alternative is to register
/// a 405 route for every other method of each path. That would add thousands of routes, and take a third of the startup
/// time.
struct OtherMethods: RouterMiddleware {
    typealias Context = APIContext

    let routes: [Route]

    func handle(
        _ request: Request,
        context: APIContext,
        next: (Request, APIContext) async throws -> Response
    ) async throws -> Response {
        let path = request.uri.path
        var methods: Set<HTTPRequest.Method> = []
        for route in routes where route.servedPaths.contains(where: { Self.matches(path, $0) }) {
            methods.formUnion(route.methods)
        }
        guard !methods.isEmpty else { return try await next(request, context) }
        if methods.contains(.get) { methods.insert(.head) }
        let list = methods.map(\.rawValue).sorted().joined(separator: ", ")
        var response = Response.text(
            "this path accepts only \(list)\n",
            status: .methodNotAllowed
        )
        response.headers[.allow] = list
        return response
    }

    /// Whether a path has the form of a route's path: `{name}` stands for one segment, `**` for the rest.
    static func matches(_ path: String, _ form: String) -> Bool {
        var parts = path.split(separator: "/")[...]
        for expected in form.split(separator: "/") {
            if expected == "**" { return true }
            guard let part = parts.popFirst(), expected.hasPrefix("{") || part == expected else {
                return false
            }
        }
        return parts.isEmpty
    }
}
