internal import ClusterInterface
internal import Limits
internal import YAMLCoding

extension CortexConversion {
    /// The system, Cortex or Mimir, that the files were written for; their defaults differ.
    package enum Origin: Sendable {
        case cortex
        case mimir

        /// Determines the origin of a configuration, with a note for the operator if its keys contradict `expected`.
        ///
        /// If `expected` is Cortex, that is merely the command's default. The file is then read as Mimir's if it has a
        /// key that is unique to Mimir and none that is unique to Cortex. If the operator has passed `--mimir`, the
        /// file is always read as Mimir's.
        static func of(_ root: YAMLNode, expected: Origin) -> (origin: Origin, note: String?) {
            switch (expected, cortex.ownKey(in: root), mimir.ownKey(in: root)) {
            case (.cortex, nil, let key?):
                (.mimir, "Read as a file of Mimir, because it has the key \(key).")
            case (.cortex, _?, let key?):
                (.cortex, "Only Mimir has the key \(key). If the file is from Mimir, pass --mimir.")
            case (.mimir, let key?, nil):
                (
                    .mimir,
                    "Only Cortex has the key \(key). If the file is from Cortex, drop --mimir."
                )
            default: (expected, nil)
            }
        }

        /// The defaults of this system (Cortex or Mimir) that differ from Engram's, as Engram keys and values.
        var defaults: [(key: String, text: String)] {
            let guards = guards
            let limits = LimitKey.all.compactMap { limit in
                guards[limit.name].map { (key: "limits." + limit.name, text: $0) }
            }
            return [("auth.mode", "header"), ("querier.tenantFederation", "false")] + limits
                + (self == .mimir ? [("rules.queryOffset", "1m")] : [])
        }

        /// This system's defaults for the limits that protect tenants from each other, keyed by their names in Engram.
        private var guards: [String: String] {
            switch self {
            case .cortex:
                // Skip the out-of-order window and the exemplar limit. In Engram, a tenant's out-of-order samples and
                // exemplars harm no other tenant.
                LimitKey.all.filter { !["lateWindow", "maxExemplars"].contains($0.name) }
                    .reduce(into: [:]) { $0[$1.name] = $1.definition.cortexDefault }
            case .mimir:
                [
                    "ingestionRate": "10000", "ingestionBurstSize": "200000",
                    "ingestionRateStrategy": "global", "maxGlobalSeries": "150000",
                    "maxLabelNamesPerSeries": "30", "maxOutstandingRequestsPerTenant": "100",
                    "haMaxClusters": "100", "maxRulesPerRuleGroup": "20", "maxRuleGroups": "70",
                ]
            }
        }

        /// Returns the first key that is unique to this system and occurs in the configuration.
        private func ownKey(in root: YAMLNode) -> String? {
            ownKeys.first { key in
                key.split(separator: ".").reduce(Optional(root)) { node, name in
                    node?.mapping?.first { $0.name == name }?.value
                } != nil
            }
        }

        private var ownKeys: [String] {
            switch self {
            case .cortex:
                [
                    "auth_enabled", "http_prefix", "storage", "query_range", "ingester.lifecycler",
                    "distributor.shard_by_all_labels",
                ]
            case .mimir:
                [
                    "multitenancy_enabled", "common", "no_auth_tenant", "usage_stats",
                    "activity_tracker", "ingest_storage", "overrides_exporter", "ingester.ring",
                    "ruler.tenant_federation",
                ]
            }
        }
    }
}
