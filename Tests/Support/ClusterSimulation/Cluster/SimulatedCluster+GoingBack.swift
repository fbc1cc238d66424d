internal import ClusterInterface
internal import ClusterMembership
internal import Ingestion

/// What processes do against a database that goes back in time.
///
/// Only runs with that fault have it, because it makes a call each second.
extension SimulatedCluster {
    /// How long ingesters keep flushed blocks, in seconds.
    static let keptSeconds: Int64 = 150

    /// The store of an ingester.
    func keepingFlushes(_ store: DatabaseClient, on disk: SimulatedDisk) -> any BlockStore {
        let process = store.process
        var kept = FlushKeeper.Settings()
        kept.duration = Self.keptSeconds * 1000
        guard faults.contains(.goingBack),
            let keeper = try? FlushKeeper(
                settings: kept,
                instance: process.name,
                store: store,
                history: store,
                losses: store,
                archive: SimulatedArchive(disk: disk, process: process),
                workers: InlineWorkers()
            )
        else { return store }
        process.repeatedly(every: 700...1000) {
            guard let report = try? await keeper.check(), report.wentBack else { return }
            process.note("stored \(report.blocksStoredAgain) blocks again; lost: \(report.losses)")
        }
        return settings.plantedBug == .flushedBlocksNotKept ? store : keeper
    }

    /// What a querier knows of the terms.
    func follower(of store: DatabaseClient) -> StoreFollower? {
        guard faults.contains(.goingBack) else { return nil }
        let process = store.process
        let follower = StoreFollower(
            history: store,
            losses: store,
            ring: store,
            timeout: settings.membership.heartbeatTimeout.microseconds / 1000
        ) { process.uptime }
        process.spawn {
            repeat {
                _ = try? await follower.look()
            } while (try? await process.sleep(.milliseconds(follower.isAwaited ? 250 : 1000)))
                != nil
        }
        return follower
    }
}

extension FaultDirector {
    /// A standby that is behind is promoted, or, more rarely, a backup is restored that is older than the kept blocks.
    func goBack() {
        let database = cluster.database
        guard !isDatabaseBehind, database.endpoint.process != nil else { return }
        isDatabaseBehind = true
        let (restore, copiedAt) = (database.copy(), simulator.now)
        let kept = SimulatedCluster.keptSeconds
        let isRestore = simulator.chance.happens(150)
        later(simulator.chance.seconds(isRestore ? 2 * kept...3 * kept : 3...kept - 30)) { [self] in
            simulator.trace.note("database goes back to \(copiedAt / 1000) ms", at: simulator.now)
            database.stopServer()
            restore()
            if simulator.now - copiedAt > (kept - 20) * 1_000_000 { cluster.mayRecordLoss = true }
            for client in cluster.clients { client.doubtDeletions(since: copiedAt) }
            later(simulator.chance.seconds(1...10)) { [self] in
                database.startServer(clockError: cluster.clockError())
                isDatabaseBehind = false
            }
        }
    }
}
