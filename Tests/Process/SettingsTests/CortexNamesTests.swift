import Testing

@testable import ConfigurationText
@testable import Settings

/// `/config` with the names of Cortex.
@Suite struct CortexNamesTests {
    @Test func `values stand below the sections of Cortex, and are written as there`() throws {
        let loaded = try load(
            .engram,
            [
                "--auth-mode=header", "--http-listen=[::1]:8080", "--telemetry-log-level=warning",
                "--distributor-max-decoded-size=64MiB", "--ha-tracker-failover-timeout=45s",
                "--limits-max-series=7", "--rules-alertmanagers=http://me:hunter2@am:9093",
                "--querier-cache-size=1000",
            ]
        )
        #expect(
            loaded.changes.cortexYAML == """
                # Settings that Cortex does not have are left out; without names=cortex, all are here.
                auth_enabled: true  # flag --auth-mode
                distributor:
                  ha_tracker:
                    ha_tracker_failover_timeout: 45s  # flag --ha-tracker-failover-timeout
                  max_recv_msg_size: 67108864  # flag --distributor-max-decoded-size
                limits:
                  max_series_per_user: 7  # flag --limits-max-series
                ruler:
                  alertmanager_url: "http://me:***@am:9093"  # flag --rules-alertmanagers
                server:
                  http_listen_address: "::1"  # flag --http-listen
                  http_listen_port: 8080  # flag --http-listen
                  log_level: warn  # flag --telemetry-log-level

                """
        )
        let defaults = loaded.defaults.cortexYAML
        #expect(defaults.contains("\n  ingestion_rate: 0  # means no limit\n"))
        #expect(defaults.contains("\nauth_enabled: false\n"))
        #expect(defaults.contains("\n  drop_labels: []\n"))
        #expect(defaults.contains("\n  external_labels: {}\n"))
    }

    @Test func `engram convert understands what is shown`() throws {
        // For these limits, 0 means something else in Cortex and the conversion would translate it, so set them to 5.
        let limits = ["ingestion-rate", "ingestion-burst-size", "max-exemplars"].map {
            "--limits-\($0)=5"
        }
        let lists = [
            #"--limits-drop-labels=["pod","node"]"#,
            "--limits-promql-features=promql-experimental-functions",
            #"--limits-metric-relabel-configs=[{"regex":"a.*","action":"labeldrop"}]"#,
        ]
        let loaded = try load(.engram, ["--telemetry-log-format=json"] + limits + lists)
        let conversion = try CortexConversion(
            of: .init(path: "a", bytes: Array(loaded.inForce.cortexYAML.utf8)),
            overrides: nil,
            from: .cortex,
            overridesPath: ""
        )
        #expect(conversion.added.isEmpty && conversion.leftOut.isEmpty, "\(conversion.leftOut)")
        let again = try withFile(conversion.configuration) { try load(.engram, ["--config", $0]) }
        #expect(Self.values(again) == Self.values(loaded))
    }

    /// The configuration as Cortex YAML, without the trailing comments that say where each value comes from.
    private static func values(_ configuration: LoadedConfiguration) -> String {
        configuration.inForce.cortexYAML.replacing(#/ +# .*/#, with: "")
    }
}
