package import ClusterInterface
package import Logging
package import MetricsModel
package import Scheduling
internal import Synchronization
package import Traffic

/// The rule groups in force, merged from three sources.
///
/// A group from the rule folder overrides a stored group with the same key, and a stored group overrides a built-in
/// group.
package final class RuleSources: Sendable {
    let stored: StoredRules
    let folder: RuleFolder?
    private let builtIn = Mutex(
        (groups: [RuleGroupKey: RuleGroup](), isChanged: false, isAwaited: false)
    )
    private let ledger: MemoryLedger
    /// The memory claim for each tenant's group definitions.
    private let claims = Mutex<[TenantID: MemoryClaim]>([:])
    private let logger: Logger

    package init(
        store: any RuleStore,
        folder: RuleFolder?,
        ledger: MemoryLedger = MemoryLedger(),
        executors: @escaping @Sendable (TenantID) -> (any TaskExecutor)?,
        logger: Logger
    ) {
        self.ledger = ledger
        stored = StoredRules(
            store: store,
            parsed: ParsedRules(executors: executors, logger: logger),
            logger: logger
        )
        self.folder = folder
        self.logger = logger
    }

    /// The groups of all sources.
    var snapshot: RuleSnapshot {
        let files = folder?.documents.mapValues(\.group) ?? [:]
        var all = stored.parsed.snapshot
        all.groups = builtIn.withLock(\.groups).merging(all.groups) { $1 }.merging(files) { $1 }
        all.storedAt = all.storedAt.filter { files[$0.key] == nil }
        return all
    }

    /// The objectives in force.
    package var objectives: [RuleGroupKey: Objective] {
        snapshot.groups.compactMapValues(\.objective)
    }

    /// The objectives of a tenant as they are stored now, sorted by namespace and name.
    package func objectives(
        of tenant: TenantID
    ) async throws -> [(namespace: String, objective: Objective)] {
        try await pollForRequest(of: tenant)
        return objectives.filter { $0.key.tenant == tenant }.sorted { $0.key.names < $1.key.names }
            .map { ($0.key.namespace, $0.value) }
    }

    /// Reads changes, and throws if the stored groups have never been loaded since the process started.
    func pollForRequest(of tenant: TenantID) async throws {
        await poll(waitingFor: tenant)
        guard stored.isRead else {
            throw StoreError.unavailable("the rules could not be read since the process started")
        }
    }

    /// Whether all sources have been read once.
    ///
    /// Until then, a group that has not been read yet would be mistaken for a removed group.
    var areRead: Bool { stored.isRead && !builtIn.withLock(\.isAwaited) }

    /// Makes the ruler wait for the first call of ``provide(_:in:to:)``.
    package func awaitBuiltInGroups() { builtIn.withLock { $0.isAwaited = true } }

    /// Enables the built-in group for these tenants, and disables it for all others.
    package func provide(_ group: RuleGroup, in namespace: String, to tenants: Set<TenantID>) {
        let keys = Set(
            tenants.map { RuleGroupKey(tenant: $0, namespace: namespace, name: group.name) }
        )
        builtIn.withLock { builtIn in
            builtIn.isAwaited = false
            guard Set(builtIn.groups.keys) != keys else { return }
            builtIn = (keys.reduce(into: [:]) { $0[$1] = group }, true, false)
        }
    }

    /// Reads changes; a source that cannot be read keeps its previous groups.
    ///
    /// - Parameter tenant: The call waits until this tenant's changes are in force; other tenants' changes may take
    ///   effect later.
    package func poll(waitingFor tenant: TenantID? = nil) async {
        folder?.poll()
        await stored.poll()
        if let tenant { await stored.parsed.wait(for: tenant) }
        claims.withLock { claims in
            var sizes: [TenantID: Int] = [:]
            for (key, group) in snapshot.groups {
                sizes[key.tenant, default: 0] += group.memorySize
            }
            claims = claims.filter { sizes[$0.key] != nil }
            for (tenant, size) in sizes {
                claims[tenant] = claims[tenant] ?? ledger.claim(of: tenant, for: .definitions)
                claims[tenant]?.set(size)
            }
        }
    }

    /// Whether groups have changed since the last call.
    ///
    /// If so, it logs the stored groups that are ignored because a file has a group with the same namespace and name.
    func takeChange() -> Bool {
        let isProvided = builtIn.withLock { exchange(&$0.isChanged, with: false) }
        guard [isProvided, stored.takeChange(), folder?.takeChange()].contains(true) else {
            return false
        }
        let groups = stored.parsed.snapshot.groups
        for key in (folder?.documents ?? [:]).keys where groups[key] != nil {
            logger.warning(
                "a stored rule group is ignored, because a file has one with the same names",
                metadata: key.metadata()
            )
        }
        return true
    }

    /// The groups that a tenant has in the folder, as the configuration API shows them.
    package func folderGroups(of tenant: TenantID) -> [RuleGroupKey: String] {
        folder?.poll()
        return folder?.documents.filter { $0.key.tenant == tenant && !$0.value.group.rules.isEmpty }
            .mapValues(\.yaml) ?? [:]
    }
}
