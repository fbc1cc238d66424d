internal import ClusterInterface
internal import StorageSchema

/// Checks the database servers for risks of data loss in a crash or failover, and for problems caused by a failover.
enum FailoverChecks {
    private static let page = "docs/operation/postgresql.md#failover"

    /// Checks the PostgreSQL servers of a store; an SQLite store has no such problems.
    static func problems(of store: any SQLStore) async throws -> [Problem] {
        guard let store = store as? any ReplicatedStore & RegistrationHistory else { return [] }
        let servers = await store.survey()
        return problems(writable: servers.writable) + problems(silent: servers.silent)
            + problems(try await store.durability())
            + problems(awaited: try await store.awaitedIngesters())
    }

    static func problems(awaited instances: [String]) -> [Problem] {
        guard !instances.isEmpty else { return [] }
        return [
            Problem(
                .critical,
                "The database went back to an earlier state, and queries of stored blocks fail until these ingesters "
                    + "have stored theirs again: \(Words.list(instances)).",
                remedy:
                    "Start them with their disks. After ring.heartbeatTimeout, queries go on and a loss is recorded.",
                page: page
            )
        ]
    }

    static func problems(silent servers: [String]) -> [Problem] {
        servers.map { server in
            Problem(
                .warning,
                "The server \(server) of the URL does not answer.",
                remedy:
                    "If it is a former primary, keep it down until it is a standby, or remove it from store.url. "
                    + "If it was promoted last, stop the server that answers, and then start this one.",
                page: page
            )
        }
    }

    static func problems(writable servers: [String]) -> [Problem] {
        guard servers.count > 1 else { return [] }
        return [
            Problem(
                .critical,
                "\(servers.count) servers of the URL accept writes: \(Words.list(servers)).",
                remedy:
                    "Stop the former primary, or make it a standby. Processes use the server with the newest timeline.",
                page: page
            )
        ]
    }

    static func problems(_ durability: Durability) -> [Problem] {
        var problems: [Problem] = []
        if !durability.syncsToDisk {
            problems.append(
                Problem(
                    .warning,
                    "The database runs with fsync = off, so a crash of its machine can destroy it.",
                    remedy: "Set fsync = on.",
                    page: "docs/operation/postgresql.md#settings-of-the-server"
                )
            )
        }
        if durability.standbyCount > 0, !durability.waitsForStandby {
            problems.append(
                Problem(
                    .notice,
                    "The database has \(Words.count(durability.standbyCount, "standby")), but commits wait for none, "
                        + "so a failover loses the latest changes.",
                    remedy:
                        "Set synchronous_standby_names. Otherwise keep the lag below ingester.keepFlushed.",
                    page: page
                )
            )
        }
        return problems
    }
}
