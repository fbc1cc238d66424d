import AsyncHTTPClient
import Testing

@testable import OutgoingHTTP

@Suite struct ProxyVariablesTests {
    private static let choices: [(String, [String: String], String?)] = [
        ("http://db", ["http_proxy": "http://p:3128"], "p:3128"),
        ("http://db", ["HTTP_PROXY": "p:3128"], "p:3128"),
        ("https://db", ["http_proxy": "http://p:3128"], nil),
        ("https://db", ["https_proxy": "http://p", "all_proxy": "http://q"], "p:80"),
        ("https://db", ["ALL_PROXY": "socks5://q"], "q:1080"),
        ("https://db", ["https_proxy": ""], nil),
        ("http://localhost:9009", ["http_proxy": "http://p:3128"], nil),
        ("http://127.0.0.1:9009", ["http_proxy": "http://p:3128"], nil),
        ("http://127.example.com", ["http_proxy": "http://p:3128"], "p:3128"),
        ("http://[::1]:9009", ["http_proxy": "http://p:3128"], nil),
    ]

    @Test(arguments: choices)
    func `the proxy depends on the scheme, and is not used for loopback`(
        server: String,
        environment: [String: String],
        proxy: String?
    ) throws {
        let found = try ProxyVariables(environment).proxy(for: try #require(ServerURL(server)))
        #expect(found.map { "\($0.host):\($0.port)" } == proxy)
    }

    @Test(arguments: [
        ("db.example.com", "example.com", true), ("db.example.com", ".example.com", true),
        ("example.com", ".example.com", true), ("db.example.com", "*.example.com", true),
        ("badexample.com", "example.com", false), ("db", "other, db", true), ("db", "*", true),
        ("db", "db:80", true), ("db", "db:81", false), ("10.1.2.3", "10.0.0.0/8", true),
        ("11.1.2.3", "10.0.0.0/8", false), ("10.1.2.3", "10.1.2.3", true),
        ("10.1.2.3", "10.1.2.0/31", false), ("[fd00::1]", "fd00::/8", true), ("db", "", false),
    ])
    func `no_proxy names hosts, domains and networks`(
        host: String,
        exceptions: String,
        isDirect: Bool
    ) throws {
        let variables = ProxyVariables(["http_proxy": "http://p:1", "no_proxy": exceptions])
        let proxy = try variables.proxy(for: try #require(ServerURL("http://\(host)")))
        #expect((proxy == nil) == isDirect)
    }

    @Test func `a proxy that cannot be used is named`() throws {
        let server = try #require(ServerURL("http://db"))
        #expect(
            throws: OutgoingRequests.Failure(
                "a proxy by https is not supported; use http or socks5"
            )
        ) {
            try ProxyVariables(["http_proxy": "https://p"]).proxy(for: server)
        }
    }
}
