extension SQLStore {
    /// Prepares a database that was restored to an earlier state for processes that have seen a later one.
    ///
    /// New leases, deletions, elections and limits get numbers that no process knows yet, and HA replicas are elected
    /// again. An SQLite file needs nothing: no process outlives its replacement.
    package func skipKnownNumbers() async throws {
        try await write(.allTenants) { connection in
            guard connection.dialect == .postgres else { return }
            try connection.raiseSequences()
            try connection.execute("select skip_known_numbers()")
            try connection.execute("delete from ha_elections")
        }
    }

    /// See ``SQLConnection/restartRetentionDelays()``.
    package func restartRetentionDelays() async throws -> Bool {
        try await write(.allTenants) { try $0.restartRetentionDelays() }
    }
}

extension SQLConnection {
    /// Restarts each tenant's retention change delay, because a lost commit may have extended the tenant's retention.
    ///
    /// - Returns: Whether any tenant has a retention.
    @discardableResult
    package func restartRetentionDelays() throws -> Bool {
        try execute("delete from retention_policies") > 0
    }
}
