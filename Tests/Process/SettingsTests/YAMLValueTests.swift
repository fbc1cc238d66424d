import ClusterInterface
import MetricsModel
import Testing

@testable import ConfigurationText
@testable import Limits
@testable import Settings

/// The configuration, the overrides file and `engram convert` read YAML in the same way.
@Suite struct YAMLValueTests {
    private func convert(_ text: String, overrides: String? = nil) throws -> CortexConversion {
        try CortexConversion(
            of: CortexConversion.File(path: "FILE", bytes: Array(text.utf8)),
            overrides: overrides.map { CortexConversion.File(path: "FILE", bytes: Array($0.utf8)) },
            from: .cortex,
            overridesPath: "/o.yaml"
        )
    }

    private func limits(_ text: String) throws -> TenantLimits {
        try #require(try readOverrides("overrides: {a: {\(text)}}").limits["a"])
    }

    @Test(arguments: [
        ("max_global_series_per_user: 1_500_000", "max_global_series_per_user: 1500000"),
        ("ingestion_rate: 1_000.5", "ingestion_rate: 1001"),
        ("maxSeries: 0x10", "maxSeries: 16"),
        ("accept_ha_samples: yes", "accept_ha_samples: true"),
        ("reject_old_samples: on", "reject_old_samples: true"),
        ("ha_cluster_label: no", "ha_cluster_label: 'no'"),
        ("metric_relabel_configs: null", "metric_relabel_configs: []"),
        (
            "metric_relabel_configs: [{target_label: a, replacement: ~, source_labels: null}]",
            "metric_relabel_configs: [{target_label: a, replacement: ''}]"
        ),
        (
            "limits_per_label_set: [{label_set: null, limits: {max_series: 1_000}}]",
            "limits_per_label_set: [{label_set: {}, limits: {max_series: 1000}}]"
        ),
        (
            "query_rejection: {enabled: yes, query_attributes: ~}",
            "query_rejection: {enabled: true}"
        ),
    ])
    func `limits take the spellings of Go`(text: String, usual: String) throws {
        #expect(try limits(text) == limits(usual))
    }

    @Test func `the configuration takes the spellings of Go`() throws {
        let file = """
            distributor: {maxDecodedSize: 104_857_600, maxInflightRequests: 2_000}
            querier: {tenantFederation: off}
            rules: {externalLabels: {a: null, b: 'null', c: no}}
            ---
            """
        let yaml = try withFile(file) { try load(.engram, ["--config", $0]).effectiveYAML }
        for line in [
            "maxDecodedSize: 100MiB", "maxInflightRequests: 2000", "tenantFederation: false",
            #"externalLabels: "{\"b\":\"null\",\"c\":\"no\"}""#,
        ] {
            #expect(yaml.contains(line), "\(line)")
        }
    }

    @Test func `a conversion reads no as false, and null as not set`() throws {
        let conversion = try convert(
            """
            auth_enabled: no
            server: {http_listen_address: null, http_listen_port: 9_009}
            ingester: {lifecycler: {availability_zone: null}}
            distributor: {max_recv_msg_size: 104_857_600}
            tenant_federation: {enabled: yes}
            limits: {max_series_per_user: ~}
            """
        )
        let yaml = conversion.configuration
        #expect(yaml.contains("mode: none") && yaml.contains("tenantFederation: true"))
        #expect(yaml.contains(":9009") && yaml.contains("maxDecodedSize: 100MiB"))
        #expect(!yaml.contains("null") && !yaml.contains("zone"))
        #expect(conversion.leftOut == [])
    }

    @Test func `a conversion says which values it does not understand`() throws {
        #expect(
            try convert("auth_enabled: maybe\nquerier: {timeout: [1m]}").leftOut == [
                "auth_enabled in file FILE, line 1: expected true or false",
                "querier.timeout in file FILE, line 2: expected a single value",
            ]
        )
    }

    @Test(arguments: [("{<<: [", "]}"), ("[", "]")])
    func `aliases that multiply are refused in every file`(start: String, end: String) throws {
        let levels = (1...10).map { level in
            let aliases = Array(repeating: "*a\(level - 1)", count: 9).joined(separator: ", ")
            return "  a\(level): &a\(level) \(start)\(aliases)\(end)\n"
        }
        let text =
            "overrides:\n  a0: &a0 {x: 1}\n" + levels.joined()
            + "  b: {metric_relabel_configs: *a10}\n"
        let flag = "--limits-metric-relabel-configs"
        let messages = [
            try refusal(file: text).message,
            try refusal(.engram, [flag, text]).message,
            #expect(throws: ConfigurationError.self) { try readOverrides(text) }?
                .description,
            #expect(throws: ConfigurationError.self) { try convert(text) }?.description,
            #expect(throws: ConfigurationError.self) { try convert("", overrides: text) }?
                .description,
        ]
        for message in messages {
            #expect(
                message?.contains("counting those that aliases repeat") == true,
                "\(message ?? "")"
            )
        }
    }

    @Test func `messages are few and short, however long the names and values are`() throws {
        let long = String(repeating: "x", count: 100_000)
        let keys = (0..<6000).map { "k\($0): 1" }.joined(separator: ", ")
        let text = "? \(long)\n: {\(keys)}\nhttp: {listen: \(long)}\n"
        let lines = try refusal(file: text).message.split(separator: "\n")
        #expect(lines.count == 102 && lines.allSatisfy { $0.utf8.count < 500 })
        #expect(try refusal(file: "http: {listen: \(long)}").message.utf8.count < 500)
        let leftOut = try convert(text + "auth_enabled: true\n").leftOut
        #expect(leftOut.last == "and 1001 more keys" && leftOut.allSatisfy { $0.utf8.count < 500 })
    }

    @Test func `a second document is refused with its line`() throws {
        #expect(
            try refusal(file: "http: {}\n---\nhttp: {}\n").message
                == "file FILE: line 2, column 1: a second YAML document starts here; only one is allowed"
        )
    }
}
