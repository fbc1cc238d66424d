internal import Assembly
internal import ClusterMembership
internal import HashRing
internal import Ingestion
internal import ServerAssembly

/// A machine that runs an ingester; its disk survives the processes.
///
/// Sendable because only the thread of the simulation uses it; see ``Simulator``.
final class IngesterMachine: @unchecked Sendable {
    let name: String
    let zone: String
    let disk = SimulatedDisk()
    /// The name of its ingester on the ring; it changes only while no process runs.
    var instance: String
    /// Changes only while no process runs.
    var address: String
    let endpoint: Endpoint<ServedIngester>
    var clockError: Int64
    private let cluster: SimulatedCluster
    private(set) var node: RingIngester?
    /// The read-only setting that an operator requested while the ingester was down; the next start applies it.
    private var pendingReadOnly: Bool?
    /// Whether it has flushed everything and left the ring.
    private(set) var hasLeft = false
    /// Whether its last process was told to leave the ring; leaving takes minutes if messages are lost.
    private(set) var hasToLeave = false

    init(_ name: String, zone: String, clockError: Int64, in cluster: SimulatedCluster) {
        self.name = name
        self.zone = zone
        instance = name
        address = name
        self.clockError = clockError
        self.cluster = cluster
        endpoint = Endpoint(name)
    }

    var server: SimulatedServer? { cluster.servers[name] }
    var process: SimulatedProcess? { server?.process }
    var ingester: Ingester? { node?.ingester }
    var isRunning: Bool { process?.isAlive == true }
    var isReady: Bool { server?.isReady == true }

    /// Whether the ring lists it as active or read-only.
    var isServing: Bool {
        guard isRunning, let state = cluster.database.members[instance]?.member.state else {
            return false
        }
        return state == .active || state == .readOnly
    }

    func start() {
        do { try tryToStart() } catch { cluster.fail("\(name) cannot start: \(error)") }
    }

    func tryToStart() throws {
        guard !isRunning else { return }
        let process = SimulatedProcess(name, clockError: clockError, in: cluster.simulator)
        let server = SimulatedServer(
            process,
            cluster.settings.roles(of: instance),
            disk: disk,
            in: cluster
        )
        let member = RingMember(
            instance: instance,
            address: address,
            zone: zone,
            state: .pending,
            tokens: []
        )
        do {
            let node = try RingIngester(
                server.assembly.roles,
                member: member,
                readiness: server.assembly.readiness
            )
            (self.node, hasLeft, hasToLeave) = (node, false, false)
            process.atEnd { [self] in self.node = nil }
            if let mode = pendingReadOnly.take() { setReadOnly(mode) }
            let served = ServedIngester(
                ingester: node.ingester,
                admission: node.gaps,
                plantedBug: cluster.settings.plantedBug
            )
            server.run(node.services + node.life, serving: served, at: endpoint)
        } catch {
            process.kill()
            throw error
        }
    }

    /// Ends the process at once; unsynced bytes of its log may be lost.
    func crash() {
        guard let process, process.isAlive else { return }
        process.note("crashes")
        process.kill()
        disk.losePower(&cluster.simulator.chance)
    }

    /// Makes it flush everything and leave the ring, and then stops its process.
    ///
    /// If it could not leave, its process ends by itself, and a supervisor starts it again.
    func leave() {
        guard let server, let node else { return }
        server.process.note("has to leave")
        hasToLeave = true
        server.process.spawn { [self] in
            let isGone = await node.control.leave()
            guard server.process.isAlive else { return }
            hasLeft = isGone
            if isGone { return server.terminate() }
            server.process.atEnd { [self] in cluster.simulator.after(.seconds(1), start) }
        }
    }

    /// Does what SIGTERM does.
    func terminate() { server?.terminate() }

    /// Makes it refuse writes, or accept them again.
    func setReadOnly(_ isReadOnly: Bool) {
        if node == nil { pendingReadOnly = isReadOnly }
        try? node?.control.setReadOnly(isReadOnly)
    }
}
