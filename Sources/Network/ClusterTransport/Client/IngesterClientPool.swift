package import ClusterInterface
package import Logging
internal import Synchronization

/// The clients of all ingesters that this process calls, one for each address and identity.
package final class IngesterClientPool: Sendable {
    private let settings: TransportSettings
    private let positions: (any PositionExchange)?
    private let logger: Logger
    private let state = Mutex(State())
    /// New clients, which ``run()`` has to start.
    private let started: AsyncStream<RemoteIngesterClient>
    private let start: AsyncStream<RemoteIngesterClient>.Continuation

    /// An ingester at an address.
    package struct Target: Sendable, Hashable {
        let address: String
        let identity: IngesterIdentity?

        /// - Parameter identity: The ingester that has to answer; nil accepts any ingester at the address.
        package init(_ address: String, identity: IngesterIdentity? = nil) {
            self.address = address
            self.identity = identity
        }
    }

    private struct State {
        var clients: [Target: RemoteIngesterClient] = [:]
        var isStopped = false
    }

    /// - Parameter positions: Receives the database's replication position, such as its PostgreSQL timeline. Ingesters
    ///   report this position in each response.
    package init(
        settings: TransportSettings = .init(),
        positions: (any PositionExchange)? = nil,
        logger: Logger
    ) {
        self.settings = settings
        self.positions = positions
        self.logger = logger
        (started, start) = AsyncStream.makeStream()
    }

    /// The client of an ingester; a new client starts to connect at once.
    ///
    /// - Throws: ``TransportError/invalidAddress(_:)``, or ``TransportError/stopped(peer:)`` after ``shutdown()``.
    package func client(for target: Target) throws(TransportError) -> RemoteIngesterClient {
        try state.withLock { state throws(TransportError) in
            if let client = state.clients[target] { return client }
            guard !state.isStopped else { throw .stopped(peer: target.address) }
            let client = try RemoteIngesterClient(
                address: target.address,
                identity: target.identity,
                positions: positions,
                settings: settings,
                logger: logger
            )
            state.clients[target] = client
            start.yield(client)
            return client
        }
    }

    /// Closes the clients of all ingesters that are not in `targets`; their pending calls can still finish.
    package func retain(only targets: Set<Target>) {
        let removed = state.withLock { state in
            let removed = state.clients.filter { !targets.contains($0.key) }
            for target in removed.keys { state.clients[target] = nil }
            return removed.values
        }
        for client in removed { client.shutdown() }
    }

    /// Runs the clients until ``shutdown()`` has been called and pending calls have ended.
    ///
    /// Cancelling the task ends all calls at once. Call it only once.
    package func run() async {
        await withDiscardingTaskGroup { group in
            for await client in started { group.addTask { await client.run() } }
        }
        shutdown()
    }

    /// Accepts no more writes; ``run()`` returns once pending calls have ended.
    package func shutdown() {
        state.withLock { $0.isStopped = true }
        retain(only: [])
        start.finish()
    }
}
