import Testing

@testable import ConfigurationText
@testable import Settings

/// `engram convert` finds out what kind of file it has.
@Suite struct CortexFileKindTests {
    @Test(arguments: [
        ("multitenancy_enabled: true", "multitenancy_enabled"),
        ("common: {storage: {backend: s3}}", "common"),
        ("ingester: {ring: {replication_factor: 3}}", "ingester.ring"),
    ])
    func `a file of Mimir is recognised by its keys`(text: String, key: String) throws {
        let recognised = try CortexConversion(text)
        let declared = try CortexConversion(text, from: .mimir)
        #expect(recognised.configuration == declared.configuration)
        #expect(recognised["limits.maxGlobalSeries"] == "150000")
        #expect(recognised.originNote == "Read as a file of Mimir, because it has the key \(key).")
        #expect(declared.originNote == nil)
    }

    @Test func `keys that contradict the flag or each other give a hint`() throws {
        let mixed = try CortexConversion("auth_enabled: true\ncommon: {}\n")
        #expect(mixed["limits.maxSeries"] == "5000000")
        #expect(mixed.originNote?.hasSuffix("pass --mimir.") == true)
        let flagged = try CortexConversion("auth_enabled: true", from: .mimir)
        #expect(flagged["limits.maxGlobalSeries"] == "150000")
        #expect(flagged.originNote?.hasSuffix("drop --mimir.") == true)
        let plain = try CortexConversion("auth_enabled: true")
        #expect(plain.originNote == nil)
    }

    private static let configMap = """
        apiVersion: v1
        kind: ConfigMap
        data:
          cortex.yaml: |
            auth_enabled: false
        """

    @Test(arguments: [
        (configMap, "this is a ConfigMap of Kubernetes"),
        ("kind: Secret\nstringData: {}", "this is a Secret of Kubernetes"),
        (
            "config: {auth_enabled: false}\ningester: {replicas: 3}",
            "these are the values of a Helm"
        ),
        ("mimir: {structuredConfig: {}}", "these are the values of a Helm"),
        ("overrides: {a: {ingestion_rate: 5}}", "this is a runtime configuration"),
        ("scrape_configs: []", "it has no section of Cortex or Mimir"),
    ])
    func `another kind of file is refused as what it is`(text: String, reason: String) {
        let error = #expect(throws: ConfigurationError.self) { try CortexConversion(text) }
        #expect(error?.description.hasPrefix("file a: \(reason)") == true)
    }

    @Test func `a ConfigMap is refused as the runtime configuration too`() {
        let error = #expect(throws: ConfigurationError.self) {
            try CortexConversion("", overrides: Self.configMap)
        }
        #expect(error?.description.hasPrefix("file b: this is a ConfigMap") == true)
    }
}
