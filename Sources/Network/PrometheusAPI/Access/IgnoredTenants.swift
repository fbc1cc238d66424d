internal import CoreMetrics
internal import HTTPTypes
internal import Hummingbird
package import Logging
internal import MetricsModel
internal import Querying
internal import Synchronization
internal import Telemetry

/// Records the tenant names that clients send while `auth.mode` is `none`, a mode in which these names are ignored.
///
/// In that mode all data belong to one tenant. Operators have to be warned, because the data of different clients
/// cannot be separated once they are stored together.
package final class IgnoredTenants: Sendable {
    /// The maximum number of names that are remembered and logged.
    static let maximumCount = 100

    private let known = Mutex<Set<TenantID>>([])
    private let count = Gauge(
        label: "engram_http_ignored_tenants",
        help: "Different tenants that requests have named although auth.mode is none, at most 100."
    )
    private let logger: Logger

    package init(logger: Logger) { self.logger = logger }

    /// The ignored tenant names seen so far, sorted.
    package var names: [String] { known.withLock { $0.map(\.name) }.sorted() }

    /// Records the tenants that a request names, and logs each name once.
    ///
    /// - Parameter used: The tenant that all data belong to.
    /// - Returns: The names that are ignored; nil if there are none.
    func note(_ request: Request, _ context: APIContext, used: TenantID) -> String? {
        let named =
            context.parameters.get("tenant").map(FormParameters.decode(pathPart:))
            ?? Authentication.field.flatMap { request.headers[$0] }
        // Fast path: almost every request names a single tenant that is already recorded.
        if let tenant = named.flatMap({ try? TenantID($0) }),
            known.withLock({ $0.contains(tenant) })
        {
            return tenant.name
        }
        guard let named, let tenants = try? TenantSet(parsing: named),
            tenants.tenants != [used]
        else { return nil }
        let new = known.withLock { known in
            let new = tenants.tenants.filter { $0 != used && !known.contains($0) }
                .prefix(max(0, Self.maximumCount - known.count))
            known.formUnion(new)
            if !new.isEmpty { count.record(known.count) }
            return new
        }
        for tenant in new {
            logger.warning(
                "requests name a tenant that is ignored, as auth.mode is none",
                metadata: ["tenant": "\(tenant)", "stored_as": "\(used)"]
            )
        }
        return tenants.text
    }
}

/// Adds `X-Engram-Warning` to each response whose request names an ignored tenant.
struct IgnoredTenantMiddleware: RouterMiddleware {
    let ignored: IgnoredTenants
    /// The tenant that all data belong to.
    let used: TenantID

    private static let field = HTTPField.Name("X-Engram-Warning")

    func handle(
        _ request: Request,
        context: APIContext,
        next: (Request, APIContext) async throws -> Response
    ) async throws -> Response {
        let names = ignored.note(request, context, used: used)
        var response = try await next(request, context)
        if let names, let field = Self.field {
            response.headers[field] =
                "tenant \(names) is ignored, as auth.mode is none: all data belong to \(used)"
        }
        return response
    }
}
