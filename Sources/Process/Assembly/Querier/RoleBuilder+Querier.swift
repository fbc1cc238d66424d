package import ClusterInterface
internal import Machine
package import Querying
internal import Scheduling
package import ServiceLifecycle
internal import StorageSchema

extension RoleBuilder {
    /// The maximum number of threads that the scheduler may pause, so that other tenants' queries can run.
    private static let parkedThreads = 30

    /// - Parameters:
    ///   - deletionCopy: The copy of the deletion requests that queries use while the store is unavailable; nil if no
    ///     query is answered without the store.
    ///   - adjust: Adds the settings that apply only in a cluster.
    package func querier(
        _ directory: any IngesterDirectory,
        losses: LossWatch,
        deletionCopy: DeletionCopy? = nil,
        adjust: (inout QueryingSettings) -> Void = { _ in }
    ) throws -> Querier {
        var querying = settings.querying
        querying.limits = limits
        querying.losses = losses.copy
        querying.bucketDoubt =
            FirstSweepWait(store: store, losses: losses.copy, clock: clock).warning
        // After a database failover, queries wait until the ingesters have checked that the catalog still has their
        // flushed blocks.
        let sleep: @Sendable (Duration) async throws -> Void = { [clock] in
            try await clock.sleep($0)
        }
        querying.awaitStoreCheck = { [follower] in try await follower?.awaitCheck(sleep: sleep) }
        querying.use = use
        querying.executors = executors
        querying.now = now
        querying.retention = Retention(
            policy: { [limits, retention] in
                let lookback = limits.limits(for: $0).maxQueryLookbackMilliseconds
                return (retention($0) ?? .forever).limited(to: lookback)
            },
            now: now
        )
        querying.retentionStore = store.retention
        querying.onFinished = SlowQueryLog(settings.querier.slowQuery, logger).note
        querying.ledger = ledger
        querying.maximumParked = Self.parkedThreads
        adjust(&querying)
        let workers = environment.threads.start(
            count: settings.resources.cores,
            spare: Self.parkedThreads
        )
        return Querier(
            settings: querying,
            directory: directory,
            store: follower?.guarding(store, sleep: sleep) ?? store,
            nearby: try diskCache(),
            deletions: store,
            deletionCopy: deletionCopy,
            workers: workers,
            evaluationWorkers: workers,
            executor: environment.executor,
            clock: environment.timer
        )
    }

    /// Keeps a copy of the deletion requests up to date.
    package func refreshing(_ copy: DeletionCopy) -> some Service {
        DeletionCopyService(copy: copy, store: store, copies: copies, clock: clock, logger: logger)
    }

    /// The cache of blocks on the local disk; nil if it is off.
    private func diskCache() throws -> (any BlockBytesCache)? {
        guard settings.querier.diskCacheSize > 0 else { return nil }
        return try environment.disk.openBlockCache(size: settings.querier.diskCacheSize)
    }
}
