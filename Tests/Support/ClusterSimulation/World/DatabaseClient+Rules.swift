internal import ClusterInterface
internal import MetricsModel

extension DatabaseClient: RuleStore {
    func ruleGroups(changedAfter version: Int64, limit: Int) async throws -> [RuleGroupRow] {
        try await perform {
            Array($0.newestRuleGroups.filter { $0.version > version }.prefix(limit))
        }
    }

    func ruleGroups(of tenant: TenantID) async throws -> [RuleGroupRow] {
        try await perform {
            $0.newestRuleGroups.filter { $0.key.tenant == tenant && !$0.document.isEmpty }
        }
    }

    func ruleGroupHistory(_ group: RuleGroupKey, limit: Int) async throws -> [RuleGroupRow] {
        try await perform {
            Array($0.ruleGroups.filter { $0.key == group }.reversed().prefix(limit))
        }
    }

    func writeRuleGroups(
        _ documents: [RuleGroupKey: String],
        of tenant: TenantID,
        author: String,
        maximumCount: Int
    ) async throws -> Int {
        try await perform { database in
            for (key, document) in documents.sorted(by: { $0.key.name < $1.key.name }) {
                database.write(document, as: key)
            }
            return database.newestRuleGroups.count {
                $0.key.tenant == tenant && !$0.document.isEmpty
            }
        }
    }

    func ruleStates(of tenant: TenantID?) async throws -> [RuleStateRow] {
        try await perform {
            $0.ruleStates.values.filter { tenant == nil || $0.key.tenant == tenant }
        }
    }

    func write(_ state: RuleStateRow, under lease: Lease?) async throws {
        try await perform { database in
            if let lease, plantedBug != .ruleLeasesIgnored { try database.require(lease) }
            database.onRuleState(database.ruleStates.updateValue(state, forKey: state.key), state)
        }
    }

    func removeRuleState(of group: RuleGroupKey, under lease: Lease?) async throws {
        try await perform { database in
            if let lease, plantedBug != .ruleLeasesIgnored { try database.require(lease) }
            database.ruleStates[group] = nil
        }
    }

    func renewRuleLeases(_ leases: [Lease], lasting: Duration) async throws -> [Lease] {
        try await perform { database in
            guard plantedBug != .ruleLeasesIgnored else { return leases }
            // A lease that another process has acquired is omitted from the result.
            for lease in leases { try? database.renew(lease, lasting: lasting) }
            let prefix = "\(RuleLeases.tenant.name)/"
            return database.leases
                .filter {
                    $0.key.hasPrefix(prefix + RuleLeases.prefix)
                        && $0.value.expiresAt >= database.now
                }
                .map {
                    Lease(
                        tenant: RuleLeases.tenant,
                        name: String($0.key.dropFirst(prefix.count)),
                        epoch: $0.value.epoch
                    )
                }
                .sorted { $0.name < $1.name }
        }
    }
}

extension SimulatedDatabase {
    /// The newest row of each group, by version.
    fileprivate var newestRuleGroups: [RuleGroupRow] {
        Dictionary(ruleGroups.map { ($0.key, $0) }) { _, newer in newer }.values.sorted {
            $0.version < $1.version
        }
    }

    func write(_ document: String, as key: RuleGroupKey) {
        let version = Int64(ruleGroups.count + 1)
        ruleGroups.append(
            RuleGroupRow(key: key, version: version, document: document, author: "", changedAt: now)
        )
    }
}
