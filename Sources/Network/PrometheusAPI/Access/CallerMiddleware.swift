internal import AccessControl
internal import Hummingbird
internal import MetricsModel
internal import Querying

/// Identifies the caller and the tenants, and puts both into the context of the request.
///
/// Later middleware and handlers get the client's identity from that context.
struct CallerMiddleware: RouterMiddleware {
    let authentication: Authentication
    /// Whether a request may read the data of several tenants.
    let allowsFederation: Bool
    /// Whether connections have TLS.
    let hasTLS: Bool
    let knownTenants: KnownTenants?
    let route: Route

    func handle(
        _ request: Request,
        context: APIContext,
        next: (Request, APIContext) async throws -> Response
    ) async throws -> Response {
        var context = context
        let request = try authentication.naming(request, context)
        let pattern = try authentication.pattern(of: request, for: route.access)
        if case .token(let tokens) = authentication {
            let admitted = try await tokens.admit(
                request,
                to: route,
                from: context.peer,
                hasTLS: hasTLS,
                allowsFederation: allowsFederation,
                hasPattern: pattern != nil
            )
            context.caller = admitted?.caller
            context.requestedTenants = admitted?.tenants
        } else if pattern == nil {
            context.requestedTenants = try authentication.tenants(of: request, for: route.access)
        }
        if let pattern { context.requestedTenants = try await tenants(of: pattern, context.caller) }
        let count = context.requestedTenants?.tenants.count ?? 0
        guard allowsFederation || count <= 1 else {
            throw APIError(
                .badData,
                "the request is for \(count) tenants, and querier.tenantFederation is off: name one in X-Scope-OrgID"
            )
        }
        return try await next(request, context)
    }

    private func tenants(of pattern: TenantPattern, _ caller: Caller?) async throws -> TenantSet {
        guard allowsFederation else {
            throw APIError(.badData, "a pattern of tenants needs querier.tenantFederation")
        }
        let visible = caller?.visible ?? []
        if let own = caller?.listedTenants {
            return try await pattern.tenants(among: own, visible: visible)
        }
        return try await pattern.tenants(among: knownTenants?.all() ?? [], visible: visible)
    }
}
