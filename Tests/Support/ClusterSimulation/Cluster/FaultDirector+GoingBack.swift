extension FaultDirector {
    /// Promotes a lagging standby or, more rarely, restores a backup older than the blocks that ingesters keep.
    func goBack() {
        let database = cluster.database
        guard !isDatabaseBehind, database.endpoint.process != nil else { return }
        isDatabaseBehind = true
        let (restore, copiedAt) = (database.copy(), simulator.now)
        let kept = SimulationSettings.keptSeconds
        let isRestore = simulator.chance.happens(150)
        later(simulator.chance.seconds(isRestore ? 2 * kept...3 * kept : 3...kept - 30)) { [self] in
            simulator.trace.note("database goes back to \(copiedAt / 1000) ms", at: simulator.now)
            database.stopServer()
            restore(database)
            if simulator.now - copiedAt > (kept - 20) * 1_000_000 { cluster.mayRecordLoss = true }
            for client in cluster.clients { client.doubtDeletions(since: copiedAt) }
            later(simulator.chance.seconds(1...10)) { [self] in
                database.startServer(clockError: cluster.clockError())
                isDatabaseBehind = false
            }
        }
    }
}
