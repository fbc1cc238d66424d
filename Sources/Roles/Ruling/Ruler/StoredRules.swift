internal import ClusterInterface
internal import Logging
internal import MetricsModel
internal import PromQL
internal import Synchronization

/// The rule groups in the store, as this process has last read them.
final class StoredRules: Sendable {
    private struct State {
        var groups: [RuleGroupKey: RuleGroup] = [:]
        /// The time at which each group was written.
        var storedAt: [RuleGroupKey: Int64] = [:]
        /// All tenants that have or had groups.
        var tenants: Set<TenantID> = []
        /// The version of the newest row that was read.
        var version: Int64 = 0
        /// Whether all rows have been read once.
        var isRead = false
        var isChanged = false
        var isAway = false
        /// The store's term (see `StoreTerm`) just before all rows were last read.
        var term: String?
        /// Whether the groups were restored from the copy that an earlier run saved.
        var isRestored = false
    }

    /// The maximum number of rows that one statement reads.
    private static let pageSize = 1000

    private let store: any RuleStore
    private let logger: Logger
    private let state = Mutex(State())

    init(store: any RuleStore, logger: Logger) {
        self.store = store
        self.logger = logger
    }

    /// The groups, and when each was written.
    var snapshot: (groups: [RuleGroupKey: RuleGroup], storedAt: [RuleGroupKey: Int64]) {
        state.withLock { ($0.groups, $0.storedAt) }
    }

    /// All tenants that have or had groups.
    var tenants: Set<TenantID> { state.withLock { $0.tenants } }

    /// Whether the store did not answer the last poll.
    var isAway: Bool { state.withLock { $0.isAway } }

    /// Whether the groups have been loaded at least once, from the store or from a saved copy.
    var isRead: Bool { state.withLock { $0.isRead } }

    var isRestored: Bool { state.withLock { $0.isRestored } }

    /// Whether groups have changed since the last call.
    func takeChange() -> Bool {
        state.withLock { state in
            defer { state.isChanged = false }
            return state.isChanged
        }
    }

    /// Reads changes; while the store does not answer, the groups stay as they are.
    func poll() async {
        do {
            try await readAllInNewTerm()
            while true {
                let version = state.withLock { $0.version }
                let rows = try await store.ruleGroups(changedAfter: version, limit: Self.pageSize)
                take(rows)
                if rows.count < Self.pageSize { break }
            }
            state.withLock { state in
                state.isAway = false
                if !state.isRead { state.isChanged = true }
                state.isRead = true
            }
        } catch {
            if error is CancellationError, Task.isCancelled { return }
            let wasAway = state.withLock { state in
                defer { state.isAway = true }
                return state.isAway
            }
            guard !wasAway else { return }
            logger.warning(
                "rules cannot be read from the store, the known ones stay in force",
                metadata: ["error": "\(error)"]
            )
        }
    }

    /// Restores the groups that an earlier run has read.
    func restore(_ rows: [RuleGroupRow]) {
        take(rows, replacingAll: true)
        state.withLock { ($0.isRead, $0.isRestored) = (true, true) }
    }

    /// Rereads all groups if the store may have reverted to an earlier state and lost some, or if they came from a
    /// saved copy.
    private func readAllInNewTerm() async throws {
        let term = StoreTerm(of: store).current
        guard state.withLock({ $0.term != term || $0.isRestored }) else { return }
        var rows: [RuleGroupRow] = []
        while true {
            let version = rows.last?.version ?? 0
            let page = try await store.ruleGroups(changedAfter: version, limit: Self.pageSize)
            rows += page
            if page.count < Self.pageSize { break }
        }
        take(rows, replacingAll: true)
        state.withLock { ($0.term, $0.isRestored) = (term, false) }
    }

    private func take(_ rows: [RuleGroupRow], replacingAll: Bool = false) {
        let groups = rows.map { row -> (RuleGroupRow, RuleGroup?) in
            guard !row.document.isEmpty else { return (row, nil) }
            do throws(RuleFileError) {
                return (row, try RuleGroupDocument(yaml: row.document, features: .all).group)
            } catch {
                logger.warning(
                    "a stored rule group is not understood and ignored",
                    metadata: [
                        "tenant": "\(row.key.tenant.name)", "namespace": "\(row.key.namespace)",
                        "group": "\(row.key.name)", "error": "\(error)",
                    ]
                )
                return (row, nil)
            }
        }
        state.withLock { state in
            if replacingAll { (state.groups, state.version, state.isChanged) = ([:], 0, true) }
            for (row, group) in groups where row.version > state.version {
                state.groups[row.key] = group
                state.storedAt[row.key] = group == nil ? nil : row.changedAt
                state.tenants.insert(row.key.tenant)
                state.version = row.version
                state.isChanged = true
            }
        }
    }
}
