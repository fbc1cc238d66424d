package import ClusterInterface
package import Logging
package import MetricsModel

/// The rule groups of tenants with their states, whichever process evaluates them.
package struct TenantRules: Sendable {
    let sources: RuleSources
    let store: any RuleStore
    /// The ruler of this process; nil if this process evaluates no rules.
    let ruler: Ruler?
    let settings: RulingSettings
    let logger: Logger

    package init(
        sources: RuleSources,
        store: any RuleStore,
        ruler: Ruler?,
        settings: RulingSettings,
        logger: Logger
    ) {
        self.sources = sources
        self.store = store
        self.ruler = ruler
        self.settings = settings
        self.logger = logger
    }

    /// The groups of a tenant, sorted by namespace and name.
    package func groups(of tenant: TenantID) async throws -> [EvaluatedGroup] {
        try await sources.pollForRequest(of: tenant)
        var groups = ruler?.groups(of: tenant) ?? [:]
        let others = sources.snapshot.groups.filter {
            $0.key.tenant == tenant && groups[$0.key] == nil
        }
        if !others.isEmpty {
            let states = try await store.groupStates(of: tenant, logger: logger) {
                others[$0] != nil
            }
            for (key, group) in others {
                var state = states[key] ?? GroupState()
                state.adapt(to: group)
                groups[key] = EvaluatedGroup(
                    namespace: key.namespace,
                    group: group,
                    state: state,
                    interval: group.interval ?? settings.evaluationInterval
                )
            }
        }
        return groups.sorted { $0.key.names < $1.key.names }.map(\.value)
    }
}
