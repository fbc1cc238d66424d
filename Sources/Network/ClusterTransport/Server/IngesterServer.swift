package import ClusterInterface
package import MetricsModel

/// The server of an ingester; answers the calls of ``RemoteIngesterClient``.
package final class IngesterServer: Sendable {
    package let server: RPCServer

    /// - Parameters:
    ///   - ingester: The ingester that handles the calls.
    ///   - admission: Refuses calls that are meant for another ingester. It also refuses reads that may select samples
    ///     which this ingester has accepted but no longer has. If nil, all calls are admitted.
    ///   - positions: Provides the replication position of the database, which is sent with each response.
    ///   - executors: Returns the executor for a tenant's calls, so that they do not hold up other tenants; nil for the
    ///     default executor.
    ///   - shortWorkExecutors: Returns the executor for a tenant's small writes; nil runs them on the thread of their
    ///     connection.
    ///   - accounts: Makes the account to which the memory of one response is charged until the response has been sent.
    ///   - address: `host:port`. The host is an address of this machine, or empty for all addresses; port 0 chooses a
    ///     free port.
    /// - Throws: ``TransportError/invalidAddress(_:)``, ``TransportError/unprotected(peer:)``.
    package init(
        ingester: any IngesterClient,
        admission: (any CallAdmission)? = nil,
        positions: (any PositionExchange)? = nil,
        executors: @escaping @Sendable (TenantID) -> (any TaskExecutor)? = { _ in nil },
        shortWorkExecutors: @escaping @Sendable (TenantID) -> (any TaskExecutor)? = { _ in nil },
        accounts: @escaping @Sendable (TenantID) -> AnswerMemory.Account = { _ in { _ in } },
        address: String,
        settings: TransportSettings = .init()
    ) throws(TransportError) {
        server = try RPCServer(address: address, settings: settings) { draining in
            IngesterService(
                ingester: ingester,
                admission: admission,
                positions: positions,
                executors: executors,
                shortWorkExecutors: shortWorkExecutors,
                accounts: accounts,
                settings: settings,
                draining: draining
            )
        }
    }

    /// The address that the server listens on; reading it waits until the server is listening.
    ///
    /// - Throws: If the server cannot listen or has stopped.
    package var listeningAddress: String {
        get async throws { try await server.listeningAddress }
    }

    /// Serves until ``beginGracefulShutdown()`` has been called and all running calls have ended.
    ///
    /// Cancelling the task ends all calls at once.
    ///
    /// - Throws: If the server cannot listen.
    package func run() async throws { try await server.run() }

    /// Accepts no more calls, tells clients to stop sending writes, and lets running calls finish within the drain
    /// timeout.
    package func beginGracefulShutdown() { server.beginGracefulShutdown() }
}
