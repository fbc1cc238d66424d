internal import ClusterInterface
internal import ClusterMembership
internal import Distribution
internal import Querying

extension SimulatedCluster {
    /// Far longer than in a real cluster, so that flushes happen meanwhile.
    static let catalogCacheTime = Duration.seconds(8)

    func startQuerier(_ number: Int) {
        let (process, store) = newProcess(queriers[number].name)
        let (ring, limits) = ring(of: process, store)
        let directory: any IngesterDirectory =
            switch self.settings.plantedBug {
            case .tooManyMissingTolerated: TolerantDirectory(base: ring)
            case .formerShardsForgotten: PresentShardDirectory(ring: ring, limits: limits)
            default: ring
            }
        var settings = QueryingSettings()
        // The querier measures its time limit in real time, so it must never be reached.
        settings.timeout = 3_600_000
        if self.settings.hasRules { settings.lookbackDelta = RuleWorkload.lookback }
        if !self.settings.hasRules { addShortcuts(to: &settings, of: process) }
        let follower = follower(of: store)
        if self.settings.plantedBug != .lossNotSaid {
            let age = self.settings.membership.pollInterval.microseconds * 3 / 2000
            settings.losses = LossCopy(
                store: store,
                maximumAge: age,
                revision: { follower?.revision ?? 0 },
                uptime: { process.uptime }
            )
        }
        let querier = Querier(
            settings: settings,
            directory: directory,
            store: follower?.guarding(store) { try await process.sleep($0) } ?? store,
            deletions: self.settings.plantedBug == .tombstoneIgnored ? nil : store,
            deletionCopy: deletionCopy(of: process, store),
            workers: InlineWorkers(),
            executor: simulator,
            clock: VirtualClock(simulator: simulator)
        )
        queriers[number].serve(querier, in: process)
        if let startRuler {
            startRuler(process, store, querier, distributor(of: process, ring, limits))
        }
    }

    /// The deletions that queries use while the database is away; nil in runs without outages.
    private func deletionCopy(
        of process: SimulatedProcess,
        _ store: DatabaseClient
    ) -> DeletionCopy? {
        guard faults.contains(.outages) || settings.hasRules else { return nil }
        let copy = DeletionCopy()
        process.spawn { [self] in
            repeat {
                let begin = simulator.now
                guard (try? await copy.refresh(from: store)) != nil else { continue }
                deletionsReadAt[process.name] = begin
            } while (try? await process.sleep(simulator.chance.milliseconds(8000...10_000))) != nil
        }
        return copy
    }

    /// Lets a querier cache the catalog, and share all but the smallest queries with the others.
    private func addShortcuts(to settings: inout QueryingSettings, of process: SimulatedProcess) {
        settings.catalogCacheTime = Self.catalogCacheTime
        settings.largeQuerySize = 250
        let peers = QuerierPeers(clock: VirtualClock(simulator: simulator))
        peers.replace(
            queriers.filter { $0.name != process.name }.map {
                QuerierPeers.Peer(name: $0.name, client: RemoteQuerier($0, from: process, in: self))
            },
            beside: process.name
        )
        settings.peers = peers
    }
}
