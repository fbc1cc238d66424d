internal import ClusterInterface
internal import Logging
internal import MetricsModel
internal import PromQL
internal import Synchronization

/// Parses stored rule groups in a separate task for each tenant, so that no tenant waits for the documents of another.
///
/// A tenant's changes from one call of `add` take effect together, so a rule that moves between two groups is never
/// missing.
final class ParsedRules: Sendable {
    private struct State {
        var snapshot = RuleSnapshot()
        /// The rows that no task has taken yet.
        var pending: [TenantID: [RuleGroupKey: RuleGroupRow]] = [:]
        /// For each tenant that has unparsed rows, the parsing task that was started last.
        ///
        /// A tenant has at most two tasks: this one, and an earlier one that it waits for.
        var tasks: [TenantID: Task<Void, Never>] = [:]
        /// The tenants whose ``pending`` rows include rows from this process's first read of the store.
        var pendingFirstRead: Set<TenantID> = []
        var isChanged = false
    }

    private let executors: @Sendable (TenantID) -> (any TaskExecutor)?
    private let logger: Logger
    private let state = Mutex(State())

    init(executors: @escaping @Sendable (TenantID) -> (any TaskExecutor)?, logger: Logger) {
        self.executors = executors
        self.logger = logger
    }

    var snapshot: RuleSnapshot { state.withLock { $0.snapshot } }

    /// Whether the snapshot has changed since the last call.
    func takeChange() -> Bool { state.withLock { exchange(&$0.isChanged, with: false) } }

    /// Begins to parse rows; an empty document removes its group.
    ///
    /// - Parameter isFirstRead: Whether the rows come from this process's first read of the stored groups.
    func add(_ rows: [RuleGroupRow], isFirstRead: Bool) {
        state.withLock { state in
            for row in rows {
                let tenant = row.key.tenant
                if state.pending[tenant] == nil {
                    state.tasks[tenant] = startTask(of: tenant, after: state.tasks[tenant])
                }
                state.pending[tenant, default: [:]][row.key] = row
                state.snapshot.loading.insert(tenant)
                if isFirstRead {
                    state.snapshot.starting.insert(tenant)
                    state.pendingFirstRead.insert(tenant)
                }
                state.isChanged = true
            }
        }
    }

    /// Returns when the snapshot includes all rows of the tenant that have been added so far.
    func wait(for tenant: TenantID) async {
        await state.withLock { $0.tasks[tenant] }?.value
    }

    /// Starts a task that parses the tenant's pending rows after `previous` has finished.
    ///
    /// The task is unstructured because all requests and polls share it, so it must outlive the caller that read the
    /// rows.
    private func startTask(
        of tenant: TenantID,
        after previous: Task<Void, Never>?
    ) -> Task<Void, Never> {
        Task(executorPreference: executors(tenant)) {
            await previous?.value
            await self.parsePending(of: tenant)
        }
    }

    private func parsePending(of tenant: TenantID) async {
        let rows = state.withLock { state in
            state.pendingFirstRead.remove(tenant)
            return state.pending.removeValue(forKey: tenant) ?? [:]
        }
        var groups: [RuleGroupKey: RuleGroup] = [:]
        for (key, row) in rows.sorted(by: { $0.key < $1.key }) where !row.document.isEmpty {
            groups[key] = group(of: row)
            await Task.yield()
        }
        state.withLock { [groups] state in
            for (key, row) in rows {
                state.snapshot.groups[key] = groups[key]
                state.snapshot.storedAt[key] = groups[key] == nil ? nil : row.changedAt
            }
            state.isChanged = true
            if !state.pendingFirstRead.contains(tenant) { state.snapshot.starting.remove(tenant) }
            guard state.pending[tenant] == nil else { return }
            state.tasks[tenant] = nil
            state.snapshot.loading.remove(tenant)
        }
    }

    private func group(of row: RuleGroupRow) -> RuleGroup? {
        do throws(RuleFileError) {
            return try RuleGroupDocument(yaml: row.document, features: .all).group
        } catch {
            logger.warning(
                "a stored rule group is not understood and ignored",
                metadata: row.key.metadata(error)
            )
            return nil
        }
    }
}
