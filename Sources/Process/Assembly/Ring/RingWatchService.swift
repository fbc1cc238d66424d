internal import BackgroundWork
package import ClusterMembership
internal import ServiceLifecycle

/// Keeps the ring up to date until the process stops.
package struct RingWatchService: Service {
    let watch: RingWatch

    package init(watch: RingWatch) {
        self.watch = watch
    }

    func run() async throws {
        await GracefulStop.cancelling { await watch.run() }
    }
}
