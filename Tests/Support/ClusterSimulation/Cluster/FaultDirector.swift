/// Causes faults one after the other, and repairs them.
///
/// Faults stay within what the design promises to survive; see docs/design/simulation.md.
/// Sendable because only the thread of the simulation uses it; see ``Simulator``.
final class FaultDirector: @unchecked Sendable {
    let cluster: SimulatedCluster
    var simulator: Simulator { cluster.simulator }
    private(set) var isActive = false
    private var hasDamaged = false
    /// Whether ``goBack()`` has copied the database and has not yet restarted it from that copy.
    var isDatabaseBehind = false
    /// Whether the steps of an operator's mistake are running; no other fault begins meanwhile.
    var isMistakeUnderWay = false
    /// Repairs that are still to be made.
    private var repairs: [Int: () -> Void] = [:]
    private var nextRepair = 0

    /// Number of ingesters that may be down at the same time.
    private static let maximumDown = 2
    /// An ingester is told to leave only if the ring has more members than this.
    private static let minimumMembers = 4

    init(_ cluster: SimulatedCluster) { self.cluster = cluster }

    func begin() {
        isActive = true
        next()
    }

    /// Repairs all faults, and causes no more.
    func heal() {
        isActive = false
        simulator.trace.note("all faults are repaired", at: simulator.now)
        cluster.network.faults = MessageFaults()
        // A repair may be the next step of a fault, and add another repair.
        while let number = repairs.keys.min() { repairs.removeValue(forKey: number)?() }
        for machine in cluster.machines where !machine.isRunning && !machine.hasLeft {
            machine.start()
        }
    }

    private func next() {
        simulator.after(simulator.chance.seconds(5...30)) { [self] in
            guard isActive, cluster.failures.isEmpty else { return }
            if !isMistakeUnderWay { act() }
            next()
        }
    }

    private func act() {
        let kinds: [(FaultKinds, () -> Void)] = [
            (.partitions, partition), (.crashes, crash), (.clockSkew, setClock),
            (.outages, outage), (.slowness, slowDown), (.scaling, scale), (.zoneLoss, loseZone),
            (.fullDisks, fillDisk), (.damage, damage), (.shards, resizeShard),
            (.addresses, reuseAddress), (.lostDisks, loseDisk), (.goingBack, goBack),
            (.mistakes, makeMistake), (.refusedBlocks, refuseBlocks),
        ]
        let possible = kinds.filter { cluster.faults.contains($0.0) }
        guard let (_, action) = simulator.chance.pick(possible) else { return }
        cluster.figures.faults += 1
        action()
    }

    /// Runs `repair` after `pause`, or earlier if ``heal()`` is called first.
    func later(_ pause: Duration, _ repair: @escaping () -> Void) {
        let number = nextRepair
        nextRepair += 1
        repairs[number] = repair
        simulator.after(pause) { [self] in repairs.removeValue(forKey: number)?() }
    }

    var isAllRepaired: Bool { repairs.isEmpty }

    var running: [IngesterMachine] { cluster.machines.filter { $0.isRunning && !$0.hasLeft } }

    // MARK: Faults

    private func crash() {
        if simulator.chance.happens(250), let name = simulator.chance.pick(cluster.serviceNames) {
            return cluster.restart(name)
        }
        if simulator.chance.happens(80) {
            simulator.trace.note("the power fails everywhere", at: simulator.now)
            for machine in running { crash(machine, for: 5...60) }
            return
        }
        let down = cluster.machines.count { !$0.isRunning && !$0.hasLeft }
        guard down < Self.maximumDown, let machine = simulator.chance.pick(running) else { return }
        crash(machine, for: simulator.chance.happens(250) ? 60...400 : 1...40)
    }

    func crash(_ machine: IngesterMachine, for seconds: ClosedRange<Int64>) {
        cluster.figures.crashes += 1
        machine.crash()
        later(simulator.chance.seconds(seconds)) { machine.start() }
    }

    private func loseZone() {
        let zone = "zone-\(simulator.chance.index(below: 3) + 1)"
        guard cluster.machines.allSatisfy({ $0.isRunning || $0.hasLeft || $0.zone == zone }) else {
            return
        }
        simulator.trace.note("\(zone) is lost", at: simulator.now)
        let pause = simulator.chance.number(in: 5...120)
        for machine in running where machine.zone == zone { crash(machine, for: pause...pause + 5) }
    }

    private func partition() {
        guard let machine = simulator.chance.pick(running) else { return }
        let services = cluster.distributors.map(\.name) + cluster.queriers.map(\.name)
        let pause = simulator.chance.seconds(3...90)
        switch simulator.chance.index(below: 4) {
        case 0: cut([machine.name], from: services, pause)
        case 1: cut([machine.name], from: ["database"], pause)
        case 2:
            guard let service = simulator.chance.pick(services) else { return }
            cut([service], from: ["database"], pause)
        default:
            guard let service = simulator.chance.pick(services) else { return }
            cut(
                [service],
                from: running.map(\.name).filter { _ in simulator.chance.happens(400) },
                pause
            )
        }
    }

    /// Cuts the connections between two groups, in both directions or in one.
    private func cut(_ group: [String], from others: [String], _ pause: Duration) {
        let cutsThere = simulator.chance.happens(800)
        let cutsBack = !cutsThere || simulator.chance.happens(700)
        simulator.trace.note(
            "\(group.joined(separator: ", ")) cut from \(others.joined(separator: ", "))"
                + (cutsThere && cutsBack ? "" : cutsThere ? ", there" : ", back"),
            at: simulator.now
        )
        let network = cluster.network
        func set(_ isCut: Bool) {
            for name in group {
                for other in others {
                    if cutsThere { network.cut(from: name, to: other, isCut) }
                    if cutsBack { network.cut(from: other, to: name, isCut) }
                }
            }
        }
        set(true)
        later(pause) { set(false) }
    }

    private func setClock() {
        guard let machine = simulator.chance.pick(cluster.machines) else { return }
        machine.clockError = cluster.clockError()
        machine.process?.clockError = machine.clockError
    }

    private func outage() {
        guard cluster.database.endpoint.process != nil else { return }
        let isFailover = simulator.chance.happens(500)
        simulator.trace.note(
            isFailover ? "database fails over" : "database is away",
            at: simulator.now
        )
        cluster.database.stopServer()
        later(simulator.chance.seconds(isFailover ? 1...10 : 5...150)) { [self] in
            simulator.trace.note("database is back", at: simulator.now)
            cluster.database.startServer(clockError: isFailover ? cluster.clockError() : 0)
        }
    }

    private func slowDown() {
        guard let process = simulator.chance.pick(running)?.process else { return }
        process.note("becomes slow")
        process.slowness = simulator.chance.milliseconds(100...4000)
        later(simulator.chance.seconds(5...90)) { process.slowness = .zero }
    }

    private func scale() {
        let members = cluster.machines.filter { !$0.hasLeft }
        switch simulator.chance.index(below: 3) {
        case 0 where members.count < 8:
            let machine = cluster.addMachine()
            machine.start()
        case 1 where members.count(where: { !$0.hasToLeave }) > Self.minimumMembers:
            guard members.allSatisfy(\.isRunning) else { return }
            simulator.chance.pick(running)?.leave()
        default:
            guard members.count > Self.minimumMembers, let machine = simulator.chance.pick(running)
            else { return }
            machine.setReadOnly(true)
            later(simulator.chance.seconds(20...200)) { machine.setReadOnly(false) }
        }
    }

    private func resizeShard() {
        // Skip most resizes, so that each shard size stays in force for a while.
        guard simulator.chance.happens(300) else { return }
        let size = 3 + simulator.chance.index(below: 4)
        simulator.trace.note(
            "\(cluster.clients[0].tenant) has a shard of \(size)",
            at: simulator.now
        )
        cluster.database.setShardSize(size, of: cluster.clients[0].tenant)
    }

    private func fillDisk() {
        guard let machine = simulator.chance.pick(running) else { return }
        machine.process?.note("disk is full")
        machine.disk.isFull = true
        later(simulator.chance.seconds(5...60)) { machine.disk.isFull = false }
    }

    private func refuseBlocks() {
        guard cluster.refusedTenants.isEmpty, let client = simulator.chance.pick(cluster.clients)
        else { return }
        for machine in running where simulator.chance.happens(600) {
            machine.process?.note("cannot store blocks of \(client.tenant)")
            cluster.refusedTenants[machine.name] = client.tenant
        }
        later(simulator.chance.seconds(60...600)) { [self] in
            simulator.trace.note("blocks of \(client.tenant) are accepted", at: simulator.now)
            cluster.refusedTenants = [:]
        }
    }

    /// Damages one ingester's log while it is down.
    private func damage() {
        guard !hasDamaged, let machine = simulator.chance.pick(running) else { return }
        hasDamaged = true
        cluster.hasUnseenDamage = true
        machine.crash()
        let count = machine.disk.corrupt(&simulator.chance)
        simulator.trace.note("\(machine.name): \(count) bytes damaged", at: simulator.now)
        later(simulator.chance.seconds(1...30)) { machine.start() }
    }
}
