package import MetricsModel
internal import Synchronization

/// The Jaeger servers that the operator has configured for tenants.
package final class TraceServers: Sendable {
    /// A function that sends a search with the given parameters, and returns the body of the response.
    ///
    /// The second argument is a callback, which gets the size in bytes of each part of the response body.
    package typealias Search =
        @Sendable ([(String, String)], @escaping @Sendable (Int) throws -> Void) async throws ->
        [UInt8]

    /// The maximum number of concurrent searches per tenant, so that a slow Jaeger ties up few connections.
    private static let maximumSearches = 8

    private let searches: [TenantID: Search]
    private let running = Mutex<[TenantID: Int]>([:])

    package init(_ searches: [TenantID: Search] = [:]) { self.searches = searches }

    /// Runs `body` with the search function of the tenant's Jaeger; returns nil if the tenant has no Jaeger.
    func withServer<Value>(
        of tenant: TenantID,
        _ body: (Search) async throws -> Value
    ) async throws -> Value? {
        guard let search = searches[tenant] else { return nil }
        let count = running.withLock { running in
            running[tenant, default: 0] += 1
            return running[tenant, default: 0]
        }
        defer { running.withLock { $0[tenant, default: 0] -= 1 } }
        guard count <= Self.maximumSearches else {
            throw APIError(
                .tooManyRequests,
                "\(Self.maximumSearches) searches of the tenant wait for Jaeger already"
            )
        }
        return try await body(search)
    }
}
