import ConfigurationText
import Settings
import Testing

/// Hints for the usual mistakes of new users.
@Suite struct ConfigurationHintTests {
    @Test func `a flag for the port leads to the listen address`() {
        let error = #expect(throws: ConfigurationError.self) {
            _ = try Configuration.load(
                executable: .engram,
                arguments: ["--port", "1"],
                environment: [:]
            )
        }
        #expect(error?.description == "unknown flag --port; did you mean --http-listen HOST:PORT?")
    }

    @Test func `a configuration of Prometheus is recognised`() {
        let error = ConfigurationError.unknownKey(
            key: "scrape_configs",
            source: .file(path: "prometheus.yml", line: 1),
            suggestion: nil
        )
        #expect(error.description.contains("Engram does not scrape"))
    }
}
