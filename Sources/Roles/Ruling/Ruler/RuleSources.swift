package import ClusterInterface
package import Logging
package import MetricsModel
package import Scheduling
internal import Synchronization

/// The rule groups in force: those of the store, and those of a folder, which count more.
package final class RuleSources: Sendable {
    let stored: StoredRules
    let folder: RuleFolder?
    private let ledger: MemoryLedger
    /// What the groups of each tenant hold in the ledger.
    private let claims = Mutex<[TenantID: MemoryClaim]>([:])
    private let logger: Logger

    package init(
        store: any RuleStore,
        folder: RuleFolder?,
        ledger: MemoryLedger = MemoryLedger(),
        logger: Logger
    ) {
        self.ledger = ledger
        stored = StoredRules(store: store, logger: logger)
        self.folder = folder
        self.logger = logger
    }

    /// The groups, and when those of the store were written.
    var snapshot: (groups: [RuleGroupKey: RuleGroup], storedAt: [RuleGroupKey: Int64]) {
        let files = folder?.documents.mapValues(\.group) ?? [:]
        let (groups, storedAt) = stored.snapshot
        return (groups.merging(files) { _, file in file }, storedAt.filter { files[$0.key] == nil })
    }

    /// Reads changes; what cannot be read stays as it is.
    package func poll() async {
        folder?.poll()
        await stored.poll()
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

    /// Whether groups have changed since the last call; if so, it logs the stored groups that files hide.
    func takeChange() -> Bool {
        guard [stored.takeChange(), folder?.takeChange()].contains(true) else { return false }
        let groups = stored.snapshot.groups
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
