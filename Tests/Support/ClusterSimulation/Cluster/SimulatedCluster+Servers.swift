internal import Assembly
internal import ClusterInterface
internal import ClusterMembership
internal import Distribution
internal import MetricsModel
internal import PromQL
internal import Querying
internal import ServerAssembly
internal import StorageSchema

/// The distributors, queriers and compactors.
extension SimulatedCluster {
    func startServers() {
        bucket?.start()
        for machine in machines { machine.start() }
        for name in serviceNames { start(name) }
    }

    /// The names of all servers but the ingesters.
    var serviceNames: [String] { distributors.map(\.name) + (queriers + compactors).map(\.name) }

    /// Starts a distributor, querier or compactor, unless it runs.
    func start(_ name: String) {
        guard servers[name]?.process.isAlive != true else { return }
        let process = SimulatedProcess(name, clockError: clockError(), in: simulator)
        for endpoint in distributors where endpoint.name == name {
            startDistributor(process, at: endpoint)
        }
        for endpoint in queriers + compactors where endpoint.name == name {
            startQuerier(process, at: endpoint)
        }
    }

    /// Kills a distributor, querier or compactor, and starts it again soon.
    func restart(_ name: String) {
        guard let process = servers[name]?.process, process.isAlive else { return }
        process.note("crashes")
        process.kill()
        simulator.after(simulator.chance.seconds(1...20)) { [self] in start(name) }
    }

    private func startDistributor(_ process: SimulatedProcess, at endpoint: Endpoint<Distributor>) {
        var roles = settings.roles(of: process.name)
        if settings.plantedBug == .quorumOfOne || misconfigured == process.name {
            roles.membership.replicationFactor = 1
        }
        if settings.plantedBug == .failoverBufferLost { roles.haTracker.maximumKeptBytes = 0 }
        let server = SimulatedServer(process, roles, in: self)
        let node = RingDistributor(
            server.assembly,
            as: KnownProcess(.distributor, address: process.name, scheme: nil),
            transport: server.transport
        )
        if settings.plantedBug == .forgottenTooEarly {
            node.watch.observe { [builder = server.assembly.roles] in
                guard case .read(let observed, _) = $0 else { return }
                process.spawn {
                    await observed.forgetSilent(builder.settings.membership, in: builder.store)
                }
            }
        }
        server.run(node.services, serving: node.distributor, at: endpoint)
    }

    private func startQuerier(_ process: SimulatedProcess, at endpoint: Endpoint<RingQuerier>) {
        let compacts = compactors.contains { $0 === endpoint }
        var roles = settings.roles(of: process.name)
        roles.querier.roles = [compacts ? QuerierSettings.compactRole : QuerierSettings.queryRole]
        if !compacts, ruleSetup != nil { roles.querier.roles.append(QuerierSettings.rulesRole) }
        if settings.plantedBug == .tooManyMissingTolerated {
            roles.membership.replicationFactor = 5
        }
        let client = bucket.map { BucketClient(process: process, bucket: $0, isOfMover: compacts) }
        let server = SimulatedServer(process, roles, bucket: client, in: self)
        do {
            let node = try RingQuerier(
                server.assembly,
                as: KnownProcess(.querier, address: process.name, scheme: nil),
                zone: "",
                transport: server.transport,
                peers: settings.hasRules ? nil : peers(of: process),
                rules: compacts ? nil : ruleSetup?(server)
            )
            server.run(node.services + node.ruleServices, serving: node, at: endpoint)
        } catch {
            fail("\(process.name) cannot start: \(error)")
        }
    }

    private func peers(of process: SimulatedProcess) -> QuerierPeers {
        let peers = QuerierPeers(clock: VirtualClock(simulator: simulator))
        let others = queriers.filter { $0.name != process.name }.map {
            QuerierPeers.Peer(name: $0.name, client: RemoteQuerier($0, from: process, in: self))
        }
        peers.replace(others, beside: process.name)
        return peers
    }

    // MARK: Requests

    func anyDistributor() -> Endpoint<Distributor> {
        distributors[simulator.chance.index(below: distributors.count)]
    }

    func anyQuerier() -> Endpoint<RingQuerier> {
        queriers[simulator.chance.index(below: queriers.count)]
    }

    /// The limits of a tenant as a server knows them.
    func limits(of tenant: TenantID, in server: String) -> TenantLimits {
        servers[server]?.assembly.roles.limits.limits(for: tenant) ?? settings.limits
    }

    /// Sends a request of remote write.
    func push(
        _ body: [UInt8],
        of tenant: TenantID,
        from sender: SimulatedProcess,
        to target: Endpoint<Distributor>
    ) async throws -> PushOutcome {
        try await network.call(from: sender, to: target, within: .seconds(12)) { [self] in
            try await $0.push(
                tenant: tenant,
                body: body,
                now: (target.process ?? sender).wallClock,
                limits: limits(of: tenant, in: target.name)
            )
        }
    }

    func query(
        _ request: QueryRequest,
        from sender: SimulatedProcess,
        to target: Endpoint<RingQuerier>
    ) async throws -> QueryResult {
        try await network.call(from: sender, to: target, within: .seconds(60)) {
            try await $0.answering().query(request)
        }
    }

    /// Runs the cluster until a querier has answered a range selector; nil if the query fails.
    func series(
        _ selector: String,
        of client: Client
    ) -> [(labels: Labels, timestamps: [Int64], values: [Double])]? {
        let request = client.request(selector, from: simulator.wallClock, to: simulator.wallClock)
        let target = queriers.first { $0.process != nil } ?? queriers[0]
        let result = perform(withinSeconds: 90) {
            try? await self.query(request, from: client.process, to: target)
        }
        guard case .matrix(let series)? = result??.value else { return nil }
        return series.map { ($0.labels, $0.timestamps, $0.values) }
    }

    /// When the stalest querier last read the deletion requests, which it keeps using during a database outage.
    var deletionsReadAt: Int64 {
        let times = queriers.map { querier -> Int64 in
            // The age is only accurate to a millisecond, so subtract one more millisecond.
            querier.role?.deletionCopy.age.map { simulator.now - $0.microseconds - 1000 } ?? querier
                .process?.startedAt ?? simulator.now
        }
        return times.min() ?? 0
    }
}

extension RingQuerier {
    /// - Throws: ``NetworkError/refused`` if the process only compacts.
    func answering() throws -> Querier {
        guard let querier else { throw NetworkError.refused }
        return querier
    }
}
