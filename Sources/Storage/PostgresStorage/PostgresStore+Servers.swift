internal import ClusterInterface
import Dispatch
package import StorageSchema

/// Probes and chooses among the servers that the store's URL lists.
extension PostgresStore: ReplicatedStore, PositionExchange {
    /// The newest position that this process knows; see ``PostgresSettings/knownPosition``.
    package var position: ServerPosition? { database.withChoice { $0.position } }

    package var positionText: String? { position?.description }

    package func learn(positionText: String) {
        if let told = ServerPosition(positionText) { database.learn(told) }
    }

    /// Probes all servers of the URL, and switches servers if one of them has replaced the server in use.
    package func survey() async -> ServerSurvey {
        guard search.addresses.count > 1 else { return ServerSurvey() }
        let (servers, silent) = await withCheckedContinuation { continuation in
            DispatchQueue(label: "engram.postgres.survey").async { [search] in
                continuation.resume(returning: search.survey())
            }
        }
        // Deduplicate the servers by term, because several addresses may lead to the same server.
        var terms: Set<String> = []
        let writable = servers.filter { terms.insert($0.term).inserted }.map(\.name)
        return ServerSurvey(writable: writable, silent: silent)
    }

    package func durability() async throws -> Durability {
        try await transaction(.cluster, readOnly: true) { connection in
            // An unprivileged role sees a row in `pg_stat_replication` for each standby, but cannot see whether the
            // standby is synchronous. So the query uses the server's settings to tell whether commits wait for a
            // standby.
            try connection.query(
                """
                select current_setting('fsync')::boolean::integer,
                    (select count(*) from pg_stat_replication),
                    (current_setting('synchronous_standby_names') <> ''
                        and current_setting('synchronous_commit') <> 'local')::integer
                """
            ) { row in
                Durability(
                    syncsToDisk: try row.integer(0) == 1,
                    standbyCount: try row.count(1),
                    waitsForStandby: try row.integer(2) == 1
                )
            }[0]
        }
    }
}
