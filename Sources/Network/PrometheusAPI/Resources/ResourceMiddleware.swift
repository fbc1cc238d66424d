internal import HTTPTypes
internal import Hummingbird
internal import MetricsModel
internal import NIOCore
internal import Querying
internal import Scheduling

/// Charges a tenant for each request and response, and runs the tenant's reads on the tenant's threads.
///
/// Routes therefore need not handle scheduling or this accounting. This middleware runs after the ``CallerMiddleware``.
struct ResourceMiddleware: RouterMiddleware {
    let resources: TenantResources
    /// The directories that hold long responses while clients read them, in order of preference.
    let spoolDirectories: [String]
    let route: Route

    /// The size in bytes above which a response goes into an ``AnswerSpool``; shorter ones fit into a socket buffer.
    private static let longResponseSize = 64 << 10

    func handle(
        _ request: Request,
        context: APIContext,
        next: (Request, APIContext) async throws -> Response
    ) async throws -> Response {
        var context = context
        // A request for several tenants is charged to the first of them.
        let tenant = context.requestedTenants?.tenants[0] ?? .anonymous
        context.memory = RequestMemory(of: tenant, in: resources.ledger)
        try context.memory.take(head: request.head)
        // Probes and operator requests stay off the tenants' threads, so that no tenant can delay them. A write moves
        // to its tenant's threads later, once its body has arrived.
        if route.access.isForTenants, !route.isWrite {
            context.executor = resources.executors(tenant)
        }
        return try await withTaskExecutorPreference(context.executor) {
            var response = try await RequestMemory.$current.withValue(context.memory) {
                try await next(request, context)
            }
            try context.memory.checkText()
            // Move a long response into a spool. Public routes are exempt, because their long responses are the files
            // of the web interface, which all clients share.
            if route.access != .anyone, !context.memory.isResponseSpooled,
                response.body.contentLength ?? 0 > Self.longResponseSize
            {
                let collector = BodyCollector()
                try await response.body.write(collector)
                response.body = try AnswerSpool.body(collector.bytes, in: spoolDirectories, context)
            }
            return response
        }
    }
}

/// Collects the bytes of a response body into one buffer.
private final class BodyCollector: ResponseBodyWriter {
    private(set) var bytes = ByteBuffer()

    func write(_ buffer: ByteBuffer) {
        if bytes.readableBytes == 0 { bytes = buffer } else { bytes.writeImmutableBuffer(buffer) }
    }

    func finish(_ trailingHeaders: HTTPFields?) {}
}
