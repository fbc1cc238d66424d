internal import AccessControl
internal import HTTPTypes
internal import Hummingbird
internal import Logging
internal import Telemetry

extension Router where Context == APIContext {
    /// Makes a router that serves `routes`, each behind the middlewares that it needs.
    ///
    /// The router answers 405 if a path does not accept the method of a request.
    ///
    /// - Parameters:
    ///   - hosts: The host names that requests may be addressed to; nil allows any.
    ///   - corsOrigins: See ``CrossOriginReads``.
    ///   - ignoredTenants: Records the tenants that requests name while authentication is off; nil to record none.
    ///   - allowsFederation: Whether a request may read the data of several tenants.
    ///   - hasTLS: Whether connections have TLS.
    ///   - tracer: Samples the requests of tenants; nil if tracing is off.
    ///   - spoolDirectories: The directories that hold long responses, in order of preference.
    ///   - logger: Gets a line for each change that an operator makes.
    convenience init(
        _ routes: [Route],
        authentication: Authentication,
        hosts: HostPolicy? = nil,
        corsOrigins: [String] = [],
        ignoredTenants: IgnoredTenants? = nil,
        allowsFederation: Bool = true,
        hasTLS: Bool = false,
        tracer: ProcessTracer? = nil,
        resources: TenantResources = TenantResources(),
        knownTenants: KnownTenants? = nil,
        spoolDirectories: [String] = AnswerSpool.directories(nil),
        logger: Logger
    ) {
        self.init(context: APIContext.self, options: .autoGenerateHeadEndpoints)
        if let hosts, !hosts.allowsAll { add(middleware: HostMiddleware(policy: hosts)) }
        if !corsOrigins.isEmpty { add(middleware: CrossOriginReads(origins: corsOrigins)) }
        if routes.contains(where: \.isWrite) { add(middleware: InfluxFirstCalls()) }
        for route in routes {
            let group = group()
            if route.isGRPC { group.add(middleware: GRPCStatusMiddleware()) }
            if route.access.isForTenants {
                group.add(middleware: RequestCounts(path: route.paths[0]))
                if case .none(let used) = authentication, let ignoredTenants {
                    group.add(
                        middleware: IgnoredTenantMiddleware(ignored: ignoredTenants, used: used)
                    )
                }
            }
            group
                .add(middleware: RouteMiddleware(route: route))
                .add(
                    middleware: CallerMiddleware(
                        authentication: authentication,
                        allowsFederation: allowsFederation,
                        hasTLS: hasTLS,
                        knownTenants: knownTenants,
                        route: route
                    )
                )
                .add(middleware: AuditMiddleware(route: route, logger: logger))
            if let tracer, route.access.isForTenants {
                group.add(middleware: TraceMiddleware(tracer: tracer, route: route))
            }
            group.add(
                middleware: ResourceMiddleware(
                    resources: resources,
                    spoolDirectories: spoolDirectories,
                    route: route
                )
            )
            for path in route.servedPaths {
                for method in route.methods {
                    group.on(RouterPath(path), method: method, use: route.handler)
                }
            }
        }
        // A middleware does not apply to routes that were added before it. Add these two middlewares last, so that they
        // see only the requests that match no route.
        add(middleware: OtherMethods(routes: routes))
        add(middleware: UnknownPaths())
    }

    /// The methods that the router knows; any other method is replaced by TRACE, which no route accepts.
    static var methods: [HTTPRequest.Method] {
        [.get, .head, .post, .put, .delete, .patch, .options, .trace, .connect]
    }
}

/// Tells the handler which parameters its route declares, and turns errors into responses.
///
/// Refuses cross-origin requests that would change state.
private struct RouteMiddleware: RouterMiddleware {
    let route: Route

    /// The header by which a web page signals that it has its own sign-in form.
    ///
    /// By convention, a 401 response then omits the Basic challenge, so that the browser shows no password prompt.
    private static let requestedWith = HTTPField.Name("X-Requested-With")

    func handle(
        _ request: Request,
        context: APIContext,
        next: (Request, APIContext) async throws -> Response
    ) async throws -> Response {
        if route.changesState, let refusal = SitePolicy.refusal(of: request.head) {
            return refusal.response()
        }
        var context = context
        context.declaredParameters = route.parameters
        do {
            return try await next(request, context)
        } catch {
            var response = route.failure(error, request)
            (error as? AccessRefusal)?.addHeaders(
                to: &response,
                hasSignIn: Self.requestedWith.map { request.headers.contains($0) } ?? false
            )
            return response
        }
    }
}
