public import ClusterInterface
public import MetricsModel
internal import NIOCore
internal import Synchronization

/// The server of an ingester; answers the calls of ``RemoteIngesterClient``.
public final class IngesterServer: Sendable {
    private let address: SocketAddress
    private let settings: TransportSettings
    private let server: CallServer
    private let service: IngesterService
    /// Set when no more calls are accepted; running ones continue.
    private let draining = StopSignal()
    /// Set when the server listens, or never will.
    private let started = StopSignal()
    private let listening = Mutex<Result<String, any Error>>(.failure(CancellationError()))

    /// - Parameters:
    ///   - ingester: Does the work.
    ///   - admission: Refuses calls for other ingesters, and reads of lost samples; nil admits all.
    ///   - positions: Knows the position of the database, which each answer tells.
    ///   - executors: Where the calls for a tenant run, so that they do not hold up other tenants; nil for the default
    ///     executor.
    ///   - address: `host:port`. The host is an address of this machine, or empty for all; port 0 chooses a free port.
    /// - Throws: ``TransportError/invalidAddress(_:)``, ``TransportError/unprotected(peer:)``.
    public init(
        ingester: any IngesterClient,
        admission: (any CallAdmission)? = nil,
        positions: (any PositionExchange)? = nil,
        executors: @escaping @Sendable (TenantID) -> (any TaskExecutor)? = { _ in nil },
        address: String,
        settings: TransportSettings = .init()
    ) throws(TransportError) {
        let listening = try PeerAddress(address)
        try settings.security.check(listening, address)
        self.address = try listening.listeningAddress()
        self.settings = settings
        server = CallServer(settings: settings)
        service = IngesterService(
            ingester: ingester,
            admission: admission,
            positions: positions,
            executors: executors,
            settings: settings,
            draining: draining
        )
    }

    /// The address that the server listens on; waits until it does.
    ///
    /// - Throws: If the server cannot listen or has stopped.
    public var listeningAddress: String {
        get async throws {
            await started.wait()
            return try listening.withLock { $0 }.get()
        }
    }

    /// Serves until ``beginGracefulShutdown()`` has been called and all running calls have ended.
    ///
    /// Cancelling the task ends all calls at once.
    ///
    /// - Throws: If the server cannot listen.
    public func run() async throws {
        do {
            if draining.isSet { throw ServerStopped() }
            let address = try await server.listen(on: address)
            announce(.success(Self.text(of: address)))
        } catch {
            announce(.failure(error))
            if error is ServerStopped { return }
            throw error
        }
        await withTaskGroup(of: Void.self) { group in
            group.addTask { await self.drain() }
            await server.run { await self.service.answer($0) }
            group.cancelAll()
        }
        announce(.failure(ServerStopped()))
    }

    /// Accepts no more calls, tells clients to stop sending writes, and lets running calls finish within the drain
    /// timeout.
    public func beginGracefulShutdown() { draining.set() }

    private func drain() async {
        await draining.wait()
        server.leave()
        try? await Task.sleep(for: settings.drainTimeout)
        server.close()
    }

    private func announce(_ result: Result<String, any Error>) {
        listening.withLock { $0 = result }
        started.set()
    }

    private static func text(of address: SocketAddress?) -> String {
        let host = address?.ipAddress ?? ""
        return "\(host.contains(":") ? "[\(host)]" : host):\(address?.port ?? 0)"
    }
}

private struct ServerStopped: Error, CustomStringConvertible {
    var description: String { "the server has stopped" }
}
