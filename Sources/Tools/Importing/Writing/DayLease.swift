internal import ClusterInterface
internal import Compaction
internal import MetricsModel

/// Holds a day's compaction lease, so that neither a compactor nor another import changes the day meanwhile.
struct DayLease {
    private let store: any ImportStore
    private let lease: Lease
    private let duration: Duration
    private var renewed = ContinuousClock.now

    /// The maximum lease duration, which bounds how long the next import waits after an import was killed.
    private static let maximumDuration = Duration.seconds(10)
    private static let retryInterval = Duration.milliseconds(250)
    /// The number of failed attempts after which the user is told that the import is waiting.
    private static let silentAttempts = 4

    /// Waits until the day's lease is free, and acquires it.
    ///
    /// If the holder of the lease was killed, the wait ends when its lease expires.
    init(
        of day: ImportDay,
        in store: any ImportStore,
        _ settings: CompactionSettings,
        onWait: () -> Void
    ) async throws {
        self.store = store
        duration = min(settings.leaseDuration, Self.maximumDuration)
        let name = CompactionDay(tenant: day.tenant, containing: day.taken.start).leaseName
        var attempts = 0
        while true {
            let lease = try await store.acquireLease(
                name,
                of: day.tenant,
                holder: "import",
                lasting: duration
            )
            if let lease {
                self.lease = lease
                renewed = .now
                return
            }
            attempts += 1
            if attempts == Self.silentAttempts { onWait() }
            try await Task.sleep(for: Self.retryInterval)
        }
    }

    var isDue: Bool { .now - renewed > duration / 3 }

    /// Renews the lease.
    ///
    /// The import calls this from its main loop, because on a single core a separate renewal task would not get to run.
    ///
    /// - Throws: ``StoreError/leaseLost(_:)``.
    mutating func renew() async throws {
        try await store.renewLease(lease, lasting: duration)
        renewed = .now
    }

    /// Releases the lease, even in a cancelled task.
    ///
    /// Errors are ignored, because a lease that is not released expires by itself.
    func release() async {
        await Task { [store, lease] in try? await store.releaseLease(lease) }.value
    }
}
