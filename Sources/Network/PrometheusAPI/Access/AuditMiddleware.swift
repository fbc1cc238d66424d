internal import AccessControl
internal import HTTPTypes
internal import Hummingbird
internal import Logging
internal import Querying

/// Logs each change that an operator makes: the caller, the request, the tenant and the result.
struct AuditMiddleware: RouterMiddleware {
    let route: Route
    let logger: Logger

    /// The maximum number of characters of a URL in the log.
    private static let maximumLength = 500

    func handle(
        _ request: Request,
        context: APIContext,
        next: (Request, APIContext) async throws -> Response
    ) async throws -> Response {
        guard isChange(request) else { return try await next(request, context) }
        do {
            let response = try await next(request, context)
            log(request, context, status: response.status)
            return response
        } catch {
            log(request, context, status: route.failure(error, request).status)
            throw error
        }
    }

    /// Whether a request calls an admin route to change state.
    ///
    /// Some admin routes are normally called with GET, and change state only if the request has query parameters. On
    /// these routes, a GET or HEAD request without query parameters is not a change.
    private func isChange(_ request: Request) -> Bool {
        guard route.scope == .admin, route.changesState else { return false }
        return ![.get, .head].contains(request.method) || route.methods.first != .get
            || request.uri.query != nil
    }

    private func log(_ request: Request, _ context: APIContext, status: HTTPResponse.Status) {
        var metadata: Logger.Metadata = [
            "caller": "\(context.caller?.name ?? "unknown")", "peer": "\(context.peer)",
            "method": "\(request.method.rawValue)",
            "url": "\(request.uri.string.prefix(Self.maximumLength))", "status": "\(status.code)",
        ]
        if let tenant = context.requestedTenants?.tenants.first { metadata["tenant"] = "\(tenant)" }
        logger.info("request of an operator", metadata: metadata)
    }
}
