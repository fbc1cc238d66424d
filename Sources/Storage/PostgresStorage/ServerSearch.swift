import ClusterInterface
import Dispatch
import Synchronization

/// Opens connections to the newest writable server among those that the database URL lists.
struct ServerSearch: Sendable {
    let addresses: [ServerAddress]
    let settings: PostgresSettings
    let database: SharedDatabaseState

    /// How long a new connection waits for its first response during an outage.
    private static let longestWait = Duration.seconds(30)

    /// Connects to the server in use, or else to the first server that is not behind the newest known position.
    ///
    /// Before a new server is used, the other servers are checked in case one of them has replaced it.
    func connect() throws(StoreError) -> PostgresConnection {
        var failures: [StoreError] = []
        var rest = database.withChoice { $0.order(of: addresses.count) }
        while !rest.isEmpty {
            do throws(StoreError) {
                var (connection, server) = try open(rest.removeFirst())
                if server.term != database.currentTerm,
                    let newer = ServerChoice.successor(of: server, among: ask(rest).writable)
                {
                    try database.use(newer)
                    (connection, server) = try open(newer.index)
                }
                try database.use(server)
                connection.endsOutage = true
                return connection
            } catch {
                failures.append(error)
            }
        }
        let causes = failures.map { $0.refusal ?? $0.cause }.joined(separator: "; ")
        throw failures.contains { $0.refusal != nil } ? .refused(causes) : .unavailable(causes)
    }

    /// Probes all servers, and switches to one that has replaced the server in use.
    ///
    /// - Returns: The servers that accept writes, and the names of those that do not answer.
    func survey() -> (writable: [ServerChoice.Server], silent: [String]) {
        let (servers, silent) = ask(Array(addresses.indices))
        if let current = database.withChoice({ $0.current }),
            let newer = ServerChoice.successor(of: current, among: servers)
        {
            // Ignore the error: `use` fails only if another connection has meanwhile found an even newer server.
            try? database.use(newer)
        }
        return (servers, silent.map { addresses[$0].name })
    }

    /// Probes servers concurrently, so that the timeouts of unreachable servers do not add up.
    private func ask(_ indices: [Int]) -> (writable: [ServerChoice.Server], silent: [Int]) {
        let found = Found()
        let group = DispatchGroup()
        for index in indices {
            // A separate serial queue gets its own thread, even if there is only one core.
            DispatchQueue(label: "engram.postgres.search").async(group: group) {
                do throws(StoreError) {
                    let server = try open(index).server
                    found.servers.withLock { $0.append(server) }
                } catch {
                    if error.refusal == nil { found.silent.withLock { $0.append(index) } }
                }
            }
        }
        group.wait()
        return (
            found.servers.withLock { $0 }.sorted { $0.index < $1.index },
            found.silent.withLock { $0 }.sorted()
        )
    }

    private func open(
        _ index: Int
    ) throws(StoreError) -> (connection: PostgresConnection, server: ServerChoice.Server) {
        let address = addresses[index]
        let connection = try PostgresConnection(address, settings: settings, database: database)
        connection.endsOutage = false
        // A connection pooler accepts a connection even while its server is unavailable, and keeps that connection even
        // if the client gives up. Repeated attempts would therefore pile up connections in the pooler. So during an
        // outage, wait longer on this connection instead of opening another. The exception is a URL with several
        // servers, because another server can then be tried.
        let isPatient = addresses.count == 1 && database.outage != nil
        let limit = isPatient ? Self.longestWait : settings.answerTimeout
        let server = ServerChoice.Server(
            index: index,
            name: address.name,
            term: try connection.readTerm(after: "", within: limit),
            position: try connection.readPosition(within: limit)
        )
        connection.timeline = server.position?.timeline
        return (connection, server)
    }

    private final class Found: Sendable {
        let servers = Mutex<[ServerChoice.Server]>([])
        let silent = Mutex<[Int]>([])
    }
}
