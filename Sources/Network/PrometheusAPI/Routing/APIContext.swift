internal import AccessControl
package import Hummingbird
internal import MetricsModel
internal import NIOCore
internal import Querying

/// The context of one request.
package struct APIContext: RequestContext {
    package var coreContext: CoreRequestContextStorage
    /// The client at the other end of the connection; nil without a connection, as in tests of routes.
    let client: ClientPresence?
    /// The caller that an access token or a mesh identity names; nil if the request was not authenticated this way.
    ///
    /// ``CallerMiddleware`` sets this property and `requestedTenants`.
    var caller: Caller?
    /// The tenants whose data the request is about; nil if it names no tenant, or its route needs none.
    var requestedTenants: TenantSet?
    /// The parameters that the route declares; nil outside of a route.
    var declaredParameters: [Route.Parameter]?

    /// The memory account of the request; ``ResourceMiddleware`` sets this property and `executor`.
    var memory = APIContext.noMemory
    /// Where the tasks of the request run; nil for the default executor.
    var executor: (any TaskExecutor)?
    private let channel: any Channel

    private static let noMemory = RequestMemory()

    package init(source: ApplicationRequestContextSource) {
        coreContext = CoreRequestContextStorage(source: source)
        channel = source.channel
        client = ClientPresence.current ?? ClientPresence(ofStream: source.channel)
    }

    /// The maximum size of a form in bytes; remote write has a limit of its own.
    package var maxUploadSize: Int { 4 << 20 }

    /// The connection, or the stream of HTTP/2; nil without one, as in tests of routes.
    var connection: (any Channel)? { client == nil ? nil : channel }

    /// The address at the other end of the connection, for logs.
    var peer: String {
        // A dual-stack socket reports an IPv4 peer as an IPv4-mapped IPv6 address.
        let address = channel.remoteAddress?.ipAddress ?? "unknown"
        return address.contains(".") ? String(address.trimmingPrefix("::ffff:")) : address
    }

    /// The tenants whose data the request reads.
    ///
    /// Reading this property always throws if the route's ``Route/Access`` does not involve tenants.
    var tenants: TenantSet {
        get throws(TenantError) {
            guard let tenants = requestedTenants else { throw .empty }
            return tenants
        }
    }

    /// The one tenant whose data the request writes or changes.
    var tenant: TenantID {
        get throws(TenantError) {
            let tenants = try tenants.tenants
            guard tenants.count == 1 else { throw .tooMany(tenants.count, limit: 1) }
            return tenants[0]
        }
    }
}
