import ClusterInterface
import Testing

@testable import ConfigurationText
@testable import Limits
@testable import Machine

@Suite struct TenantOverridesTests {
    /// Reads the text of a file.
    static func read(
        _ text: String,
        defaults change: (inout TenantLimits) -> Void = { _ in },
        for executable: Executable = .engram
    ) throws(ConfigurationError) -> TenantOverrides {
        var defaults = TenantLimits()
        change(&defaults)
        return try TenantOverrides(
            path: "FILE",
            bytes: Array(text.utf8),
            defaults: defaults,
            executable: executable
        )
    }

    private static func message(of text: String) -> String {
        do {
            _ = try read(text)
        } catch {
            #expect(error.exitCode == .configuration)
            return error.description
        }
        return "accepted"
    }

    @Test func `a tenant has the limits of the file, and defaults for the others`() throws {
        let overrides = try Self.read(
            """
            overrides:
              team-a:
                lateWindow: 3650d
                promqlFeatures: [promql-experimental-functions, promql-duration-expr]
                maxExemplars: 100
              123:
                retention: 30d
            """
        ) {
            $0.maxLabelNamesPerSeries = 7
        }
        let team = try #require(overrides.limits["team-a"])
        #expect(team.lateWindowMilliseconds == 3650 * 86_400_000)
        #expect(team.promqlFeatures == ["promql-experimental-functions", "promql-duration-expr"])
        #expect(team.maxExemplars == 100)
        #expect(team.maxLabelNamesPerSeries == 7)
        #expect(overrides.limits["123"]?.retentionMilliseconds == Int64(30 * 86_400_000))
        #expect(overrides.limits.count == 2)
        #expect(overrides.defaults.lateWindowMilliseconds == 86_400_000)
    }

    /// A value other than the default.
    private static func value(of key: LimitKey) throws -> String {
        let values = [
            "1", "2", "48h", "promql-duration-expr", "local",
            "[{label_set: {a: b}, limits: {max_series: 1}}]", "[a]", "[{action: drop}]", "true",
            "{enabled: true}", "false", "NoTranslation", "[{selector: up, period: 2d}]",
        ]
        return try #require(
            values.first { value in
                let limits = try? read("overrides: {a: {\(key.name): \(value)}}").limits["a"]
                return limits != nil && limits != TenantLimits()
            }
        )
    }

    @Test(arguments: LimitKey.all.map(\.name))
    func `every limit is accepted under each of its names`(name: String) throws {
        let key = try #require(LimitKey.named(name))
        let value = try Self.value(of: key)
        let expected = try Self.read("overrides: {a: {\(name): \(value)}}").limits
        for spelling in key.definition.names {
            let found = try Self.read("overrides: {a: {\(spelling): \(value)}}").limits
            #expect(found == expected, "\(spelling)")
        }
    }

    @Test func `every property of a tenant's limits has a definition`() throws {
        func properties(_ limits: TenantLimits) -> [String: String] {
            Mirror(reflecting: limits).children.reduce(into: [:]) {
                $0[$1.label ?? ""] = String(describing: $1.value)
            }
        }
        let defaults = properties(TenantLimits())
        var defined: Set<String> = []
        for key in LimitKey.all {
            var limits = TenantLimits()
            try key.property.assign(Self.value(of: key), &limits)
            defined.formUnion(properties(limits).filter { defaults[$0.key] != $0.value }.keys)
        }
        #expect(defined == Set(defaults.keys))
    }

    @Test(arguments: [
        ("maxLabelNamesPerSeries", "max_label_names_per_series"),
        ("maxLabelNameLength", "max_label_name_length"),
        ("maxLabelValueLength", "max_label_value_length"),
        ("maxLabelsSize", "max_labels_size_bytes"),
        ("lateWindow", "out_of_order_time_window"), ("lateWindow", "late_window"),
        ("creationGracePeriod", "creation_grace_period"),
        ("retention", "compactor_blocks_retention_period"), ("maxExemplars", "max_exemplars"),
        ("promqlFeatures", "promql_features"), ("maxSampleAge", "max_sample_age"),
        ("ingestionRate", "ingestion_rate"), ("ingestionBurstSize", "ingestion_burst_size"),
        ("ingestionRateStrategy", "ingestion_rate_strategy"),
        ("maxSeries", "max_series_per_user"), ("maxGlobalSeries", "max_global_series_per_user"),
        ("maxSeriesPerMetric", "max_series_per_metric"),
        ("maxGlobalSeriesPerMetric", "max_global_series_per_metric"),
        ("ingestionTenantShardSize", "ingestion_tenant_shard_size"),
        ("limitsPerLabelSet", "limits_per_label_set"), ("dropLabels", "drop_labels"),
        ("metricRelabelConfigs", "metric_relabel_configs"),
        ("acceptHaSamples", "accept_ha_samples"), ("haClusterLabel", "ha_cluster_label"),
        ("haReplicaLabel", "ha_replica_label"), ("haMaxClusters", "ha_max_clusters"),
    ])
    func `the names of Cortex are accepted`(name: String, spelling: String) throws {
        #expect(LimitKey.named(spelling)?.name == name)
    }

    @Test(arguments: [
        "", "# nothing\n", "overrides:\n", "overrides: {}\n", "overrides: ~\n", "null\n",
    ])
    func `a file without tenants is valid`(text: String) throws {
        #expect(try Self.read(text).limits.isEmpty)
    }

    @Test func `a tenant without limits has the defaults`() throws {
        #expect(try Self.read("overrides:\n  a:\n  b: {}\n").limits["a"] == TenantLimits())
    }

    private static let duration = "expected a duration from 0 to 3650d"
    static let features =
        "expected a list, separated by commas, of promql-experimental-functions, "
        + "promql-duration-expr, promql-extended-range-selectors, promql-binop-fill-modifiers, "
        + "promql-delayed-name-removal, type-and-unit-labels, use-start-timestamps"
    private static let tenant = "expected 1 to 150 letters, digits and characters of !-_.*'()"
    private static let limits = LimitKey.all.map(\.name).joined(separator: ", ")

    /// Invalid files, each with the two parts of its error message: where the mistake is, and what is accepted there.
    private static let mistakes: [(String, String, String)] = [
        (
            "overrides:\n  a:\n    lateWindow: 11y\n",
            "overrides.a.lateWindow: \"11y\" from file FILE, line 3 is refused: ", duration
        ),
        (
            "overrides:\n  a:\n    late_window: 3651d\n",
            "overrides.a.late_window: \"3651d\" from file FILE, line 3 is refused: ",
            duration
        ),
        (
            "overrides: {a: {max_label_names_per_series: 0}}\n",
            "overrides.a.max_label_names_per_series: \"0\" from file FILE, line 1 is refused: ",
            "expected a whole number from 1 to 1000"
        ),
        (
            "overrides: {a: {promqlFeatures: [no-such]}}\n",
            "overrides.a.promqlFeatures: \"no-such\" from file FILE, line 1 is refused: ", features
        ),
        (
            "overrides: {a: {promqlFeatures: [{b: c}]}}\n",
            "overrides.a.promqlFeatures: \"a list\" from file FILE, line 1 is refused: ", features
        ),
        (
            "overrides: {a: {lateWindow: [1h]}}\n",
            "overrides.a.lateWindow: \"a list\" from file FILE, line 1 is refused: ", duration
        ),
        (
            "overrides: {a: {lateWindow: {b: 1h}}}\n",
            "overrides.a.lateWindow: \"a mapping\" from file FILE, line 1 is refused: ", duration
        ),
        (
            "overrides: {a: {lateWindow: }}\n",
            "overrides.a.lateWindow: \"\" from file FILE, line 1 is refused: ", duration
        ),
        (
            "overrides:\n  a:\n    lateWindo: 1h\n",
            "unknown limit overrides.a.lateWindo in file FILE, line 3; ", "did you mean lateWindow?"
        ),
        (
            "overrides:\n  a:\n    overridesFile: b\n",
            "unknown limit overrides.a.overridesFile in file FILE, line 3; ",
            "expected one of \(limits)"
        ),
        (
            "overrides:\n  a:\n    late_window: 1h\n    lateWindow: 1h\n",
            "key overrides.a.lateWindow is set again in file FILE, line 4", ""
        ),
        (
            "overrides:\n  a b:\n    lateWindow: 1h\n",
            "overrides: \"a b\" from file FILE, line 2 is refused: ", tenant
        ),
        (
            "overrides:\n  __markers__: {}\n",
            "overrides: \"__markers__\" from file FILE, line 2 is refused: ", tenant
        ),
        (
            "overrides: {a: {}, a: {}}\n", "file FILE: line 1, column 20: ",
            #"the key "a" is already set in line 1"#
        ),
        (
            "overides: {}\n", "unknown key overides in file FILE, line 1; ",
            "did you mean overrides?"
        ),
        ("- a\n", "file FILE: line 1: ", "expected names with values below the file"),
        ("overrides: [a]\n", "file FILE: line 1: ", "expected names with values below overrides"),
        (
            "overrides: {a: 1}\n", "file FILE: line 1: ",
            "expected names with values below overrides.a"
        ),
        (
            "overrides: {[a]: {}}\n", "file FILE: line 1, column 13: ",
            "a key must be a text, not a list or a mapping"
        ),
        ("a: 'unfinished\n", "file FILE: line 2, column 1: found unexpected end of stream", ""),
    ]

    @Test(arguments: mistakes)
    func `a mistake is named with file, tenant, limit, value and what is accepted`(
        text: String,
        place: String,
        accepted: String
    ) {
        #expect(Self.message(of: text) == place + accepted)
    }

    @Test func `messages repeat only the start of a long text`() {
        // YAML limits names to 1024 characters, unless they follow a question mark.
        let long = String(repeating: "9", count: 100_000)
        for text in ["{a: {lateWindow: \(long)}}", "{a: {? \(long) : 1}}", "{? \(long) : {}}"] {
            let message = Self.message(of: "overrides: \(text)\n")
            #expect(message.contains("99…"))
            #expect(message.utf8.count < 2000)
        }
    }

    @Test func `bytes that are not UTF-8 are refused`() {
        let reason = "line 1, byte 2 of the file: 0xFF is not UTF-8 text; save the file as UTF-8"
        #expect(throws: ConfigurationError.fileMalformed(path: "F", reason: reason)) {
            try TenantOverrides(
                path: "F",
                bytes: [0x61, 0xff],
                defaults: TenantLimits(),
                executable: .engram
            )
        }
    }

    @Test func `the limits in force are written as they are read, with and without defaults`()
        throws
    {
        let overrides = try Self.read(
            """
            overrides:
              team-b: {late_window: 48h, max_label_names_per_series: 60}
              null-team: {promqlFeatures: [promql-duration-expr, type-and-unit-labels]}
              nothing: {}
            """
        )
        #expect(
            overrides.yaml() == """
                overrides:
                  null-team:
                    promqlFeatures: "promql-duration-expr,type-and-unit-labels"
                  team-b:
                    maxLabelNamesPerSeries: 60
                    lateWindow: 2d

                """
        )
        #expect(
            overrides.yaml(onlyDifferences: true) == """
                overrides:
                  null-team:
                    promqlFeatures: "promql-duration-expr,type-and-unit-labels"
                  team-b:
                    lateWindow: 2d

                """
        )
        let again = try Self.read(overrides.yaml())
        #expect(again.limits["team-b"] == overrides.limits["team-b"])
        #expect(again.yaml() == overrides.yaml())
        #expect(try Self.read("").yaml() == "overrides: {}\n")
    }

    @Test func `the limits in force can be written with the names of Cortex`() throws {
        let overrides = try Self.read(
            """
            overrides: {a: {lateWindow: 48h, ingestionRate: 5}}
            hardOverrides: {a: {ingestionRate: 9}}
            apiAllowedLimits: [lateWindow]
            """
        )
        let yaml = overrides.yaml(names: .cortex)
        #expect(
            yaml == """
                overrides:
                  a:
                    out_of_order_time_window: 2d
                    ingestion_rate: 5
                hard_overrides:
                  a:
                    ingestion_rate: 9
                api_allowed_limits: [out_of_order_time_window]

                """
        )
        #expect(try Self.read(yaml).yaml() == overrides.yaml())
        let defaults = overrides.defaultsYAML(names: .cortex)
        #expect(defaults.hasPrefix("limits:\n  "))
        #expect(defaults.contains("  out_of_order_time_window: 24h\n"))
        #expect(overrides.defaultsYAML().contains("  lateWindow: 24h\n"))
    }

    @Test func `programs get the names of Cortex, and values with types`() throws {
        let overrides = try Self.read(
            "overrides: {a: {late_window: 48h, promqlFeatures: promql-duration-expr}}",
            for: .querier
        )
        let own = overrides.values(of: "a", onlyOverrides: true)
        #expect(own.map(\.name) == ["out_of_order_time_window", "promql_features"])
        #expect(own.map(\.value) == [.text("2d"), .list(["promql-duration-expr"])])
        #expect(overrides.values(of: "b", onlyOverrides: true).isEmpty)
        // The list lacks the limits that only distributors use, because a querier does not know their defaults.
        let all = overrides.values(of: "b", onlyOverrides: false)
        #expect(
            all.map(\.name) == [
                "ingestion_tenant_shard_size", "promql_features",
                "compactor_blocks_retention_period", "retention_rules", "retention_change_delay",
                "max_query_lookback", "max_query_length",
                "max_fetched_series_per_query", "max_samples_per_query", "max_points_per_series",
                "max_query_response_size", "max_concurrent_queries",
                "max_outstanding_requests_per_tenant", "query_rejection", "block_reads",
                "record_services", "tenant_weight",
                "ruler_max_rule_groups_per_tenant", "ruler_max_rules_per_rule_group",
                "ruler_external_labels", "ruler_min_rule_evaluation_interval",
                "ruler_max_rule_evaluation_results",
                "rule_federation",
            ]
        )
        #expect(all.prefix(4).map(\.value) == [.number(0), .list([]), .text("0"), .json("[]")])
        let single = try Self.read("").values(of: "a", onlyOverrides: false)
        #expect(single.count == LimitKey.all.count)
        #expect(single.first?.name == "max_label_names_per_series")
        #expect(single.first?.value == .number(60))
    }

    @Test func `programs get boolean limits as booleans`() throws {
        let overrides = try Self.read("overrides: {a: {accept_ha_samples: true}}")
        #expect(overrides.limits["a"]?.acceptHASamples == true)
        let values = overrides.values(of: "a", onlyOverrides: true)
        #expect(values.map(\.name) == ["accept_ha_samples"])
        #expect(values.map(\.value) == [.boolean(true)])
        #expect(throws: ConfigurationError.self) {
            try Self.read("overrides: {a: {haReplicaLabel: __name__}}")
        }
    }

    @Test func `ten thousand tenants are read`() throws {
        let lines = (0..<10_000).map { "  tenant-\($0): {lateWindow: \($0 + 1)s}\n" }
        let overrides = try Self.read("overrides:\n" + lines.joined())
        #expect(overrides.limits.count == 10_000)
        #expect(overrides.limits["tenant-9999"]?.lateWindowMilliseconds == 10_000_000)
    }
}
