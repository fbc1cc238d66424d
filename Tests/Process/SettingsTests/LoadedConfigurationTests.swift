import Testing

@testable import ConfigurationText
@testable import Settings

@Suite struct LoadedConfigurationTests {
    @Test func `the configuration in force reads back to the same settings`() throws {
        let variants: [(Executable, [String])] = [
            (.engram, []),
            (.engram, ["--data-directory=/a \"b\"\\c: #d", "--limits-promql-features="]),
            (
                .ingester,
                [
                    "--store-url=postgres://me@[::1]:5432/e?options=-c%20x", "--ring-zone=a",
                    "--telemetry-log-level=debug", "--rpc-listen=[::]:9021",
                ]
            ),
            (.distributor, ["--store-url=postgres://db/e"]),
            (
                .engram,
                [
                    "--auth-mode=token", "--auth-jwt-key-set=https://idp/keys",
                    "--auth-jwt-audience=a, b:c", "--auth-jwt-default-scopes=read,write",
                    "--auth-mesh-proxies=::6,10.0.0.0/8",
                    "--auth-mesh-identities=spiffe://c/ns/{tenant}/* {tenant} read,spiffe://c/* a|b write",
                ]
            ),
            (
                .querier,
                [
                    "--store-url=postgres://db/e",
                    "--limits-promql-features=promql-duration-expr,type-and-unit-labels",
                ]
            ),
        ]
        for (executable, arguments) in variants {
            let loaded = try load(executable, arguments)
            try withFile(loaded.effectiveYAML) { path in
                let again = try load(executable, ["--config", path])
                for key in ConfigurationKey.all {
                    #expect(
                        key.property.text(again.settings) == key.property.text(loaded.settings),
                        "\(key.name) in \(loaded.effectiveYAML)"
                    )
                }
            }
        }
    }

    @Test func `passwords of Alertmanagers are masked`() throws {
        let loaded = try load(.engram, ["--rules-alertmanagers=http://me:hunter2@am:9093"])
        #expect(loaded.effectiveYAML.contains("alertmanagers: \"http://me:***@am:9093\""))
    }

    @Test func `passwords are masked`() throws {
        let url = "postgres://me:hunter2@db/e?sslpassword=hunter3"
        let loaded = try load(.querier, environment: ["ENGRAM_STORE_URL": url])
        #expect(!loaded.effectiveYAML.contains("hunter"))
        #expect(
            loaded.effectiveYAML.contains(
                """
                store:
                  url: "postgres://me:***@db/e?sslpassword=***"  \
                # environment variable ENGRAM_STORE_URL
                  urlFile: ""
                  passwordFile: ""
                  poolSize: 4

                """
            )
        )
        #expect(loaded.settings.store.url.connectionText == url)
    }

    @Test func `what was changed and the defaults can be shown alone`() throws {
        let loaded = try load(
            .distributor,
            [
                "--store-url=postgres://db/e", "--limits-late-window=24h",
                "--limits-max-label-value-length=9",
            ]
        )
        #expect(
            loaded.changes.yaml == """
                store:
                  url: "postgres://db/e"  # flag --store-url
                limits:
                  maxLabelValueLength: 9  # flag --limits-max-label-value-length

                """
        )
        #expect(loaded.defaults.yaml.contains("maxLabelValueLength: 2048\n"))
        #expect(!loaded.defaults.yaml.contains("#"))
    }

    @Test func `a value that overrides the lower default of a small process is a change`() throws {
        let flags = ["--process-memory=16GiB", "--querier-max-memory=8GiB"]
        let loaded = try load(.querier, ["--store-url=postgres://db/e"] + flags)
        #expect(loaded.defaults.yaml.contains("maxMemory: 8589934592\n"))
        #expect(loaded.changes.yaml.contains("# flag --querier-max-memory"))
    }

    @Test func `only the keys of the executable are shown, by section`() throws {
        let yaml = try load(.distributor, ["--store-url=postgres://db/e"]).effectiveYAML
        let sections = yaml.split(separator: "\n").filter { !$0.hasPrefix(" ") }
        #expect(
            sections == [
                "http:", "rpc:", "process:", "data:", "store:", "auth:", "ring:", "distributor:",
                "haTracker:",
                "limits:", "telemetry:", "tracing:",
            ]
        )
    }
}
