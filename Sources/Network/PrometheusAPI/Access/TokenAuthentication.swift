package import AccessControl
internal import HTTPTypes
internal import Hummingbird
internal import MetricsModel
internal import Querying
internal import Synchronization

/// Admits requests by their access token or, if they have none, by the client identity that a service mesh reports.
package final class TokenAuthentication: Sendable {
    private let directory: any AccessTokenDirectory
    private let mesh: MeshAccess
    /// How long a request with a wrong token waits for its response.
    private let pause: Duration
    private let waiting = Atomic(0)

    /// The maximum number of requests that wait out `pause` at the same time; further ones are refused at once.
    private static let maximumWaiting = 1000

    private static let forwardedCertificate = HTTPField.Name("x-forwarded-client-cert")

    package init(
        _ directory: any AccessTokenDirectory,
        mesh: MeshAccess = MeshAccess(),
        pause: Duration = .seconds(1)
    ) {
        self.directory = directory
        self.mesh = mesh
        self.pause = pause
    }

    /// - Parameters:
    ///   - hasTLS: Whether the connection has TLS.
    ///   - allowsFederation: Whether a request may read the data of several tenants.
    ///   - hasPattern: Whether the request has a tenant pattern. If so, the returned `tenants` is nil, because the
    ///     pattern is resolved later.
    /// - Returns: The caller and the tenants of the request; nil if the route needs no access token.
    func admit(
        _ request: Request,
        to route: Route,
        from peer: String,
        hasTLS: Bool,
        allowsFederation: Bool,
        hasPattern: Bool
    ) async throws -> (caller: Caller, tenants: TenantSet?)? {
        guard let scope = route.scope else { return nil }
        let token = AuthorizationHeader.token(request.headers[.authorization] ?? "")
        var known: Caller?
        do {
            let caller =
                if let token {
                    try await caller(presenting: token)
                } else {
                    try meshCaller(request, from: peer, hasTLS: hasTLS)
                }
            known = caller
            if route.otherScope.map(caller.scopes.contains) != true { try caller.require(scope) }
            guard caller.visible.isEmpty || route.showsOnlyVisible else {
                throw AccessRefusal.partialView
            }
            if hasPattern { return (caller, nil) }
            let limit = allowsFederation ? TenantSet.maximumCount : 1
            return (caller, try Self.tenants(of: request, for: route.access, caller, limit: limit))
        } catch let refusal as AccessRefusal {
            let name = known?.name ?? token.flatMap { PresentedToken($0)?.id }
            directory.note(refusal, of: name, from: peer, for: request.uri.path)
            throw refusal
        }
    }

    /// Returns the caller that a token belongs to; a wrong token is refused only after a pause.
    ///
    /// The pause slows down clients that try again and again. It also gives this process time to learn of a newly
    /// created token, because the token is looked up again after the pause.
    private func caller(presenting token: String) async throws -> Caller {
        do throws(AccessRefusal) {
            return try directory.caller(presenting: token)
        } catch {
            guard error.status == .unauthorized else { throw error }
        }
        defer { waiting.subtract(1, ordering: .relaxed) }
        if waiting.add(1, ordering: .relaxed).newValue <= Self.maximumWaiting {
            try await Task.sleep(for: pause)
        }
        return try directory.caller(presenting: token)
    }

    private func meshCaller(
        _ request: Request,
        from peer: String,
        hasTLS: Bool
    ) throws(AccessRefusal) -> Caller {
        guard !mesh.rules.isEmpty,
            let header = Self.forwardedCertificate.flatMap({ request.headers[$0] })
        else { throw .missing }
        return try mesh.caller(forwarded: header, by: peer, hasTLS: hasTLS)
    }

    /// - Parameter limit: The maximum number of tenants of one request.
    private static func tenants(
        of request: Request,
        for access: Route.Access,
        _ caller: Caller,
        limit: Int
    ) throws -> TenantSet? {
        guard access != .operators else {
            guard caller.tenants == .all else { throw AccessRefusal.someTenants }
            return nil
        }
        let named = try Authentication.namedTenants(request, for: access)
        if named == nil, access == .optionalTenants {
            // The request names no tenant, and the route does not require one. The tenants then default to all that the
            // caller has access to. But if the caller has access to every tenant, or to more than `limit` tenants,
            // continue without tenants.
            guard case .only(let own) = caller.tenants, own.count <= limit else { return nil }
        }
        return try TenantSet(
            try caller.tenants(named: named?.tenants ?? [], isSingle: access == .tenant),
            visible: caller.visible
        )
    }
}

extension AccessRefusal {
    var status: HTTPResponse.Status {
        switch self {
        case .missing, .invalid, .expired, .webToken, .unknownProxy, .sidecarWithTLS, .noIdentity:
            .unauthorized
        case .foreignIdentity, .missingScope, .foreignTenant, .someTenants, .partialView: .forbidden
        case .unnamedTenant: .badRequest
        case .notReady: .serviceUnavailable
        }
    }

    /// Adds `WWW-Authenticate` or `Retry-After`; the Basic challenge makes browsers prompt for the token.
    ///
    /// - Parameter hasSignIn: Whether the request comes from a web page that has its own sign-in form. If so, the Basic
    ///   challenge is omitted.
    func addHeaders(to response: inout Response, hasSignIn: Bool) {
        if status == .unauthorized {
            response.headers[.wwwAuthenticate] =
                (hasSignIn ? "" : "Basic realm=\"engram\", ") + "Bearer realm=\"engram\""
        }
        if self == .notReady { response.headers[.retryAfter] = "5" }
    }
}
