internal import HTTPTypes
internal import Hummingbird
package import MetricsModel
internal import Querying

/// How a request identifies its caller and its tenant.
package enum Authentication: Sendable {
    /// Everything belongs to one tenant; `X-Scope-OrgID` is not read.
    case none(TenantID)
    /// `X-Scope-OrgID` names the tenant; a trusted proxy in front has checked it.
    case header
    /// An access token says what the client may do. `X-Scope-OrgID` chooses among its tenants.
    case token(TokenAuthentication)

    static let field = HTTPField.Name("X-Scope-OrgID")

    /// Returns the tenants of a request in the modes that use no access tokens; nil if the route needs no tenant.
    func tenants(of request: Request, for access: Route.Access) throws(TenantError) -> TenantSet? {
        if access == .anyone || access == .operators { return nil }
        if case .none(let tenant) = self { return TenantSet(tenant) }
        let named = try Self.namedTenants(request, for: access)
        guard named != nil || access == .optionalTenants else { throw .empty }
        return named
    }

    /// Returns the request with the tenants from its path copied into `X-Scope-OrgID`.
    ///
    /// This way the same rules apply to path and header. If a request names tenants in both, they must agree, so that a
    /// client cannot use the path to override the header that a proxy has set.
    func naming(_ request: Request, _ context: APIContext) throws -> Request {
        if case .none = self { return request }
        guard let field = Self.field, let part = context.parameters.get("tenant") else {
            return request
        }
        let name = FormParameters.decode(pathPart: part)
        guard (request.headers[field] ?? name) == name else {
            throw APIError(.badData, "the path and X-Scope-OrgID name different tenants")
        }
        var head = request.head
        head.headerFields[field] = name
        return Request(head: head, body: request.body)
    }

    /// Returns the tenant pattern in `X-Scope-OrgID`; nil if there is none or the route does not
    /// accept several tenants.
    func pattern(of request: Request, for access: Route.Access) throws -> TenantPattern? {
        if case .none = self { return nil }
        guard access == .tenants || access == .optionalTenants,
            let value = Self.field.flatMap({ request.headers[$0] })
        else { return nil }
        return try TenantPattern(value)
    }

    /// The tenants that `X-Scope-OrgID` names; nil if the header is missing or empty.
    static func namedTenants(
        _ request: Request,
        for access: Route.Access
    ) throws(TenantError) -> TenantSet? {
        guard let value = field.flatMap({ request.headers[$0] }), !value.isEmpty else { return nil }
        guard access == .tenant else { return try TenantSet(parsing: value) }
        return TenantSet(try TenantID(value))
    }
}
