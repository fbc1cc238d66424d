import ClusterInterface

/// Decides which server of the URL all connections of a store use.
struct ServerChoice {
    /// A server that accepts writes.
    struct Server: Sendable, Equatable {
        /// The server's index in the URL.
        var index: Int
        var name: String
        /// The server's term, which identifies one run of it on one copy of the data; see ``StoreHistory``.
        var term: String
        /// The server's position in the history of its database; nil if the server does not report it.
        var position: ServerPosition?
    }

    /// The server in use; nil before the first connection, and after another process reports that it was replaced.
    private(set) var current: Server?
    /// The newest known server position, as seen by this process, by an earlier run of it, or by an ingester.
    private(set) var position: ServerPosition?

    init(position: ServerPosition?) { self.position = position }

    /// The indexes of the servers in the URL, in the order in which to try them.
    func order(of count: Int) -> [Int] {
        let first = current?.index ?? 0
        return [first] + (0..<count).filter { $0 != first }
    }

    /// Makes `server` the server in use.
    ///
    /// - Throws: If its position is older than the newest known ``position``.
    mutating func use(_ server: Server) throws(StoreError) {
        if let position, let found = server.position, found.isOlder(than: position) {
            let reason =
                found.restoredAt < position.restoredAt
                ? "\(server.name) has a state from before the last restore"
                : "\(server.name) is on timeline \(found.timeline), but this process knows of timeline \(position.timeline)"
            throw .refused(
                "\(reason); a former primary must stay down, and a restored backup needs 'engram restore'"
            )
        }
        current = server
        position = server.position ?? position
    }

    /// Stops using the current server if another process knows a newer position of the same database.
    mutating func learn(_ told: ServerPosition) {
        guard position?.isOlder(than: told) == true else { return }
        (current, position) = (nil, told)
    }

    /// The newest of the servers that have replaced `server`; nil if none has.
    static func successor(of server: Server, among others: [Server]) -> Server? {
        var newest: Server?
        for other in others {
            guard let position = other.position,
                (newest ?? server).position?.isOlder(than: position) == true
            else { continue }
            newest = other
        }
        return newest
    }
}
