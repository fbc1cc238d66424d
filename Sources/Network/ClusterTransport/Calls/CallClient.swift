internal import NIOHPACK
internal import Synchronization

/// Makes calls to one server over a single connection, and reconnects whenever the connection is lost.
final class CallClient: Sendable {
    private struct State {
        var connection = ConnectionState<ClientConnection>()
        /// The connection that is open or being opened.
        var current: ClientConnection?
        /// The signal that is set at the next change of `connection`.
        var change = StopSignal()
    }

    /// The maximum number of attempts for a call that fails before the server has begun to process it.
    private static let maximumAttempts = 5

    private let address: String
    private let peer: PeerAddress
    private let settings: TransportSettings
    private let state = Mutex(State())
    private let stopped = StopSignal()

    /// - Parameter address: `peer` as `host:port`.
    init(_ peer: PeerAddress, address: String, settings: TransportSettings) {
        self.peer = peer
        self.address = address
        self.settings = settings
    }

    /// Keeps a connection open until ``shutdown()`` has been called and all calls have ended.
    ///
    /// Cancelling the task ends all calls at once.
    func run() async {
        await withDiscardingTaskGroup { group in
            var failures = 0
            while !stopped.isSet, !Task.isCancelled {
                do {
                    let connection = try await connect()
                    failures = 0
                    group.addTask { await connection.run() }
                    change { $0.connected(connection) }
                    await connection.retired.wait()
                    change { $0.lost() }
                } catch {
                    change { $0.failed(error as? CallError ?? CallError(.unavailable, "\(error)")) }
                }
                failures += 1
                let wait = settings.reconnectDelay(afterFailures: failures)
                try? await first({ try await Task.sleep(for: wait) }, { await self.stopped.wait() })
            }
        }
        shutdown()
    }

    /// The error of the last connection attempt; nil if no attempt has failed since the last successful connection.
    var failure: CallError? { state.withLock { $0.connection.failure } }

    /// Stops starting new calls; running calls continue.
    func shutdown() {
        stopped.set()
        change { $0.stop() }
        state.withLock { $0.current }?.retire(cause: "the client has been stopped")
    }

    /// Makes a call, which ends when `body` returns.
    ///
    /// - Parameters:
    ///   - timeout: The maximum duration of the call, including the wait for a connection.
    ///   - message: The only message of the request; nil if `body` sends the messages and ends the request.
    ///   - isPatient: Whether to keep waiting for a connection even after attempts to connect have failed.
    /// - Throws: ``CallError``, ``TransportError/stopped(peer:)``, or an error of `body`.
    func call<Result: Sendable>(
        _ path: String,
        _ custom: HPACKHeaders,
        timeout: Duration? = nil,
        message: Payload? = nil,
        isPatient: Bool = false,
        _ body: (RPCCall) async throws -> Result
    ) async throws -> Result {
        let headers = CallHeaders.request(
            path: path,
            authority: address,
            hasTLS: settings.security.protectsCalls,
            timeout: timeout,
            custom: custom
        )
        var attempts = 0
        let end = timeout.map { ContinuousClock.now + $0 }
        while true {
            let connection = try await connection(isPatient: isPatient, until: end)
            attempts += 1
            do {
                return try await connection.call(
                    headers,
                    message,
                    timeout: end.map { $0 - .now },
                    body
                )
            } catch let error as CallError
                where error.isUnprocessed && message != nil && attempts < Self.maximumAttempts
            {
                continue
            }
        }
    }

    private func connection(
        isPatient: Bool,
        until end: ContinuousClock.Instant?
    ) async throws -> ClientConnection {
        while true {
            try Task.checkCancellation()
            let (answer, change) = state.withLock {
                ($0.connection.answer(isPatient: isPatient), $0.change)
            }
            switch answer {
            case .use(let connection) where !connection.retired.isSet: return connection
            case .use, .wait: try await wait(for: change, until: end)
            case .fail(let error): throw error
            case .stopped: throw TransportError.stopped(peer: address)
            }
        }
    }

    private func wait(for change: StopSignal, until end: ContinuousClock.Instant?) async throws {
        guard let end else { return await change.wait() }
        try await first(
            { await change.wait() },
            {
                try await Task.sleep(until: end, clock: .continuous)
                throw CallError(.deadlineExceeded, "there was no connection in time")
            }
        )
    }

    /// Tries the addresses of the server one after the other.
    private func connect() async throws -> ClientConnection {
        var failure = CallError(.unavailable, "\(address) has no address")
        for candidate in try await peer.resolve() {
            let connection = ClientConnection(settings: settings)
            state.withLock { $0.current = connection }
            if stopped.isSet { break }
            do {
                try await connection.open(to: candidate, host: peer.hostName)
                return connection
            } catch let error as CallError {
                failure = error
            }
        }
        throw failure
    }

    private func change(_ body: (inout ConnectionState<ClientConnection>) -> Void) {
        let change = state.withLock { state in
            body(&state.connection)
            defer { state.change = StopSignal() }
            return state.change
        }
        change.set()
    }
}
