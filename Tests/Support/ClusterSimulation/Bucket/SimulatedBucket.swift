internal import Assembly
internal import ClusterInterface
internal import Compaction
internal import MetricsModel
internal import ServerAssembly

/// A bucket with its faults, and an operator who moves blocks back.
///
/// Sendable because only the thread of the simulation uses it; see ``Simulator``.
final class SimulatedBucket: @unchecked Sendable {
    unowned let cluster: SimulatedCluster
    let endpoint = Endpoint<SimulatedBucket>("bucket")
    /// The objects by key, starting with foreign objects that must never be deleted.
    var objects = Dictionary(uniqueKeysWithValues: foreignKeys.map { ($0, [UInt8]()) })
    /// When ``watch()`` last found each object in the catalog, in microseconds since the start.
    var namedAt: [String: Int64] = [:]
    var isThrottling = false
    /// Whether uploads sometimes fail or are corrupted, and processes that move blocks sometimes crash or pause.
    var hasFaults = false
    /// The process of a copy of the database, which must change nothing.
    var bystander: SimulatedProcess?
    /// Whether ``watch()`` still compares the cluster's database with the bucket.
    var isWatched = true
    /// The cleanup actions of the checks, which ``stop()`` runs.
    var atStop: [() -> Void] = []
    private var movingBack: SimulatedProcess?
    private var simulator: Simulator { cluster.simulator }

    static let foreignKeys = [
        "simulated/notes.txt",
        "other/tenant.1/1/\(String(repeating: "0", count: 32))-\(String(repeating: "0", count: 16))",
    ]

    static var settings: MovingSettings {
        var settings = MovingSettings()
        settings.age = .seconds(40)
        settings.quietTime = .seconds(30)
        settings.checkingTime = .seconds(600)
        // This is longer than the age of any backup that the simulation restores.
        settings.keepingTime = .seconds(3 * SimulationSettings.keptSeconds + 30)
        return settings
    }

    init(in cluster: SimulatedCluster) { self.cluster = cluster }

    func start() {
        serve()
        watch()
    }

    func stop() {
        endpoint.process?.kill()
        endpoint.close()
        movingBack?.kill()
        for end in atStop { end() }
        atStop = []
    }

    func serve() {
        endpoint.serve(self, in: SimulatedProcess("bucket", clockError: 0, in: simulator))
    }

    /// Runs `engram blocks move-back`.
    private func moveBack() -> SimulatedProcess {
        movingBack?.kill()
        let process = SimulatedProcess("operator", clockError: cluster.clockError(), in: simulator)
        movingBack = process
        let roles = SimulatedServer(process, cluster.settings.roles(of: process.name), in: cluster)
            .assembly.roles
        let bucket = ManagedBucket(
            Self.settings,
            roles.settings.compactor,
            store: roles.store,
            objects: BucketClient(process: process, bucket: self, isOfMover: true),
            in: roles.environment
        )
        let mover = BlockMover(BlockUploader(bucket))
        process.note("moves all blocks back")
        process.spawn { [self] in _ = try? await mover.moveAllBack { note($0, of: process) } }
        return process
    }

    private func note(_ event: BlockMover.Event, of process: SimulatedProcess) {
        switch event {
        case .moved(let block):
            cluster.figures.blocksMoved += 1
            process.note("moved block \(block.id)")
        case .failed(_, let cause): process.note("move failed: \(cause)")
        }
    }

    // MARK: Faults

    /// Causes faults one after the other, for as long as the director does.
    func disturb(_ director: FaultDirector) {
        hasFaults = director.isActive
        guard hasFaults else { return }
        director.later(simulator.chance.seconds(20...60)) { [self] in
            if director.isActive { act(director) }
            disturb(director)
        }
    }

    private func act(_ director: FaultDirector) {
        let pause = simulator.chance.seconds(5...40)
        switch simulator.chance.index(below: 4) {
        case 0:
            guard let process = endpoint.process else { return }
            process.note("is away")
            process.kill()
            endpoint.close()
            director.later(pause) { [self] in serve() }
        case 1:
            guard let process = endpoint.process else { return }
            process.note("becomes slow")
            process.slowness = simulator.chance.milliseconds(500...8000)
            director.later(pause) { process.slowness = .zero }
        case 2:
            endpoint.process?.note("throttles")
            isThrottling = true
            director.later(pause) { [self] in isThrottling = false }
        default:
            let process = moveBack()
            director.later(pause) { [self] in
                process.kill()
                cluster.database.objects.isMovedBack = false
            }
        }
    }

    /// Now and then lets a mover crash or pause between two steps.
    func interrupt(_ process: SimulatedProcess) {
        guard hasFaults, process.isAlive, simulator.chance.happens(20) else { return }
        guard simulator.chance.happens(700) else {
            process.note("pauses")
            process.pausedUntil = simulator.now + simulator.chance.seconds(5...200).microseconds
            return
        }
        if process === movingBack { process.kill() } else { cluster.restart(process.name) }
    }
}
