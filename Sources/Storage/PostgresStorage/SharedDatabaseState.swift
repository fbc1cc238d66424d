import ClusterInterface
import Synchronization

/// The state of the database that all threads of a store share.
final class SharedDatabaseState: Sendable {
    private let state: Mutex<DatabaseState>
    private let choice: Mutex<ServerChoice>
    private let closed = Atomic(false)

    init(_ settings: PostgresSettings) {
        state = Mutex(DatabaseState(answerTimeout: settings.answerTimeout))
        choice = Mutex(ServerChoice(position: settings.knownPosition))
    }

    /// Whether the store is being closed, so that nobody needs a new connection.
    var isClosed: Bool { closed.load(ordering: .relaxed) }

    func close() { closed.store(true, ordering: .relaxed) }

    func withLock<Value: Sendable>(_ body: (inout DatabaseState) -> Value) -> Value {
        state.withLock { body(&$0) }
    }

    func withChoice<Value: Sendable>(_ body: (ServerChoice) -> Value) -> Value {
        choice.withLock { body($0) }
    }

    /// Makes `server` the server in use; see ``ServerChoice/use(_:)``.
    func use(_ server: ServerChoice.Server) throws(StoreError) {
        try choice.withLock { choice throws(StoreError) in try choice.use(server) }
    }

    /// Takes note of a server position that another process has reported; see ``ServerChoice/learn(_:)``.
    func learn(_ position: ServerPosition) { choice.withLock { $0.learn(position) } }

    /// The term of the server in use; nil if there is none.
    var currentTerm: String? { withChoice { $0.current?.term } }

    /// The error of all calls during an outage; nil if there is none.
    var outage: StoreError? { withLock { $0.outage }.map { .unavailable($0) } }
}
