import ProcessSupport
import TestSupport

/// A client of one tenant at a server that other tests use too.
struct TenantClient {
    let port: Int
    let tenant: String

    /// The flags with which a command asks this server for this tenant.
    var flags: [String] { ["--url", "http://127.0.0.1:\(port)", "--tenant", tenant] }

    func send(_ request: HTTPRequest) throws -> HTTPAnswer {
        try HTTPConnection.send(request.tenant(tenant), port: port)
    }

    func queries() -> QueryClient { QueryClient(port: port, tenant: tenant) }
}
