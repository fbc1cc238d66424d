internal import ConfigurationText

/// A key in the configuration of Cortex or Mimir, and how it is converted to an Engram setting.
///
/// Most keys in the section `limits` are tenant limits, which ``LimitsReader`` reads. The table of this type lists a
/// key of that section only if the key is a process setting in Engram.
struct CortexSetting: Sendable {
    enum Fate: Sendable {
        /// The Engram key with the same meaning, and how its value is written.
        case key(String, Spelling = Spelling())
        /// The value is the host part of an Engram address key, `http.listen` or `rpc.listen`.
        case host(of: String)
        case port(of: String)
        /// One of several durations that map to the same Engram key; the longest is used.
        case longest(String)
        /// The value is used for this Engram key, unless another key of the file sets it.
        case fallback(String)
        /// Whether the hosts of Alertmanagers are names of SRV records.
        case alertmanagerDiscovery
        /// Whether clients of the HTTP server need certificates.
        case clientCertificates
        /// Engram has no such setting; the string gives the reason or the alternative.
        case none(String)

        /// The Engram key that gets the value or a part of it; nil if there is none.
        var key: String? {
            switch self {
            case .key(let key, _), .host(let key), .port(let key), .longest(let key),
                .fallback(let key):
                key
            case .alertmanagerDiscovery, .clientCertificates, .none: nil
            }
        }
    }

    /// The conversions for a value that Cortex and Engram write differently.
    struct Spelling: Sendable {
        /// Converts a Cortex value to Engram's spelling.
        var ours: @Sendable (String) -> String = { $0 }
        /// Converts an Engram value to Cortex's spelling.
        var cortex: @Sendable (String) -> String = { $0 }
        /// The form of the value in Cortex; nil if it is the same as in Engram.
        var form: ValueForm?
    }

    /// The path of the key, with dots between the names.
    let path: String
    let fate: Fate

    private init(_ path: String, _ fate: Fate) {
        self.path = path
        self.fate = fate
    }

    static func at(_ path: String) -> CortexSetting? { byPath[path] }

    /// Whether a path is that of a setting, or of a section with settings.
    static func isKnown(_ path: String) -> Bool {
        byPath[path] != nil || settings.contains { $0.path.hasPrefix(path + ".") }
    }

    /// Converts `text`, the value of the Engram key `key`, to Cortex settings; empty if Cortex has no such setting.
    static func values(of key: String, _ text: String) -> [(path: String, text: String)] {
        var values: [(path: String, text: String)] = []
        for setting in settings {
            switch setting.fate {
            // Return the first match, which is Cortex's name; if a setting has a second name, that name is Mimir's.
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

    private static let settings = general + tls + rules

    private static let general: [CortexSetting] = [
        // If two entries map to the same key, the second is Mimir's name.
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
                    // Cortex has only four log levels, so map Engram's other levels to the nearest of them.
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
    ]

    private static let tls: [CortexSetting] = [
        CortexSetting("server.http_tls_config.cert_file", .key("http.tlsCertificateFile")),
        CortexSetting("server.http_tls_config.key_file", .key("http.tlsKeyFile")),
        CortexSetting("server.http_tls_config.client_ca_file", .key("http.tlsTrustRootsFile")),
        CortexSetting("server.http_tls_config.client_auth_type", .clientCertificates),
        CortexSetting("server.grpc_tls_config.cert_file", .key("rpc.tlsCertificateFile")),
        CortexSetting("server.grpc_tls_config.key_file", .key("rpc.tlsKeyFile")),
        CortexSetting("server.grpc_tls_config.client_ca_file", .key("rpc.tlsTrustRootsFile")),
        // Engram uses the same TLS keys for the RPC client and the RPC server.
        CortexSetting("\(ingesterClient).tls_cert_path", .fallback("rpc.tlsCertificateFile")),
        CortexSetting("\(ingesterClient).tls_key_path", .fallback("rpc.tlsKeyFile")),
        CortexSetting("\(ingesterClient).tls_ca_path", .fallback("rpc.tlsTrustRootsFile")),
        CortexSetting("\(ingesterClient).tls_server_name", .key("rpc.tlsServerName")),
        CortexSetting("\(rulerClient).tls_cert_path", .key("rules.tlsCertificateFile")),
        CortexSetting("\(rulerClient).tls_key_path", .key("rules.tlsKeyFile")),
        CortexSetting("\(rulerClient).tls_ca_path", .key("rules.tlsTrustRootsFile")),
        CortexSetting("\(tenantClient).tls_cert_path", .fallback("rules.tlsCertificateFile")),
        CortexSetting("\(tenantClient).tls_key_path", .fallback("rules.tlsKeyFile")),
        CortexSetting("\(tenantClient).tls_ca_path", .fallback("rules.tlsTrustRootsFile")),
    ]

    private static let ingesterClient = "ingester_client.grpc_client_config"
    /// The path of the section that configures the ruler's Alertmanager client.
    private static let rulerClient = "ruler.alertmanager_client"
    /// The path of the Alertmanager client in newer versions of Mimir, where each tenant can have its own.
    private static let tenantClient = "limits.ruler_alertmanager_client_config"

    private static let rules: [CortexSetting] = [
        CortexSetting("ruler.external_url", .key("rules.externalURL")),
        CortexSetting("ruler.alertmanager_url", .key("rules.alertmanagers")),
        CortexSetting("ruler.evaluation_interval", .key("rules.evaluationInterval")),
        CortexSetting("ruler.external_labels", .key("rules.externalLabels")),
        CortexSetting("ruler.tenant_federation.enabled", .key("limits.ruleFederation")),
        CortexSetting("ruler.enable_alertmanager_discovery", .alertmanagerDiscovery),
        CortexSetting("ruler.evaluation_delay_duration", .longest("rules.queryOffset")),
        CortexSetting("limits.ruler_evaluation_delay_duration", .longest("rules.queryOffset")),
        CortexSetting("limits.ruler_query_offset", .longest("rules.queryOffset")),
        CortexSetting("limits.ruler_external_url", .fallback("rules.externalURL")),
        CortexSetting("\(tenantClient).alertmanager_url", .fallback("rules.alertmanagers")),
    ]

    private static let unused: [CortexSetting] = reasons.flatMap { reason, paths in
        paths.split(whereSeparator: \.isWhitespace).map {
            CortexSetting(String($0), .none(reason))
        }
    }

    /// The Cortex sections and keys that have no counterpart in Engram, as space-separated paths keyed by the reason.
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
        "blocks are in PostgreSQL: set `store.url`, and `store.objects` to keep old ones under a new prefix of a bucket":
            """
        blocks_storage storage common chunk_store table_manager store_gateway parquet_converter
        ingest_storage
        """,
        "clients ask queriers, which share their cores fairly among tenants":
            "frontend_worker query_scheduler query_range",
        "send rules with `engram rules push`, or put their files into `rules.directory`, in a folder for each tenant":
            "ruler_storage ruler.storage",
        "TLS is on if it has its files, and certificates are always checked":
            """
        server.grpc_tls_config.client_auth_type \(ingesterClient).tls_enabled
        \(ingesterClient).tls_insecure_skip_verify
        """,
        "URLs with `https` use TLS, and certificates are always checked for their hosts":
            alertmanagerClients("tls_enabled", "tls_server_name", "tls_insecure_skip_verify"),
        "certificates and keys are read from files; see docs/operation/tls.md":
            """
        server.http_tls_config.cert server.http_tls_config.key server.http_tls_config.client_ca
        server.grpc_tls_config.cert server.grpc_tls_config.key server.grpc_tls_config.client_ca
        """,
        "HTTP uses TLS 1.2 and 1.3, and calls between processes TLS 1.3":
            "server.tls_min_version server.tls_cipher_suites",
        "write user and password into the URLs of `rules.alertmanagers`":
            alertmanagerClients("basic_auth_username", "basic_auth_password"),
        "put a token into `rules.alertmanagerTokenFile`": alertmanagerClients("oauth2"),
        "set `https_proxy` or `http_proxy` in the environment": alertmanagerClients("proxy_url"),
        "there is no Alertmanager; run that of Prometheus":
            "alertmanager alertmanager_storage configs configdb",
        "set `tracing.endpoint`, or OpenTelemetry's variables": "tracing",
        "no statistics are sent anywhere": "usage_stats",
    ]

    /// Returns the space-separated paths of the given keys under both `rulerClient` and `tenantClient`.
    private static func alertmanagerClients(_ names: String...) -> String {
        names.map { "\(rulerClient).\($0) \(tenantClient).\($0)" }.joined(separator: " ")
    }

    private static let mode = Spelling(
        ours: { $0 == "false" ? "none" : "header" },
        cortex: { $0 == "none" ? "false" : "true" },
        form: .boolean
    )
}
