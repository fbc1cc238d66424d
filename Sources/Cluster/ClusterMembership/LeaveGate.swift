package import ClusterInterface
internal import HashRing
internal import MetricsModel

/// Delays an ingester's shutdown until the ring can do without it, that is, until there is no `LeaveObstacle`.
///
/// Kubernetes may stop the pods of several StatefulSets at the same time, and each ingester could then leave on the
/// assumption that the others stay. To prevent this, an ingester holds a lease while it checks the ring and marks
/// itself as leaving.
package struct LeaveGate: Sendable {
    /// An event to be logged.
    package enum Event: Sendable, Equatable {
        case waiting(cause: String)
        /// The leave timeout has expired, and the ingester leaves anyway.
        case timedOut(cause: String)
    }

    private let instance: String
    private let settings: MembershipSettings
    private let store: any RingStore & LeaseStore
    private let hasClients: @Sendable () async throws -> Bool
    private let clock: any ProcessClock
    private let onEvent: @Sendable (Event) -> Void

    private static let leaseName = "ring/leave"
    /// The duration of the lease, which is how long others wait if its holder dies.
    private static let leaseDuration = Duration.seconds(20)
    /// The number of missed heartbeats after which a member no longer counts as available.
    private static let missedHeartbeats = 3

    /// Creates a gate, or returns nil if ``MembershipSettings/leaveTimeout`` is zero.
    ///
    /// - Parameter hasClients: Returns whether any distributor or querier is running. If none is, the whole cluster is
    ///   shutting down, and the ingester leaves at once.
    package init?(
        instance: String,
        settings: MembershipSettings,
        store: any RingStore & LeaseStore,
        hasClients: @escaping @Sendable () async throws -> Bool,
        clock: any ProcessClock,
        onEvent: @escaping @Sendable (Event) -> Void
    ) {
        guard settings.leaveTimeout > .zero else { return nil }
        self.instance = instance
        self.settings = settings
        self.store = store
        self.hasClients = hasClients
        self.clock = clock
        self.onEvent = onEvent
    }

    /// Waits until the ingester may leave, and then calls `leave` once; if the task is cancelled, `leave` is not
    /// called.
    ///
    /// - Parameters:
    ///   - participant: The ingester. If a call to the store fails and the ingester has nothing to flush, it leaves
    ///     without waiting.
    ///   - leave: A closure that has to mark the ingester as leaving on the ring.
    func pass(_ participant: any RingParticipant, leave: () -> Void) async {
        let deadline = clock.uptime + settings.leaveTimeout.milliseconds
        var reported: String?
        while true {
            let cause: String
            do {
                guard let found = try await attempt(leave) else { return }
                cause = found
            } catch {
                if Task.isCancelled { return }
                guard participant.hasUnstoredSamples else { return leave() }
                cause = "\(error)"
            }
            guard clock.uptime < deadline else {
                onEvent(.timedOut(cause: cause))
                return leave()
            }
            if cause != reported { onEvent(.waiting(cause: cause)) }
            reported = cause
            guard (try? await clock.sleep(about: pause)) != nil else { return }
        }
    }

    private var pause: Duration { settings.pollInterval / 5 }

    /// - Returns: Why the ingester has to wait; nil if it has called `leave`.
    private func attempt(_ leave: () -> Void) async throws -> String? {
        guard try await hasClients() else {
            leave()
            return nil
        }
        if let obstacle = try await obstacle() { return obstacle.description }
        let lease = try await store.acquireLease(
            Self.leaseName,
            of: .anonymous,
            holder: instance,
            lasting: Self.leaseDuration
        )
        guard let lease else { return "another ingester is about to leave" }
        let obstacle = try await obstacle()
        if obstacle == nil {
            leave()
            await waitUntilMarked()
        }
        // If the release fails, the lease expires by itself.
        try? await store.releaseLease(lease)
        return obstacle?.description
    }

    private func obstacle() async throws -> LeaveObstacle? {
        LeaveObstacle(
            for: instance,
            among: try await store.members(),
            quorum: Quorum(replicationFactor: settings.replicationFactor),
            silence: (settings.heartbeatInterval * Self.missedHeartbeats).milliseconds
        )
    }

    /// Waits until the ring no longer lists this ingester as active, or until the lease has expired.
    private func waitUntilMarked() async {
        let end = clock.uptime + Self.leaseDuration.milliseconds
        while clock.uptime < end, (try? await clock.sleep(pause / 10)) != nil {
            let isActive = try? await store.members().contains {
                $0.instance == instance && $0.state == .active
            }
            if isActive == false { return }
        }
    }
}
