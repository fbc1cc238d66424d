internal import BackgroundWork
package import ClusterInterface
internal import CoreMetrics
package import Logging
internal import Machine
internal import MetricsModel
internal import ServiceLifecycle
internal import Synchronization
internal import Telemetry

/// Polls the store for limits that were set through the overrides API, and puts them in force.
///
/// While the store is unavailable, the limits stay as they are.
package final class StoredOverrides: Service {
    private struct State {
        /// The version of the newest row that was read.
        var version: Int64 = 0
        /// The number of successful polls.
        var polls = 0
        var isAway = false
        /// The store's term (see `StoreTerm`) just before the last successful poll.
        ///
        /// A restart, failover or restore of the database begins a new term.
        var term: String?
        /// The rows in the local copy, which the next run of the process uses if the store is unavailable.
        ///
        /// The value is nil until the store has been read for the first time.
        var rows: [TenantID: TenantOverridesRow]?
        /// The limits that were capped at the last poll, and so have been logged.
        var capped: Set<TenantOverrides.CappedLimit> = []
    }

    private let store: any OverridesStore
    private let term: StoreTerm
    private let limits: LimitsInForce
    private let copies: (any StoreCopies)?
    private let interval: Duration
    private let clock: any ProcessClock
    private let logger: Logger
    private let state = Mutex(State())
    private let metrics = Metrics()

    /// The number of polls from one full read of all rows to the next.
    ///
    /// The other polls are incremental: they read only rows with a higher version than any seen so far. Full reads are
    /// needed because a restore from a backup may lower the versions, and an incremental poll would miss that change.
    private static let pollsForAll = 60
    /// The maximum number of rows that one database query fetches.
    private static let pageSize = 1000
    /// The wait after a failed poll, unless the normal polling interval is shorter.
    private static let retryInterval = Duration.seconds(2)
    /// How often to check, between polls, whether the store's term has changed.
    private static let termInterval = Duration.milliseconds(500)

    /// - Parameter interval: The longest time between two polls.
    package init(
        store: any OverridesStore,
        limits: LimitsInForce,
        copies: (any StoreCopies)? = nil,
        interval: Duration,
        clock: any ProcessClock = SystemClock(),
        logger: Logger
    ) {
        self.store = store
        term = StoreTerm(of: store)
        self.limits = limits
        self.copies = copies
        self.interval = interval
        self.clock = clock
        self.logger = logger
    }

    func run() async throws {
        // Wait before polling, because the first poll already ran when the store became ready.
        var due = uptime + pause
        let job = PeriodicJob(
            every: min(max(due - self.uptime, .milliseconds(1)), Self.termInterval),
            on: clock
        )
        await job.run { [self] in
            guard uptime >= due || isNewTerm else { return }
            await poll()
            due = uptime + pause
        }
    }

    private var uptime: Duration { .milliseconds(clock.uptime) }

    /// Whether the database has had a restart, failover or restore since the last successful poll.
    ///
    /// The database may then hold different limits. The value is false while polls are failing.
    private var isNewTerm: Bool {
        state.withLock { !$0.isAway && $0.polls > 0 && $0.term != term.current }
    }

    /// Polls the store once for changed limits, and logs errors instead of throwing them.
    package func poll() async {
        defer { noteCappedLimits() }
        do {
            try await load()
            let wasAway = state.withLock { state in
                defer { state.isAway = false }
                return state.isAway
            }
            if wasAway { logger.info("limits can be read from the store again") }
        } catch is CancellationError {
            return
        } catch {
            if case StoreError.unavailable = error { restore() }
            metrics.failures.increment()
            let wasAway = state.withLock { state in
                defer { state.isAway = true }
                return state.isAway
            }
            guard !wasAway else { return }
            logger.warning(
                "limits cannot be read from the store, the known ones stay in force",
                metadata: ["error": "\(error)"]
            )
        }
    }

    /// Polls the store once, and puts changed limits in force.
    ///
    /// - Throws: An error of the store; the limits are then unchanged.
    package func load() async throws {
        let term = term.current
        let (known, polls, isNewTerm) = state.withLock { ($0.version, $0.polls, $0.term != term) }
        let isWhole = isNewTerm || polls % Self.pollsForAll == 0
        let rows = try await read(after: isWhole ? 0 : known)
        // After a database restart, failover or restore, let the rows replace all limits in memory, even those with a
        // newer version. The store may have lost rows that this process has written since the last poll.
        let replaced = isNewTerm ? .max : known
        let refused = limits.apply(stored: rows, replacingThrough: isWhole ? replaced : nil)
        let newest = rows.last?.version ?? (isWhole ? 0 : known)
        state.withLock { state in
            state.version = newest
            state.polls += 1
            state.term = term
        }
        save(rows, areAll: isWhole)
        metrics.noteRead(of: newest, refusedTenants: limits.refusedTenants, at: clock.wallClock)
        note(refused)
    }

    private func save(_ rows: [TenantOverridesRow], areAll: Bool) {
        guard let copies, areAll || !rows.isEmpty else { return }
        state.withLock { state in
            var all = areAll ? [:] : state.rows ?? [:]
            for row in rows { all[row.tenant] = row }
            state.rows = all
            copies.save(all.values.sorted { $0.version < $1.version }, as: .limits)
        }
    }

    /// Applies the local copy of the limits from the previous run, unless this run has already read the store.
    private func restore() {
        state.withLock { state in
            guard !limits.isStoreRead,
                let rows = copies?.load([TenantOverridesRow].self, from: .limits)
            else { return }
            state.version = rows.last?.version ?? 0
            note(limits.apply(stored: rows, replacingThrough: 0))
        }
    }

    /// Applies a row that this process has just written, without waiting for the next poll.
    package func take(_ row: TenantOverridesRow) {
        note(limits.apply(stored: [row], replacingThrough: nil))
    }

    /// - Returns: The rows in ascending order of version.
    private func read(after version: Int64) async throws -> [TenantOverridesRow] {
        var rows: [TenantOverridesRow] = []
        while true {
            let page = try await store.tenantOverrides(
                changedAfter: rows.last?.version ?? version,
                limit: Self.pageSize
            )
            rows += page
            if page.count < Self.pageSize { return rows }
        }
    }

    private func note(_ refused: [LimitsInForce.Refused]) {
        for row in refused {
            logger.warning(
                "stored limits are not understood and ignored",
                metadata: [
                    "tenant": "\(row.tenant)", "version": "\(row.version)",
                    "errors": "\(row.reasons.prefix(10).joined(separator: "; "))",
                ]
            )
        }
    }

    /// Logs each stored limit that a hard limit has begun to cap since the last poll.
    ///
    /// The cause is either a new value in the store or a lower hard limit in the overrides file.
    private func noteCappedLimits() {
        let capped = limits.overrides.cappedLimits
        let logged: Set<TenantOverrides.CappedLimit> = state.withLock { state in
            defer { state.capped = Set(capped) }
            return state.capped
        }
        for limit in capped where !logged.contains(limit) {
            logger.warning(
                "a stored limit is capped at its hard limit",
                metadata: [
                    "tenant": "\(limit.tenant)", "limit": "\(limit.name)",
                    "stored": "\(limit.stored)", "applied": "\(limit.applied)",
                ]
            )
        }
    }

    /// The pause before the next poll: at most the interval, with jitter so that processes do not poll together.
    private var pause: Duration {
        let isAway = state.withLock { $0.isAway }
        let longest = isAway ? min(interval, Self.retryInterval) : interval
        return longest * clock.random(in: 0.7...0.95)
    }
}

extension StoredOverrides {
    /// Metrics of the polls.
    private struct Metrics {
        let version = Gauge(
            label: "engram_overrides_store_version",
            help: "Newest version of the limits in the store that applies."
        )
        let lastRead = Gauge(
            label: "engram_overrides_store_last_read_timestamp_seconds",
            help: "Time at which changed limits were last read from the store."
        )
        let failures = Counter(
            label: "engram_overrides_store_failures_total",
            help: "Failed reads of limits from the store."
        )
        let refusedTenants = Gauge(
            label: "engram_overrides_store_refused_tenants",
            help:
                "Tenants whose limits in the store are ignored because this version does not know them."
        )

        func noteRead(of newest: Int64, refusedTenants count: Int, at now: Int64) {
            version.record(newest)
            lastRead.record(Double(now) / 1000)
            refusedTenants.record(count)
        }
    }
}
