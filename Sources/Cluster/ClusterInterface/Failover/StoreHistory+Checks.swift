extension StoreHistory {
    /// Waits until the ingesters have checked whether a failover has lost commits.
    ///
    /// The wait ends after a few seconds at the latest, as it does for a query.
    ///
    /// This method is meant for command-line tools, which know no earlier state of the database and so cannot notice a
    /// loss themselves.
    package func waitForChecks(sleep: (Duration) async throws -> Void) async throws {
        let pause: Int64 = 250
        for _ in 0..<CatalogWait.patience / pause {
            if try await status(advancing: .never).unchecked.isEmpty { return }
            try await sleep(.milliseconds(pause))
        }
    }
}
