internal import BackgroundWork
package import ClusterMembership
internal import HashRing
internal import ServiceLifecycle

/// Keeps the ring up to date until the process stops, and ends the process if its settings do not fit the ring.
package struct RingWatchService: Service {
    let watch: RingWatch

    package init(watch: RingWatch) {
        self.watch = watch
    }

    func run() async throws {
        await GracefulStop.cancelling { await watch.run() }
        if let conflict = watch.conflict { throw conflict }
    }
}
