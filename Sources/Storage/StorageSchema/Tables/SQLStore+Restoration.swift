extension SQLStore {
    /// Prepares a restored database for use by processes that have seen a later state of it.
    ///
    /// The sequences for leases, deletions, elections, limits and rule groups skip ahead, so that they never repeat a
    /// number that a process already knows. The HA elections are also deleted, so that the replicas are elected again.
    /// An SQLite file needs no preparation, because no process keeps running while the file is replaced.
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
    /// Restarts, for every tenant, the delay that must pass before a changed retention takes effect.
    ///
    /// This is needed because the database may have lost a commit that extended a tenant's retention. Applying the
    /// older, shorter retention at once would delete samples that should be kept.
    ///
    /// - Returns: Whether any tenant has a retention.
    @discardableResult
    package func restartRetentionDelays() throws -> Bool {
        try execute("delete from retention_policies") > 0
    }
}
