internal import Assembly
internal import ClusterInterface
internal import ConfigurationText
internal import HashRing
internal import Limits
internal import Logging
internal import ServerAssembly
internal import ServiceLifecycle
internal import Telemetry

/// A process that runs the services of a real server, with a simulated clock, disk, database and network.
///
/// Sendable because only the thread of the simulation uses it; see ``Simulator``.
final class SimulatedServer: @unchecked Sendable {
    let process: SimulatedProcess
    let assembly: ServerBuilder
    /// The disk, which the next process with the same name inherits.
    let disk: SimulatedDisk
    private let cluster: SimulatedCluster
    private var group: ServiceGroup?
    /// The error with which the services have ended by themselves.
    private(set) var failure: String?

    init(
        _ process: SimulatedProcess,
        _ settings: RoleSettings,
        disk: SimulatedDisk? = nil,
        bucket: BucketClient? = nil,
        in cluster: SimulatedCluster
    ) {
        self.process = process
        self.cluster = cluster
        let disk = disk ?? cluster.servers[process.name]?.disk ?? SimulatedDisk()
        self.disk = disk
        let logger = Logger(label: "") { _ in TraceLog(process: process, cluster: cluster) }
        let environment = ProcessEnvironment(
            clock: process,
            timer: VirtualClock(simulator: cluster.simulator),
            executor: cluster.simulator,
            disk: MountedDisk(
                disk: disk,
                process: process,
                plantedBug: cluster.settings.plantedBug
            ),
            threads: SimulatedThreads(simulator: cluster.simulator)
        )
        assembly = ServerBuilder(
            settings,
            overrides: TenantOverrides(defaults: cluster.settings.limits, executable: .engram),
            store: DatabaseClient(process: process, cluster: cluster),
            bucket: bucket,
            moving: SimulatedBucket.settings,
            copies: cluster.settings.plantedBug == .storeCopiesNotKept
                ? nil
                : StoreCopyFiles(
                    on: environment.disk,
                    of: "database",
                    clock: process,
                    logger: logger
                ),
            environment: environment,
            logger: logger
        )
        // Queriers that evaluate rules keep exact timers, because the checks of alerts rely on their timing.
        let evaluates =
            cluster.ruleSetup != nil && cluster.queriers.contains { $0.name == process.name }
        process.hasCoarseTimers = cluster.hasCoarseTimers && !evaluates
        cluster.servers[process.name] = self
    }

    /// Whether its `/ready` would answer 200.
    var isReady: Bool { process.isAlive && assembly.readiness.isReady }

    /// Serves a role and runs its services; the process ends with them.
    func run<Role>(_ services: [any Service], serving role: Role, at endpoint: Endpoint<Role>) {
        let group = ServiceGroup(
            services: assembly.storeServices() + services,
            logger: assembly.roles.logger
        )
        self.group = group
        endpoint.serve(role, in: process)
        process.note("starts")
        process.spawn { [assembly] in await assembly.storedOverrides.poll() }
        let task = cluster.simulator.spawn { [self] in
            var cause: String?
            do { try await group.run() } catch { cause = "\(error)" }
            guard process.isAlive else { return }
            failure = cause
            process.note("ends" + (cause.map { ": \($0)" } ?? ""))
            process.kill()
        }
        process.atEnd { [self] in
            task.cancel()
            endpoint.close()
            self.group = nil
        }
    }

    /// Does what SIGTERM does.
    func terminate() {
        guard let group else { return }
        process.note("is told to stop")
        assembly.readiness.beginStop()
        process.spawn { await group.triggerGracefulShutdown() }
    }

    var transport: some IngesterTransport { Transport(process: process, cluster: cluster) }

    private struct Transport: IngesterTransport {
        let process: SimulatedProcess
        let cluster: SimulatedCluster

        func client(of member: RingMember) -> any IngesterClient {
            RemoteIngester(
                process: process,
                identity: IngesterIdentity(member),
                address: member.address,
                cluster: cluster
            )
        }

        /// The simulated network has no connections to close.
        func retain(only members: [RingMember]) {}
    }
}
