package import ClusterInterface
internal import ClusterMembership
internal import Compaction
internal import HashRing
package import Logging
internal import Machine
package import MetricsModel
internal import Querying
package import Scheduling
package import ServiceLifecycle
package import StorageSchema
internal import Synchronization

/// Builds the roles of a process and their background services from the settings, without any HTTP parts.
///
/// The roles share the builder's threads and its per-tenant accounting of CPU time and memory.
package struct RoleBuilder: Sendable {
    package let settings: RoleSettings
    package let store: any RoleStore
    package let limits: LimitsTable
    package let environment: ProcessEnvironment
    /// Returns the executor for a tenant's requests.
    package let executors: ProcessThreads.Executors
    /// Returns the executor for a tenant's small writes.
    package let shortWorkExecutors: ProcessThreads.Executors
    /// The ledger that accounts for the memory of all roles.
    ///
    /// It knows the resident memory of the process only if the program that runs the roles reports that value.
    package let ledger: MemoryLedger
    let retention: @Sendable (TenantID) -> RetentionPolicy?
    /// Whether compaction may apply the retention now; queries always apply it.
    package var appliesRetention: @Sendable () -> Bool = { true }
    /// Whether the limits in the store have been read; until then, the sizes of tenant shards are unknown.
    package var areLimitsRead: @Sendable () -> Bool = { true }
    /// The on-disk copies of the store's state, for restarts during an outage; nil if the store is always available.
    package var copies: StoreCopyFiles?
    /// Detects commits that the database has lost; nil if that cannot happen while the process runs.
    let follower: StoreFollower?
    /// The ingesters that this process has seen on the ring.
    ///
    /// It is nil if the store cannot lose commits while the process runs.
    let ringMemory: RingMemory?
    package let logger: Logger
    let use: TenantUse

    /// - Parameter retention: How long the samples of a tenant are kept; nil while that is not known.
    package init(
        _ settings: RoleSettings,
        store: any RoleStore,
        environment: ProcessEnvironment,
        limits: LimitsTable,
        retention: @escaping @Sendable (TenantID) -> RetentionPolicy?,
        logger: Logger
    ) {
        self.settings = settings
        self.store = store
        self.environment = environment
        let ringMemory = (store as? any RingStore & RegistrationHistory).map {
            RingMemory(store: $0, clock: environment.clock, logger: logger)
        }
        self.ringMemory = ringMemory
        follower = (store as? any StoreHistory).map {
            StoreFollower(
                history: $0,
                losses: store,
                ring: store,
                listForgotten: { try await ringMemory?.compare(in: $0) },
                timeout: settings.membership.heartbeatTimeout.milliseconds,
                uptime: { environment.clock.uptime }
            )
        }
        self.limits = limits
        self.retention = retention
        self.logger = logger
        ledger = settings.makeLedger(limits: limits)
        use = TenantUse(limits: limits)
        (executors, shortWorkExecutors) = environment.threads.startForTenants(
            cores: settings.resources.cores,
            use: use
        )
    }

    package var clock: any ProcessClock { environment.clock }

    /// Reads the time of day, in milliseconds since the Unix epoch.
    var now: @Sendable () -> Int64 { { [clock] in clock.wallClock } }

    /// Creates the service that polls the recorded data losses, so that queries can warn about them.
    ///
    /// - Parameters:
    ///   - hasIngester: Whether the process has an ingester, which also saves the losses on its disk.
    ///   - directory: The ring that queries use; nil if no ingester can leave it.
    package func lossWatch(
        hasIngester: Bool,
        following directory: (any IngesterDirectory)? = nil
    ) -> LossWatch {
        let interval = settings.membership.pollInterval
        // The cached list of losses must expire within the propagation delay. Ingesters, `engram blocks drop` and
        // recoveries first record a loss, then wait for that delay, and only then give up the affected samples. By that
        // time every cached list has expired, so every query warns of the loss.
        let copy = LossCopy(
            store: store,
            maximumAge: (settings.membership.propagationDelay * 0.75).milliseconds,
            revision: { [follower] in follower?.revision ?? 0 },
            lastDeparture: { directory?.readers().knownSince ?? .min },
            doubt: { [follower] in follower?.warning },
            uptime: { [clock] in clock.uptime }
        )
        return LossWatch(
            copy: copy,
            store: store,
            file: hasIngester ? LossFile(disk: environment.disk) : nil,
            interval: interval,
            clock: clock,
            logger: logger
        )
    }

    /// The services that report whether the store responds, and whether it has lost commits.
    ///
    /// - Parameter hasChecked: Whether the ingester of a single-process server has checked its flushed blocks in the
    ///   given term of the database; see ``TermWatch``.
    package func storeWatches(
        hasChecked: @escaping @Sendable (_ term: String) -> Bool
    ) -> [any Service] {
        let interval = settings.membership.pollInterval
        let watch = StoreWatch(interval: interval, clock: clock, logger: logger) { [store] in
            try await store.wallClock()
        }
        guard let follower else { return [watch] }
        return [
            watch,
            TermWatch(follower: follower, hasChecked: hasChecked, clock: clock, logger: logger),
        ]
    }

    /// Creates a guard against crash loops, which suspends a piece of work if the process has crashed twice while
    /// running it.
    ///
    /// - Parameter file: The file that lists the work that was running when the previous run ended.
    func crashGuard(file: String) -> CrashGuard {
        let isFailing = Atomic(false)
        return CrashGuard(text: environment.disk.text(of: file), now: now) {
            [disk = environment.disk, logger] in
            do {
                try disk.setText($0, of: file)
                isFailing.store(false, ordering: .relaxed)
            } catch {
                guard !isFailing.exchange(true, ordering: .relaxed) else { return }
                logger.warning(
                    "work that ends the process cannot be set aside",
                    metadata: ["error": "\(error)"]
                )
            }
        }
    }

    /// - Parameter directory: Finds the ingesters that may have samples.
    package func compaction(_ directory: any IngesterDirectory) -> CompactionService {
        var compaction = settings.compactor
        compaction.crashGuard = crashGuard(file: "running-merges")
        compaction.noteMemory = { [ledger] in ledger.add($0, of: $1, for: .blocks) }
        return CompactionService(
            compaction,
            store: store,
            follower: follower,
            environment: environment,
            retention: Retention(
                policy: { [retention, appliesRetention] in appliesRetention() ? retention($0) : nil
                },
                now: now
            ),
            deletions: .parsing { [store] in try await directory.storeSamples(of: $0, on: store) },
            logger: logger
        )
    }
}
