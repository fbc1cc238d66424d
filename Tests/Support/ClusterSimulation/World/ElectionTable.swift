internal import ClusterInterface
internal import MetricsModel

/// The table `ha_elections`; times are by the database's clock.
struct ElectionTable {
    struct Row {
        var change: HAElectionChange
        var version: Int64
        var electedAt: Int64
        var changedAt: Int64

        func read(at now: Int64) -> HAElectionRow {
            HAElectionRow(
                tenant: change.tenant,
                cluster: change.cluster,
                replica: change.replica,
                version: version,
                startTime: change.startTime,
                newestSample: change.newestSample,
                receivedAge: max(0, now - changedAt + change.receivedAge),
                electedAge: max(0, now - electedAt)
            )
        }
    }

    var rows: [Row] = []
    private var version: Int64 = 0

    mutating func compareAndSet(_ change: HAElectionChange, at now: Int64) -> HAElectionAnswer {
        version += 1
        let old = rows.first {
            $0.change.tenant == change.tenant && $0.change.cluster == change.cluster
        }
        guard old?.version == change.expectedVersion else {
            return HAElectionAnswer(isWritten: false, row: old?.read(at: now))
        }
        var new = Row(change: change, version: version, electedAt: now, changedAt: now)
        if let old, old.change.replica == change.replica { new.electedAt = old.electedAt }
        rows = rows.filter { $0.version != old?.version } + [new]
        return HAElectionAnswer(isWritten: true, row: new.read(at: now))
    }
}

extension DatabaseClient: HATrackerStore {
    func haElections(changedWithin span: Duration?) async throws -> [HAElectionRow] {
        try await perform { database in
            let since = span.map { database.now - $0.milliseconds } ?? .min
            return database.elections.rows.filter { $0.changedAt >= since }.map {
                $0.read(at: database.now)
            }
        }
    }

    func compareAndSet(_ change: HAElectionChange) async throws -> HAElectionAnswer {
        try await perform { $0.elections.compareAndSet(change, at: $0.now) }
    }

    func removeHAElections(silentFor time: Duration) async throws -> Int {
        try await perform { database in
            let (before, now) = (database.elections.rows.count, database.now)
            database.elections.rows.removeAll { $0.read(at: now).receivedAge > time.milliseconds }
            return before - database.elections.rows.count
        }
    }
}
