import ClusterInterface
import Foundation
import TestSupport
import Testing

@testable import Assembly
@testable import ConfigurationText
@testable import Limits
@testable import Settings

@Suite struct CortexConversionTests {
    private static func file(_ name: String) throws -> CortexConversion.File {
        let path = Checkout.file("Tests/Process/SettingsTests/Cortex/\(name)")
        return CortexConversion.File(path: name, bytes: [UInt8](try Data(contentsOf: path)))
    }

    @Test func `an operator's files become a configuration that all processes accept`() throws {
        let conversion = try CortexConversion(
            of: Self.file("cortex.yaml"),
            overrides: Self.file("runtime.yaml"),
            from: .cortex,
            overridesPath: "overrides.yaml"
        )
        let overrides = try #require(conversion.overrides)
        try withFile(overrides) { overridesPath in
            let text = conversion.configuration.replacing(
                "overridesFile: overrides.yaml",
                with: "overridesFile: \(overridesPath)"
            )
            try withFile(text) { path in
                for executable in Executable.allCases {
                    let store = executable == .engram ? [] : ["--store-url", "postgres://db/e"]
                    let loaded = try load(executable, ["--config", path] + store)
                    #expect(loaded.warnings.isEmpty, "\(loaded.warnings)")
                    #expect(loaded.overrides.limits.count == 5)
                    #expect(loaded.settings.auth.mode == .header)
                }
                let loaded = try load(
                    .distributor,
                    ["--config", path, "--store-url", "postgres://db/e"]
                )
                let settings = loaded.settings
                #expect(settings.http.listen.port == 8080)
                #expect(loaded.effectiveYAML.contains("maxInflightRequests: 2000"))
                #expect(loaded.effectiveYAML.contains("failoverTimeout: 45s"))
                #expect(settings.limits.maxLabelNamesPerSeries == 40)
                #expect(settings.limits.maxSeries == 5_000_000, "the default of Cortex")
                #expect(!settings.limits.sharesIngestionRate)
                let games = loaded.overrides.limits["games"]
                #expect(games?.blockWrites == true, "a rate of 0 lets nothing pass in Cortex")
                #expect(games?.ingestionRate == 25_000)
                let querier = try load(
                    .querier,
                    ["--config", path, "--store-url", "postgres://db/e"]
                )
                #expect(!querier.settings.roles.querier.allowsFederation)
                #expect(querier.effectiveYAML.contains("maxSamples: 50000000"))
            }
        }
        #expect(
            conversion.added == [
                "limits.ingestionRate: 25000", "limits.ingestionBurstSize: 50000",
                "limits.ingestionRateStrategy: local", "limits.maxSeries: 5000000",
                "limits.maxSeriesPerMetric: 50000", "limits.maxOutstandingRequestsPerTenant: 100",
            ]
        )
        for part in [
            "target in file cortex.yaml, line 2: each role is a program",
            "memberlist in file cortex.yaml, line 37: the ring",
            "ingester.lifecycler.availability_zone in file cortex.yaml, line 30: files have no variables; "
                + "set ENGRAM_RING_ZONE", "blocks_storage in file cortex.yaml",
            "limits.max_cache_freshness in file cortex.yaml",
            "ingester.lifecycler.join_after in file",
            "overrides.web.max_query_parallelism in file runtime.yaml, line 13 and 3 more places",
        ] {
            #expect(conversion.leftOut.contains { $0.hasPrefix(part) }, "\(part)")
        }
        #expect(!conversion.leftOut.joined().contains("not-a-real-secret"))
    }

    @Test func `an empty configuration has what Cortex or Mimir do by default`() throws {
        let cortex = try CortexConversion("")
        #expect(cortex.configuration.contains("auth:\n  mode: header\n"))
        #expect(cortex.configuration.contains("tenantFederation: false\n"))
        #expect(cortex.overrides == nil && cortex.leftOut.isEmpty)
        let mimir = try CortexConversion("multitenancy_enabled: false\n", from: .mimir)
        #expect(mimir.configuration.contains("mode: none\n"))
        #expect(mimir.configuration.contains("maxGlobalSeries: 150000\n"))
        #expect(!mimir.configuration.contains("maxSeries:"))
    }

    @Test func `what cannot be translated is listed with its place`() throws {
        let conversion = try CortexConversion(
            """
            server: {http_listen_port: 80, http_listen_address: "::1"}
            querier: {timeout: soon, shuffle: 1}
            distributor: {max_recv_msg_size: 1048576}
            limits: {max_series_per_user: many, speed: 5, ingestion_rate: 0}
            """,
            overrides: "overrides: {a: {speed: 1, max_series_per_user: 7}}\n"
        )
        #expect(conversion.configuration.contains("listen: \"[::1]:80\""))
        #expect(conversion.configuration.contains("blockWrites: true"))
        #expect(conversion.overrides?.contains("maxSeries: 7") == true)
        for part in [
            "querier.timeout in file a, line 2: querier.timeout does not accept its value",
            "querier.shuffle in file a, line 2: there is no such setting",
            "distributor.maxDecodedSize: \"1MiB\" from file a, line 3 is refused: expected at least",
            "limits.max_series_per_user: \"many\" from file a, line 4 is refused",
            "unknown key limits.speed in file a, line 4",
            "unknown limit overrides.a.speed in file b, line 1",
        ] {
            #expect(
                conversion.leftOut.contains { $0.hasPrefix(part) },
                "\(part) \(conversion.leftOut)"
            )
        }
    }

    @Test(arguments: ["- a\n", "a: [\n"])
    func `a file without sections is refused`(text: String) {
        #expect(throws: ConfigurationError.self) { try CortexConversion(text) }
    }
}
