internal import ConfigurationText

/// A key in the configuration of Cortex or Mimir, and what becomes of it.
///
/// The section `limits` is not in this table: ``LimitsReader`` reads it.
struct CortexSetting: Sendable {
    enum Fate: Sendable {
        /// The key here with the same meaning, and how its value is written.
        case key(String, Spelling = Spelling())
        /// A part of an address: `http.listen` or `rpc.listen`.
        case host(of: String)
        case port(of: String)
        /// Nothing here; the clause says why, or what there is instead.
        case none(String)
    }

    /// How a value is written on both sides, if it differs.
    struct Spelling: Sendable {
        /// Turns a value of Cortex into one of ours.
        var ours: @Sendable (String) -> String = { $0 }
        /// Turns a value of ours into one of Cortex.
        var cortex: @Sendable (String) -> String = { $0 }
        /// The form of the value in Cortex; nil if it is the same as here.
        var form: ValueForm?
    }

    /// With dots between the names.
    let path: String
    let fate: Fate

    private init(_ path: String, _ fate: Fate) {
        self.path = path
        self.fate = fate
    }

    static func at(_ path: String) -> CortexSetting? { byPath[path] }

    /// What Cortex says for the value of a key here; empty if it has nothing like it.
    static func values(of key: String, _ text: String) -> [(path: String, text: String)] {
        var values: [(path: String, text: String)] = []
        for setting in settings {
            switch setting.fate {
            // Of two names for the same, the second one is Mimir's.
            case .key(key, let spelling): return [(setting.path, spelling.cortex(text))]
            case .host(of: key): values.append((setting.path, NetworkAddress(text)?.host ?? ""))
            case .port(of: key):
                values.append((setting.path, NetworkAddress(text).map { "\($0.port)" } ?? ""))
            default: continue
            }
        }
        return values
    }

    private static let byPath = Dictionary(
        uniqueKeysWithValues: (settings + unused).map { ($0.path, $0) }
    )

    private static let settings: [CortexSetting] = [
        // The second name is that of Mimir, here and below.
        CortexSetting("auth_enabled", .key("auth.mode", mode)),
        CortexSetting("multitenancy_enabled", .key("auth.mode", mode)),
        CortexSetting("server.http_listen_address", .host(of: "http.listen")),
        CortexSetting("server.http_listen_port", .port(of: "http.listen")),
        CortexSetting("server.grpc_listen_address", .host(of: "rpc.listen")),
        CortexSetting("server.grpc_listen_port", .port(of: "rpc.listen")),
        CortexSetting(
            "server.log_level",
            .key(
                "telemetry.logLevel",
                Spelling {
                    $0 == "warn" ? "warning" : $0
                } cortex: {
                    // Cortex has only four levels.
                    ["trace": "debug", "notice": "info", "warning": "warn", "critical": "error"][$0]
                        ?? $0
                }
            )
        ),
        CortexSetting(
            "server.log_format",
            .key(
                "telemetry.logFormat",
                Spelling {
                    $0 == "logfmt" ? "text" : $0
                } cortex: {
                    $0 == "text" ? "logfmt" : $0
                }
            )
        ),
        CortexSetting(
            "distributor.max_recv_msg_size",
            .key(
                "distributor.maxDecodedSize",
                Spelling(cortex: { text in ByteCount(text).map { "\($0.bytes)" } ?? text })
            )
        ),
        CortexSetting("distributor.remote_timeout", .key("distributor.pushTimeout")),
        CortexSetting(
            "distributor.instance_limits.max_inflight_push_requests",
            .key("distributor.maxInflightRequests")
        ),
        CortexSetting(
            "distributor.ha_tracker.ha_tracker_failover_timeout",
            .key("haTracker.failoverTimeout")
        ),
        CortexSetting(
            "distributor.ha_tracker.ha_tracker_update_timeout",
            .key("haTracker.updateTimeout")
        ),
        CortexSetting(
            "distributor.ha_tracker.ha_tracker_update_timeout_jitter_max",
            .key("haTracker.updateJitter")
        ),
        CortexSetting("ingester.lifecycler.availability_zone", .key("ring.zone")),
        CortexSetting("ingester.ring.instance_availability_zone", .key("ring.zone")),
        CortexSetting(
            "ingester.lifecycler.ring.replication_factor",
            .key("ring.replicationFactor")
        ),
        CortexSetting("ingester.ring.replication_factor", .key("ring.replicationFactor")),
        CortexSetting(
            "ingester.lifecycler.ring.heartbeat_timeout",
            .key("ring.heartbeatTimeout")
        ),
        CortexSetting("ingester.ring.heartbeat_timeout", .key("ring.heartbeatTimeout")),
        CortexSetting("querier.timeout", .key("querier.timeout")),
        CortexSetting("querier.max_concurrent", .key("querier.maxConcurrent")),
        CortexSetting("querier.max_samples", .key("querier.maxSamples")),
        CortexSetting("querier.lookback_delta", .key("querier.lookbackDelta")),
        CortexSetting("frontend.log_queries_longer_than", .key("querier.slowQuery")),
        CortexSetting("tenant_federation.enabled", .key("querier.tenantFederation")),
        CortexSetting("compactor.compaction_interval", .key("compactor.interval")),
        CortexSetting("compactor.compaction_concurrency", .key("compactor.concurrency")),
        CortexSetting("runtime_config.period", .key("limits.overridesReloadInterval")),
        CortexSetting("ruler.external_url", .key("rules.externalURL")),
        CortexSetting("ruler.alertmanager_url", .key("rules.alertmanagers")),
        CortexSetting("ruler.evaluation_interval", .key("rules.evaluationInterval")),
    ]

    private static let unused: [CortexSetting] = reasons.flatMap { reason, paths in
        paths.split(whereSeparator: \.isWhitespace).map {
            CortexSetting(String($0), .none(reason))
        }
    }

    /// Sections and keys without a counterpart, by reason.
    private static let reasons: KeyValuePairs<String, String> = [
        "each role is a program: engram-distributor, engram-ingester, engram-querier; engram is all of them":
            "target",
        "paths with `/prometheus`, `/api/prom` and without a prefix are always served":
            "http_prefix api server.http_path_prefix",
        "the second file of this command has the overrides": "runtime_config.file",
        "the ring and the elections of HA replicas are in the database":
            """
        memberlist distributor.ring distributor.ha_tracker.kvstore ingester.lifecycler.ring.kvstore
        ingester.ring.kvstore compactor.sharding_ring ruler.ring store_gateway.sharding_ring
        """,
        "`limits.acceptHaSamples` is enough": "distributor.ha_tracker.enable_ha_tracker",
        "series are always distributed by all labels": "distributor.shard_by_all_labels",
        "blocks are in PostgreSQL; set `store.url`":
            """
        blocks_storage storage common chunk_store table_manager store_gateway parquet_converter
        ingest_storage
        """,
        "clients ask queriers, which share their cores fairly among tenants":
            "frontend_worker query_scheduler query_range",
        "send rules to `engram`, or put their files into `rules.directory`": "ruler_storage",
        "there is no Alertmanager; run that of Prometheus":
            "alertmanager alertmanager_storage configs configdb",
        "there is no tracing": "tracing",
    ]

    private static let mode = Spelling(
        ours: { $0 == "false" ? "none" : "header" },
        cortex: { $0 == "none" ? "false" : "true" },
        form: .boolean
    )
}
