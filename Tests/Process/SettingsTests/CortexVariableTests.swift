import Testing

@testable import Settings

/// What `engram convert` makes of `${NAME}` and `${NAME:default}`.
@Suite struct CortexVariableTests {
    @Test(arguments: [
        ("limits:\n  compactor_blocks_retention_period: ${KEEP:30d}", "limits.retention", "30d"),
        ("limits:\n  max_series_per_user: ${SERIES:1_000}", "limits.maxSeries", "1000"),
        ("auth_enabled: ${AUTH:false}", "auth.mode", "none"),
        ("limits:\n  ruler_query_offset: ${OFFSET:2m}", "rules.queryOffset", "2m"),
        (
            "ruler:\n  alertmanager_url: http://${HOST:alerts}:${PORT:9093}", "rules.alertmanagers",
            "http://alerts:9093"
        ),
    ])
    func `the default of a variable is used, and listed`(
        text: String,
        key: String,
        value: String
    ) throws {
        let conversion = try CortexConversion(text)
        #expect(conversion[key] == value)
        #expect(conversion.leftOut.count == 1)
        let advice = "so the default is used; for another value, set ENGRAM_"
        #expect(conversion.leftOut.first?.contains(advice) == true)
    }

    @Test(arguments: [
        ("limits:\n  compactor_blocks_retention_period: ${KEEP}", "ENGRAM_LIMITS_RETENTION"),
        ("limits:\n  reject_old_samples_max_age: $AGE", "ENGRAM_LIMITS_MAX_SAMPLE_AGE"),
        ("server:\n  http_listen_port: ${PORT}", "ENGRAM_HTTP_LISTEN"),
        ("ruler:\n  external_labels:\n    region: ${REGION}", "ENGRAM_RULES_EXTERNAL_LABELS"),
    ])
    func `without a default, the variable to set is named`(text: String, variable: String) throws {
        let conversion = try CortexConversion(text)
        #expect(!conversion.configuration.contains("$"))
        #expect(conversion.leftOut.count == 1)
        let advice = "files have no variables; set \(variable) in the environment"
        #expect(conversion.leftOut.first?.hasSuffix(advice) == true)
    }

    @Test func `variables in the limits of a tenant are listed too`() throws {
        let conversion = try CortexConversion(
            "",
            overrides: """
                overrides:
                  team:
                    max_series_per_user: ${SERIES:7}
                    ingestion_rate: ${RATE}
                """
        )
        #expect(conversion.overrides?.contains("maxSeries: 7") == true)
        #expect(conversion.overrides?.contains("ingestionRate") == false)
        #expect(
            conversion.leftOut == [
                "overrides.team.max_series_per_user in file b, line 3: files have no variables, "
                    + "so the default is used; for another value, edit the new file",
                "overrides.team.ingestion_rate in file b, line 4: files have no variables; "
                    + "edit the new file",
            ]
        )
    }

    @Test func `groups of regular expressions are not variables`() throws {
        let conversion = try CortexConversion(
            """
            limits:
              metric_relabel_configs:
                - {source_labels: [pod], regex: "(.*)-(.*)$", target_label: app, replacement: "${1}"}
            """
        )
        #expect(conversion["limits.metricRelabelConfigs"]?.contains("${1}") == true)
        #expect(conversion.leftOut == [])
    }
}
