internal import NIOCore
internal import Synchronization

/// Listens for the calls of other processes, and shuts down gracefully.
package final class RPCServer: Sendable {
    private let address: SocketAddress
    private let settings: TransportSettings
    private let server: CallServer
    /// Set when no more calls are accepted; running ones continue.
    private let draining = StopSignal()
    /// Set once the server is listening, or has failed to start.
    private let started = StopSignal()
    private let listening = Mutex<Result<String, any Error>>(.failure(CancellationError()))

    /// - Parameters:
    ///   - address: `host:port`. The host is an address of this machine, or empty for all; port 0 chooses a free port.
    ///   - service: Creates the service that answers the calls. Its argument is a signal that is set when no more calls
    ///     are accepted.
    init(
        address: String,
        settings: TransportSettings,
        _ service: (StopSignal) -> any CallService
    ) throws(TransportError) {
        let listening = try PeerAddress(address)
        try settings.security.check(listening, address)
        self.address = try listening.listeningAddress()
        self.settings = settings
        let service = service(draining)
        server = CallServer(settings: settings) { await service.answer($0) }
    }

    /// The address that the server listens on; reading it waits until the server is listening.
    ///
    /// - Throws: If the server cannot listen or has stopped.
    package var listeningAddress: String {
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
    package func run() async throws {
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
            await server.waitUntilEnded()
            group.cancelAll()
        }
        announce(.failure(ServerStopped()))
    }

    /// Accepts no more calls, and lets running ones finish within the drain timeout.
    package func beginGracefulShutdown() { draining.set() }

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
