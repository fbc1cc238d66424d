internal import AccessControl
internal import HTTPTypes
internal import Hummingbird

/// One entry of the HTTP API.
///
/// The router, the start page, the 405 responses and `docs/reference/api.md` are all generated from these entries. To
/// add a route, add an entry to the `routes` of its API and run `make docs`.
struct Route: Sendable {
    typealias Handler = @Sendable (Request, APIContext) async throws -> Response

    /// The clients that may call a route, and for which tenants.
    enum Access: Sendable {
        /// The route needs no tenant, and ignores any tenant that the request names.
        case anyone
        /// A route for operators: it needs no tenant, and a proxy in front should block tenants from calling it.
        case operators
        /// Exactly one tenant.
        case tenant
        /// One tenant, or several as `a|b`.
        case tenants
        /// Like ``tenants``, but a request without a tenant is fine.
        case optionalTenants

        /// Whether the route's requests come from tenants, and not from operators or probes.
        var isForTenants: Bool {
            switch self {
            case .anyone, .operators: false
            case .tenant, .tenants, .optionalTenants: true
            }
        }

        /// The scope that most routes of this kind need.
        var usualScope: Scope? {
            switch self {
            case .anyone: nil
            case .operators: .admin
            case .tenant, .tenants, .optionalTenants: .read
            }
        }
    }

    /// A parameter of the URL or of a form.
    struct Parameter: Sendable {
        let name: String
        let meaning: String
        /// An example value; a parameter has one if and only if it is required.
        let example: String?

        init(_ name: String, _ meaning: String, example: String? = nil) {
            self.name = name
            self.meaning = meaning
            self.example = example
        }
    }

    /// The prefixes under which Prometheus, Cortex and Mimir serve the Prometheus API, the usual one first.
    static let prefixes = ["/prometheus", "/api/prom", ""]

    /// The path prefix that names the tenant, for clients that cannot send `X-Scope-OrgID`.
    private static let tenantPrefix = "/t/{tenant}"

    /// All paths of the route, including those with the tenant prefix `/t/{tenant}`.
    var servedPaths: [String] {
        access == .operators ? paths : paths + paths.map { Self.tenantPrefix + $0 }
    }

    /// The methods of the route, the usual one first; GET implies HEAD.
    let methods: [HTTPRequest.Method]
    /// All paths of the route, the usual one first; `{name}` stands for one path segment.
    let paths: [String]
    let access: Access
    /// Whether requests can change data or the state of the process; if so, cross-origin requests are refused.
    let changesState: Bool
    /// The scope that an access token needs; nil if the route needs no token.
    let scope: Scope?
    /// An alternative scope that also grants access.
    var otherScope: Scope?
    /// Whether the route is a gRPC method, whose responses all have the HTTP status 200 on the wire.
    var isGRPC = false
    /// Whether the response contains only series that the caller may see.
    ///
    /// If false, the route refuses callers that may see only some of a tenant's series.
    let showsOnlyVisible: Bool
    /// A description of the route, in one sentence without markup.
    let summary: String
    let parameters: [Parameter]
    /// The meaning of each HTTP status that the route returns, except for the errors that every route can return.
    ///
    /// List 404 wherever the handler returns it, and 403 or 413 if the cause is specific to the route.
    let answers: KeyValuePairs<Int, String>
    /// Turns an error of the handler or the ``CallerMiddleware`` into a response.
    let failure: @Sendable (any Error, Request) -> Response
    let handler: Handler

    /// - Parameter changesState: Whether requests can change data or the process. The default is false for a route that
    ///   accepts GET, and true for any other route.
    init(
        _ methods: [HTTPRequest.Method],
        _ paths: [String],
        for access: Access,
        changesState: Bool? = nil,
        scope: Scope? = nil,
        showsOnlyVisible: Bool = false,
        _ summary: String,
        parameters: [Parameter] = [],
        answers: KeyValuePairs<Int, String>,
        failure: @escaping @Sendable (any Error, Request) -> Response = { error, _ in
            APIError(error).response()
        },
        handler: @escaping Handler
    ) {
        self.methods = methods
        self.paths = paths
        self.access = access
        self.changesState = changesState ?? !methods.contains(.get)
        self.scope = scope ?? access.usualScope
        self.showsOnlyVisible = showsOnlyVisible
        self.summary = summary
        self.parameters = parameters
        self.answers = answers
        self.failure = failure
        self.handler = handler
    }

    /// Whether the route stores samples, through the ``WriteEndpoint``.
    var isWrite: Bool { scope == .write }

    /// An example URL for calling the route; nil if the route's usual method is not GET.
    var example: String? {
        guard methods.first == .get, var url = paths.first else { return nil }
        var separator = "?"
        for parameter in parameters {
            guard let value = parameter.example else { continue }
            if url.contains("{\(parameter.name)}") {
                url.replace("{\(parameter.name)}", with: value)
            } else {
                url += "\(separator)\(parameter.name)=\(value)"
                separator = "&"
            }
        }
        return url
    }
}
