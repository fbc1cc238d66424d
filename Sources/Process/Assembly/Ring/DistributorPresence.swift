internal import BackgroundWork
package import ClusterInterface
package import ClusterMembership
internal import CoreMetrics
package import Logging
internal import ServiceLifecycle
internal import Telemetry

/// Sends heartbeats of this distributor to the store, and learns how many distributors are alive.
///
/// While the store is unavailable, the last known count stays in use.
package struct DistributorPresence: Service {
    let store: any DistributorStore
    let settings: MembershipSettings
    /// Identifies this process among all distributors.
    let name: String
    let clock: any ProcessClock
    let logger: Logger
    /// Called with the number of live distributors after each heartbeat.
    let onCount: @Sendable (Int) -> Void
    private let gauge = Gauge(
        label: "engram_distributor_live_distributors",
        help: "Running distributors, which share the ingestion rates of the whole cluster."
    )

    package init(
        store: any DistributorStore,
        settings: MembershipSettings,
        name: String,
        clock: any ProcessClock,
        logger: Logger,
        onCount: @escaping @Sendable (Int) -> Void
    ) {
        self.store = store
        self.settings = settings
        self.name = name
        self.clock = clock
        self.logger = logger
        self.onCount = onCount
    }

    func run() async throws {
        var isKnown = false
        let job = PeriodicJob(
            every: settings.pollInterval,
            jitter: 0.8...1.2,
            startsAtOnce: true,
            on: clock
        )
        await job.run { isKnown = await beat() }
        // Skip the removal if the store is unavailable, so that shutdown is not delayed; the row expires by itself.
        if isKnown { try? await store.forget(distributor: name) }
    }

    /// - Returns: Whether the store answered.
    private func beat() async -> Bool {
        do {
            let count = try await store.beat(distributor: name, timeout: timeout)
            onCount(count)
            gauge.record(count)
            return true
        } catch {
            logger.warning("distributors cannot be counted", metadata: ["error": "\(error)"])
            return false
        }
    }

    /// The time after which a silent distributor is no longer counted; at least four poll intervals, so that a late
    /// heartbeat does not change the count.
    private var timeout: Duration {
        max(settings.heartbeatTimeout, settings.pollInterval * 4)
    }
}
