internal import ClusterInterface
internal import ClusterMembership
internal import HashRing
internal import Ingestion
internal import PromQL
internal import WriteAheadLog

/// A machine that runs an ingester.
///
/// Its disk survives the processes.
///
/// Sendable because only the thread of the simulation uses it; see ``Simulator``.
final class IngesterMachine: @unchecked Sendable {
    let name: String
    let zone: String
    let disk = SimulatedDisk()
    /// Changes only while no process runs.
    var address: String
    let endpoint: Endpoint<ServedIngester>
    private let cluster: SimulatedCluster
    private var simulator: Simulator { cluster.simulator }
    private(set) var process: SimulatedProcess?
    private(set) var ingester: Ingester?
    private var control: MemberControl?
    private var lifecycle: MemberLifecycle?
    /// Whether its `/ready` would answer 200.
    private(set) var isReady = false
    /// Whether an operator has made it read-only; survives restarts.
    private var isReadOnly = false
    /// Whether it has flushed everything and left the ring.
    private(set) var hasLeft = false
    var clockError: Int64

    init(_ name: String, zone: String, clockError: Int64, in cluster: SimulatedCluster) {
        self.name = name
        self.zone = zone
        address = name
        self.clockError = clockError
        self.cluster = cluster
        endpoint = Endpoint(name)
    }

    var isRunning: Bool { process?.isAlive == true }

    /// Whether the ring lists it as active or read-only.
    var isServing: Bool {
        guard isRunning, let state = cluster.database.members[name]?.member.state else {
            return false
        }
        return state == .active || state == .readOnly
    }

    func start() {
        guard !isRunning else { return }
        let process = SimulatedProcess(name, clockError: clockError, in: simulator)
        let settings = cluster.settings
        let store = DatabaseClient(
            process: process,
            database: cluster.database,
            network: cluster.network
        )
        let (ring, limits) = cluster.ring(of: process, store)
        let log = SimulatedLog(
            disk,
            of: process,
            answersEarly: settings.plantedBug == .acknowledgedBeforeSync
        )
        let name = name
        var ingestion = settings.ingestion
        ingestion.uptime = { process.uptime }
        let ingester = Ingester(
            settings: ingestion,
            limits: limits.table,
            log: log,
            store: settings.plantedBug == .flushMarkedBeforeStored
                ? EagerBlockStore(store: store) : cluster.keepingFlushes(store, on: disk),
            workers: InlineWorkers(),
            now: { process.wallClock },
            flushShare: {
                FlushShare(ring: ring.ring, instance: name) {
                    limits.shards.writers(of: $0, on: $1)
                }
            }
        )
        ingester.readDeletions(from: store) { try Parser.parseSelector($0).matchers }
        let firstSegment = log.currentSegment
        let hasLog = disk.numbers.contains { $0 < firstSegment }
        if hasLog { ingester.beginReplay() }
        let control = MemberControl(isReadOnly: isReadOnly) { [self] in isReadOnly = $0 }
        self.process = process
        self.ingester = ingester
        self.control = control
        hasLeft = false
        let gaps = gapWatch(of: process, store, limits.table)
        ring.observe { if case .read(let observed, _) = $0 { gaps.take(observed) } }
        endpoint.serve(
            ServedIngester(ingester: ingester, admission: gaps, plantedBug: settings.plantedBug),
            in: process
        )
        process.note("starts" + (hasLog ? ", with a log" : ""))
        let membership = RingMembership(
            member: RingMember(
                instance: name,
                address: address,
                zone: zone,
                state: .pending,
                tokens: []
            ),
            tokenCount: settings.tokenCount,
            timing: settings.timing,
            tokenSeed: simulator.chance.seed()
        )
        let participant = SimulatedMember(
            ingester: ingester,
            process: process,
            disk: disk,
            firstSegment: firstSegment,
            readsBeforeReplay: settings.plantedBug == .readsBeforeReplay,
            onReady: { [self] in isReady = process.isAlive },
            onDamage: { [cluster] in
                gaps.noteDamage()
                cluster.hasUnseenDamage = false
            }
        )
        let gate = LeaveGate(
            instance: name,
            settings: settings.membership,
            store: store,
            hasClients: { settings.plantedBug != .leavingWithoutWait },
            clock: process,
            onEvent: { process.note("\($0)") }
        )
        let lifecycle = MemberLifecycle(
            membership,
            of: participant,
            control: control,
            gaps: gaps,
            gate: gate,
            propagationDelay: settings.membership.propagationDelay,
            store: store,
            clock: process,
            tick: .seconds(1)
        )
        self.lifecycle = lifecycle
        process.spawn { [self] in
            guard let reason = try? await lifecycle.run(), process.isAlive else { return }
            process.note("ends: \(reason)")
            hasLeft = reason == .left && control.wantsStop && gaps.gap == nil
            end()
        }
        process.repeatedly(every: 9000...11_000) { await Self.flushDue(ingester, process) }
        process.repeatedly(every: 1000...8000) { _ = try? await ingester.checkpointIfDue() }
        process.repeatedly(every: 5000...5000) {
            guard ingester.logFailure != nil else { return }
            if case .recovered = await ingester.recoverLog() { process.note("log recovered") }
        }
    }

    private func gapWatch(
        of process: SimulatedProcess,
        _ store: DatabaseClient,
        _ limits: LimitsTable
    ) -> LogGapWatch {
        let identity = disk.identity ?? ("\(name)-\(simulator.now)", false)
        disk.identity = identity
        return LogGapWatch(
            instance: name,
            logID: identity.id,
            isLogComplete: identity.isComplete,
            // No simulated disk is replaced by an older copy.
            logStamp: { 0 },
            settings: cluster.settings.membership,
            writeTimeout: RemoteIngester.writeTimeout,
            limits: limits,
            losses: store,
            clock: process,
            onEvent: { [disk] event in
                guard process.isAlive else { return }
                switch event {
                case .logChanged(let isComplete): disk.identity?.isComplete = isComplete
                case .gapOpened, .gapClosed, .lossRecorded: process.note("\(event)")
                case .lossNotRecorded: break
                }
            }
        )
    }

    /// Ends the process at once; unsynced bytes of its log may be lost.
    func crash() {
        guard let process, process.isAlive else { return }
        process.note("crashes")
        end()
        disk.losePower(&simulator.chance)
    }

    /// Makes it flush everything and leave the ring.
    func leave() {
        guard let process, let control, process.isAlive else { return }
        process.note("has to leave")
        process.spawn { _ = await control.leave() }
    }

    /// Does what SIGTERM does.
    func terminate() {
        process?.note("is told to stop")
        isReady = false
        lifecycle?.stop()
    }

    /// Makes it refuse writes, or accept them again.
    func setReadOnly(_ isReadOnly: Bool) {
        guard let control else {
            self.isReadOnly = isReadOnly
            return
        }
        try? control.setReadOnly(isReadOnly)
    }

    private func end() {
        process?.kill()
        endpoint.close()
        ingester = nil
        control = nil
        lifecycle = nil
        isReady = false
    }

    private static func flushDue(_ ingester: Ingester, _ process: SimulatedProcess) async {
        let report = await ingester.flushDue()
        guard process.isAlive, report.blocks > 0 || !report.failures.isEmpty else { return }
        process.note(
            "flushed \(report.samples) samples in \(report.blocks) blocks, "
                + "\(report.failures.count) tenants failed"
        )
    }
}
