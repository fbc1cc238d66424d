package import Assembly
internal import ClusterInterface
package import ClusterMembership
package import Distribution
package import ServiceLifecycle
package import StorageSchema
internal import Telemetry

/// A distributor of a cluster, with its view of the ring.
package struct RingDistributor: Sendable {
    package let distributor: Distributor
    package let watch: RingWatch
    /// The services that have to stop after the HTTP server, and before the transport.
    package let services: [any Service]

    /// - Parameter process: The role and address that this process announces to other processes.
    package init(
        _ server: ServerBuilder,
        as process: KnownProcess,
        transport: any IngesterTransport
    ) {
        let builder = server.roles
        let ring = builder.ring(over: transport, readiness: server.readiness)
        let (distributor, distributing) = builder.distributor(to: ring.targets)
        server.readiness.follow(IngesterReach.condition) { [clock = builder.clock] in
            IngesterReach.ofWrites(distributor, at: clock.wallClock)
        }
        let counting = DistributorPresence(
            store: builder.store,
            settings: builder.settings.membership,
            name: builder.uniqueName(at: process.address),
            clock: builder.clock,
            logger: builder.logger,
            onCount: { distributor.setDistributorCount($0) }
        )
        self.distributor = distributor
        watch = ring.watch
        services =
            [
                builder.presence(of: process), RingWatchService(watch: watch), counting,
                LogStampRecorder(of: watch, over: transport, builder),
                MissedWritesReport(
                    distributor: distributor,
                    watch: watch,
                    transport: transport,
                    clock: builder.clock
                ),
                builder.drain(of: distributor),
            ] + distributing
    }
}
