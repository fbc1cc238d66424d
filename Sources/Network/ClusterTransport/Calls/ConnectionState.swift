/// Decides whether a call can begin, waits for a connection, or fails.
struct ConnectionState<Connection> {
    enum Answer {
        case use(Connection)
        /// The call must wait for the next change of the connection state, and then ask again.
        case wait
        case fail(CallError)
        /// The client has been stopped.
        case stopped
    }

    private enum Phase {
        /// Calls wait for the result of a connection attempt: the first one, or the first after a lost connection.
        case connecting
        case connected(Connection)
        /// The last connection attempt has failed, and the client keeps retrying.
        case failed(CallError)
        case stopped
    }

    private var phase = Phase.connecting

    /// - Parameter isPatient: Whether the call keeps waiting after connection attempts have failed.
    func answer(isPatient: Bool) -> Answer {
        switch phase {
        case .connecting: .wait
        case .connected(let connection): .use(connection)
        case .failed(let error): isPatient ? .wait : .fail(error)
        case .stopped: .stopped
        }
    }

    /// The error of the last connection attempt; nil if no attempt has failed since the last successful connection.
    var failure: CallError? {
        if case .failed(let error) = phase { error } else { nil }
    }

    mutating func connected(_ connection: Connection) { change(to: .connected(connection)) }

    mutating func failed(_ error: CallError) { change(to: .failed(error)) }

    mutating func lost() { change(to: .connecting) }

    mutating func stop() { phase = .stopped }

    private mutating func change(to next: Phase) {
        if case .stopped = phase { return }
        phase = next
    }
}
