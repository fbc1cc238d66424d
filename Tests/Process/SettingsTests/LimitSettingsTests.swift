import ClusterInterface
import Foundation
import Testing

@testable import ConfigurationText
@testable import Limits
@testable import Machine
@testable import Settings

@Suite struct LimitSettingsTests {
    @Test func `the file is read at start and by check-config`() throws {
        try withFile("overrides: {a: {lateWindow: 1h}}\n") { path in
            let loaded = try load(.engram, ["--limits-overrides-file=\(path)"])
            #expect(loaded.overrides.limits["a"]?.lateWindowMilliseconds == 3_600_000)
            #expect(loaded.overrides.content?.count == 33)
        }
        #expect(try load().overrides.limits.isEmpty)
        try withFile("overrides: {a: {lateWindow: never}}\n") { path in
            for arguments in [[], ["--check-config"]] {
                let refused = try refusal(
                    .engram,
                    ["--limits-overrides-file=\(path)"] + arguments
                )
                #expect(refused.message.contains("overrides.a.lateWindow: \"never\" from file"))
                #expect(refused.code == .configuration)
            }
        }
        let missing = try refusal(.engram, ["--limits-overrides-file=/nonexistent/o.yaml"])
        #expect(
            missing.message
                == "cannot read the file /nonexistent/o.yaml: No such file or directory"
        )
    }

    @Test func `the configuration takes the names and forms of the overrides file`() throws {
        let file = """
            limits:
              max_series_per_user: 5e+06
              ingestion_rate: 0
              max_cache_freshness: 10m
              query_rejection: {enabled: true, query_attributes: [{regex: a}]}
              drop_labels: [replica]
              metric_relabel_configs:
                - {source_labels: [__name__], regex: go_.*, action: drop}
            """
        try withFile(file) { path in
            let loaded = try load(.engram, ["--config", path])
            let limits = loaded.settings.limits
            #expect(limits.maxSeries == 5_000_000 && limits.queryRejection.isEnabled)
            #expect(limits.dropLabels == ["replica"] && limits.metricRelabelConfigs.count == 1)
            #expect(loaded.sources["limits.maxSeries"] == .file(path: path, line: 2))
            #expect(
                loaded.warnings.map(\.key) == [
                    "limits.ingestion_rate", "limits.max_cache_freshness",
                ]
            )
            // A flag overrides the file, whichever name the file uses for the limit.
            let flag = try load(.engram, ["--config", path, "--limits-max-series", "3"])
            #expect(flag.settings.limits.maxSeries == 3)
        }
        let refused = try refusal(.engram, file: "limits: {maxSeries: 1, max_series: 2}\nhtp: 1\n")
        #expect(
            refused.message
                == "2 mistakes\n  key limits.max_series is set again in file FILE, line 1\n"
                + "  unknown key htp in file FILE, line 2"
        )
    }

    @Test func `an operator's runtime file passes unchanged`() throws {
        let folder = URL(filePath: #filePath).deletingLastPathComponent()
        let path = folder.appending(path: "Cortex/runtime.yaml").path
        let loaded = try load(
            .distributor,
            [
                "--limits-overrides-file", path, "--store-url", "postgres://db/e",
            ]
        )
        let limits = loaded.overrides.limits
        #expect(limits.keys.sorted() == ["batch", "games", "payments", "search", "web"])
        let payments = try #require(limits["payments"])
        #expect(payments.ingestionRate == 1_000_000 && payments.ingestionBurstSize == 2_000_000)
        #expect(payments.maxSeries == 0 && payments.maxGlobalSeries == 8_000_000)
        #expect(payments.maxSeriesPerMetric == 50_000, "merged")
        #expect(payments.retentionMilliseconds == Int64(365 * 86_400_000))
        #expect(payments.acceptHASamples && payments.metricRelabelConfigs.count == 1)
        #expect(limits["search"]?.maxMetadataLength == 1024)
        #expect(limits["search"]?.queryRejection.rules.count == 1)
        #expect(limits["batch"]?.maxExemplars == 0)
        #expect(limits["batch"]?.maxSampleAgeMilliseconds == Int64(3 * 86_400_000))
        #expect(limits["games"]?.ingestionRate == 0)
        #expect(
            loaded.warnings.map { $0.key.split(separator: ".").last } == [
                "max_fetched_chunks_per_query", "max_query_length", "max_query_parallelism",
                "store_gateway_tenant_shard_size",
                "ingestion_rate", "max_metadata_length", "ingestion_rate", "ingestion_burst_size",
                "ingester_limits", "ingester_stream_chunks_when_using_blocks", "multi_kv_config",
            ]
        )
    }
}
