internal import ClusterInterface
internal import Distribution
internal import MetricsModel
internal import ServerAssembly

/// One cluster with its clients, faults and checks, from its start to the last check.
///
/// Sendable because only the thread of the simulation uses it; see ``Simulator``.
package final class SimulatedCluster: @unchecked Sendable {
    let seed: UInt64
    let settings: SimulationSettings
    let simulator: Simulator
    let network: SimulatedNetwork
    let database: SimulatedDatabase
    /// The object store; nil in runs without a bucket.
    private(set) var bucket: SimulatedBucket?
    private(set) var machines: [IngesterMachine] = []
    private(set) var distributors: [Endpoint<Distributor>] = []
    private(set) var queriers: [Endpoint<RingQuerier>] = []
    private(set) var compactors: [Endpoint<RingQuerier>] = []
    /// The latest process of each server, by name.
    var servers: [String: SimulatedServer] = [:]
    private(set) var clients: [Client] = []
    /// The kinds of faults in this run.
    let faults: FaultKinds
    let hasZones: Bool
    /// See ``SimulatedProcess/hasCoarseTimers``; every tenth seed has exact timers.
    var hasCoarseTimers: Bool { !seed.isMultiple(of: 10) }
    var figures = SimulationFigures()
    private(set) var failures: [String] = []
    /// Whether clients are active and faults occur.
    var isStorm = false
    /// Whether one ingester may have lost acknowledged samples and cannot know it.
    ///
    /// This happens if the last record of a log segment is damaged, because the replay mistakes that record for an
    /// unfinished write.
    var hasUnseenDamage = false
    /// Whether the database was restored to a state so old that ingesters may no longer keep the blocks that it lost.
    var mayRecordLoss = false

    /// For each ingester, the tenant whose blocks the database refuses from it.
    var refusedTenants: [String: TenantID] = [:]

    /// The distributor that starts with replication factor 1.
    var misconfigured: String?

    /// Called for each querier that starts; nil in runs without rules.
    var ruleSetup: ((SimulatedServer) -> RuleSetup)?

    /// The midnight in the middle of a run, in milliseconds since the Unix epoch; it ends a day that is then merged.
    private static let day: Int64 = 20_000 * 86_400_000

    package init(seed: UInt64, settings: SimulationSettings = SimulationSettings()) {
        self.seed = seed
        self.settings = settings
        simulator = Simulator(
            seed: seed,
            startOfTime: Self.day - settings.stormSeconds * 600,
            keepsWholeTrace: settings.keepsWholeTrace
        )
        network = SimulatedNetwork(simulator)
        database = SimulatedDatabase(simulator)
        // Shuffle sharding is not a failure, so runs with rollouts may use it.
        let kinds = settings.hasRollouts ? .shards : settings.faults
        faults = Self.draw(kinds, seed: seed, &simulator.chance)
        hasZones =
            settings.ingestersPerZone != nil || faults.contains(.zoneLoss)
            || simulator.chance.happens(settings.hasRollouts ? 700 : 300)
        let count =
            settings.ingestersPerZone.map { 3 * $0 }
            ?? (hasZones ? 6 : 3 + simulator.chance.index(below: 3))
        for _ in 0..<count { addMachine() }
        for number in 1...2 {
            distributors.append(Endpoint("distributor-\(number)"))
            queriers.append(Endpoint("querier-\(number)"))
            if !settings.hasRules { compactors.append(Endpoint("compactor-\(number)")) }
        }
        for number in 1...2 {
            guard let tenant = try? TenantID("tenant-\(number)") else { continue }
            clients.append(Client(tenant: tenant, number: number, in: self))
        }
        if faults.contains(.shards) { database.setShardSize(3, of: clients[0].tenant) }
        if settings.hasBucket { bucket = SimulatedBucket(in: self) }
    }

    /// Picks a random subset of `kinds` for this run, so that frequent kinds of faults do not always hide rare ones.
    private static func draw(
        _ kinds: FaultKinds,
        seed: UInt64,
        _ chance: inout Chance
    ) -> FaultKinds {
        var drawn = FaultKinds()
        // Tests name seeds that exposed bugs, and a further draw from `chance` would change all of these runs. So the
        // kinds from `refusedBlocks` on are drawn from a generator of their own.
        var separate = Chance(seed: ~seed)
        for bit in FaultKinds.names.indices {
            let kind = FaultKinds(rawValue: 1 << bit)
            let isSeparate = kind.rawValue >= FaultKinds.refusedBlocks.rawValue
            if isSeparate ? separate.happens(450) : chance.happens(450) { drawn.insert(kind) }
        }
        drawn.formIntersection(kinds)
        // If a log is damaged, no other fault may lose samples.
        if drawn.contains(.damage) {
            drawn.subtract([
                .partitions, .crashes, .zoneLoss, .fullDisks, .scaling, .addresses, .lostDisks,
                .goingBack, .mistakes, .secondValues,
            ])
        }
        return drawn
    }

    // MARK: Run

    /// Runs it from the beginning to the end.
    package func run() -> SimulationReport {
        let scene = "\(machines.count) ingesters\(hasZones ? " in 3 zones" : ""), faults: \(faults)"
        simulator.trace.note(scene, at: 0)
        start()
        let (pair, retention) = (HAPair(in: self), RetentionWorkload(in: self))
        pair.start()
        retention.start()
        let director = FaultDirector(self)
        run(forSeconds: 40)
        isStorm = true
        if settings.hasRollouts {
            RolloutDirector(self).play(forSeconds: settings.stormSeconds)
        } else {
            director.begin()
            if !settings.faults.isEmpty { bucket?.disturb(director) }
            run(forSeconds: settings.stormSeconds)
        }
        isStorm = false
        director.heal()
        if failures.isEmpty { settle(pair, retention) }
        return end(scene: scene)
    }

    /// Stops everything.
    func end(scene: String) -> SimulationReport {
        stopAll()
        figures.steps = simulator.stepCount
        var report = SimulationReport(seed: seed)
        report.failures = failures
        report.trace = simulator.trace.tail
        report.traceHash = simulator.trace.hash
        report.figures = figures
        report.scene = scene
        report.variables = settings.variables
        return report
    }

    /// Records a failed check, which ends the run.
    func fail(_ what: String) {
        simulator.trace.note("FAILED: \(what)", at: simulator.now)
        failures.append(what)
    }

    /// Runs until a check fails or the time is over.
    func run(forSeconds seconds: Int64) {
        let end = simulator.now + seconds * 1_000_000
        while failures.isEmpty, simulator.now < end {
            simulator.run(until: min(end, simulator.now + 1_000_000))
        }
    }

    /// Starts a task, and runs until it has ended.
    ///
    /// - Returns: nil if it has not ended in time.
    func perform<Value: Sendable>(
        withinSeconds seconds: Int64,
        _ body: @escaping @Sendable () async -> Value
    ) -> Value? {
        let result = Box<Value>()
        simulator.spawn { result.value = await body() }
        let end = simulator.now + seconds * 1_000_000
        while result.value == nil, failures.isEmpty, simulator.now < end {
            simulator.run(until: simulator.now + 100_000)
        }
        return result.value
    }

    private final class Box<Value: Sendable>: @unchecked Sendable {
        var value: Value?
    }

    private func start() {
        if faults.contains(.loss) { network.faults.lostPerMille = 20 }
        if faults.contains(.delay) { network.faults.latePerMille = 50 }
        if faults.contains(.repetition) { network.faults.repeatedPerMille = 50 }
        startServers()
        for client in clients { client.start() }
        for client in clients { Dashboard(of: client, in: self).start() }
    }

    private func stopAll() {
        for client in clients { client.stop() }
        let processes =
            servers.keys.sorted().map { servers[$0]?.process } + [database.endpoint.process]
        simulator.stop {
            for process in processes { process?.kill() }
            bucket?.stop()
            network.endAll()
        }
        // Break the reference cycles, or the cluster would stay in memory until the last seed has run.
        (servers, machines, clients, ruleSetup) = ([:], [], [], nil)
        database.stopServer()
    }

    // MARK: Processes

    func clockError() -> Int64 {
        faults.contains(.clockSkew) ? simulator.chance.number(in: -4000...4000) : 0
    }

    @discardableResult
    func addMachine() -> IngesterMachine {
        let number = machines.count
        let machine = IngesterMachine(
            "ingester-\(number + 1)",
            zone: hasZones ? "zone-\(number % 3 + 1)" : "",
            clockError: clockError(),
            in: self
        )
        machines.append(machine)
        return machine
    }
}
