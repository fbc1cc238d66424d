internal import ClusterInterface
internal import Logging
internal import MetricsModel
internal import Synchronization

/// The rule groups in the store, as this process has last read them.
final class StoredRules: Sendable {
    private struct State {
        /// A hash of the newest row of each group that is not deleted, so that a row is parsed only once.
        var hashes: [RuleGroupKey: Int] = [:]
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

    let parsed: ParsedRules
    private let store: any RuleStore
    private let logger: Logger
    private let state = Mutex(State())

    init(store: any RuleStore, parsed: ParsedRules, logger: Logger) {
        self.parsed = parsed
        self.store = store
        self.logger = logger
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
        let isChanged = state.withLock { exchange(&$0.isChanged, with: false) }
        return parsed.takeChange() || isChanged
    }

    /// Reads changes and passes them to ``parsed``; while the store does not answer, the groups stay as they are.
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

    /// Rereads all groups if those in memory may differ from those in the store.
    ///
    /// That is the case if the store may have reverted to an earlier state, or if the groups came from a saved copy.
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
        let hashes = rows.map {
            $0.document.isEmpty ? nil : ByteString($0.document).hashValue ^ $0.changedAt.hashValue
        }
        state.withLock { state in
            var changed: [RuleGroupRow] = []
            if replacingAll {
                (state.version, state.isChanged) = (0, true)
                for key in Set(state.hashes.keys).subtracting(rows.map(\.key)).sorted(by: <) {
                    state.hashes[key] = nil
                    changed.append(
                        RuleGroupRow(key: key, version: 0, document: "", author: "", changedAt: 0)
                    )
                }
            }
            for (row, hash) in zip(rows, hashes) where row.version > state.version {
                if exchange(&state.hashes[row.key], with: hash) != hash { changed.append(row) }
                state.tenants.insert(row.key.tenant)
                state.version = row.version
                state.isChanged = true
            }
            // Add the rows while holding the lock, so that the rows of concurrent polls stay in order.
            parsed.add(changed, isFirstRead: !state.isRead)
        }
    }
}
