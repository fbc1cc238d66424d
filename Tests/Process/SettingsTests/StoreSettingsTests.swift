import ConfigurationText
import Testing

@testable import Settings

@Suite struct StoreSettingsTests {
    private static let url = "postgres://engram:hidden@db/engram"

    @Test(arguments: [url, url + "\n", "\u{FEFF}" + url + "\r\n"])
    func `the URL comes from a file, unless it is set itself`(text: String) throws {
        try withFile(text) { path in
            let variables = ["ENGRAM_STORE_URL_FILE": path]
            let loaded = try load(.querier, environment: variables)
            #expect(loaded.settings.store.url == .postgres(uri: Self.url))
            #expect(!loaded.effectiveYAML.contains("hidden"))
            let other = try load(.querier, ["--store-url=postgres://other"], environment: variables)
            #expect(try other.settings.store.credentials().url == nil)
            let flag = try load(
                .querier,
                ["--store-url-file", path],
                environment: ["ENGRAM_STORE_URL": "postgres://other"]
            )
            #expect(flag.settings.store.url == .postgres(uri: Self.url))
        }
    }

    @Test func `a file without a URL is refused, and is not shown`() throws {
        let message = try withFile("hidden") {
            try refusal(.querier, ["--store-url-file", $0]).message
        }
        #expect(message.contains("has no URL") && !message.contains("hidden"))
        #expect(try refusal(.engram, ["--store-password-file", "/none"]).message.contains("/none"))
    }
}
