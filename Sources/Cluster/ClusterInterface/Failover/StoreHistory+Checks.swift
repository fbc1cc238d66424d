extension StoreHistory {
    /// Waits as long as a server would for the ingesters to check whether a failover has lost commits.
    ///
    /// It is meant for commands, which know no earlier state of the database and so cannot notice a loss themselves.
    package func waitForChecks(sleep: (Duration) async throws -> Void) async throws {
        let pause: Int64 = 250
        for _ in 0..<CatalogWait.patience / pause {
            if try await status(advancing: .never).unchecked.isEmpty { return }
            try await sleep(.milliseconds(pause))
        }
    }
}
