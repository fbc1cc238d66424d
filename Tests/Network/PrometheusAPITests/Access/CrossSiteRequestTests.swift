import HTTPTypes
import Testing

@testable import NetworkFixtures
@testable import PrometheusAPI

/// Requests that scripts and forms on web pages send.
@Suite struct CrossSiteRequestTests {
    private static let site = HTTPField.Name("Sec-Fetch-Site")

    private func request(_ fields: [(HTTPField.Name?, String)]) -> HTTPRequest {
        var request = HTTPRequest(
            method: .post,
            scheme: "http",
            authority: "Engram.example:9009",
            path: "/"
        )
        for (name, value) in fields { if let name { request.headerFields[name] = value } }
        return request
    }

    @Test(
        arguments: [
            ([], false), ([(site, "same-origin")], false), ([(site, "none")], false),
            ([(site, "cross-site")], true), ([(site, "same-site")], true),
            ([(.origin, "http://engram.example:9009")], false),
            ([(.origin, "http://engram.example")], true),
            ([(.origin, "https://evil.example")], true),
            ([(.origin, "null")], true),
            // A proxy may change `Host` so that it differs from `Origin`. `Sec-Fetch-Site` is still right.
            ([(site, "same-origin"), (.origin, "https://metrics.example")], false),
        ] as [([(HTTPField.Name?, String)], Bool)]
    )
    func `browsers say whether a page of another site sent a request`(
        fields: [(HTTPField.Name?, String)],
        isForeign: Bool
    ) {
        #expect(SitePolicy.isForeign(request(fields)) == isForeign)
    }

    @Test func `such pages can send only requests that change nothing`() async throws {
        let node = TestNode()
        let routes = node.parts().routes
        let changing = routes.filter(\.changesState)
        #expect(Set(changing.flatMap(\.paths)).isSuperset(of: ["/api/v1/push", "/ingester/flush"]))
        try await node.serve { client async throws in
            for route in routes {
                let answer = try await client.send(route.methods[0], route.paths[0]) {
                    if let site = Self.site { $0[site] = "cross-site" }
                }
                #expect((answer.status == 403) == route.changesState, "\(route.paths[0])")
            }
        }
    }

    @Test func `by default no page can read a response`() async throws {
        try await TestNode().serve { client async throws in
            let answer = try await client.send(.get, "/live") { $0[.origin] = "http://a.example" }
            #expect(answer.status == 200)
            #expect(answer.headers[.accessControlAllowOrigin] == nil)
            #expect(answer.headers[.vary] == nil)
        }
    }

    @Test(arguments: [
        (["http://a.example"], "http://a.example", "http://a.example"),
        (["http://a.example"], "http://b.example", nil), (["*"], "http://b.example", "*"),
    ])
    func `pages of the origins in the settings can read responses`(
        origins: [String],
        origin: String,
        allowed: String?
    ) async throws {
        let routes = TestNode().parts().routes
        try await Client.serve(routes, corsOrigins: origins) { client async throws in
            let path = "/api/v1/query?query=1"
            let answer = try await client.send(.get, path) { $0[.origin] = origin }
            #expect(answer.status == 200)
            #expect(answer.headers[.accessControlAllowOrigin] == allowed)
            let vary = answer.headers[values: .vary]
            #expect(vary.contains("Origin") == (origins != ["*"]))

            let question = try await client.send(.options, path) {
                $0[.origin] = origin
                $0[.accessControlRequestMethod] = "POST"
                $0[.accessControlRequestHeaders] = "x-scope-orgid"
            }
            #expect(question.status == (allowed == nil ? 405 : 204))
            #expect(question.headers[.accessControlAllowOrigin] == allowed)
            #expect(
                question.headers[.accessControlAllowHeaders]
                    == (allowed == nil ? nil : "x-scope-orgid")
            )
        }
    }

    @Test(
        arguments: [
            ([], "127.0.0.1:9009", true), ([], "[::1]:9009", true), ([], "LocalHost:9009", true),
            ([], "app.localhost:9009", true), ([], "10.1.2.3:9009", true),
            // A name without a dot, like that of a container in the same network, and the name of this machine.
            ([], "engram:9009", true), ([], "Box.example.org:9009", true),
            // A request through a proxy has the proxy's port in `Host`, so a `Host` without the server's port is
            // allowed.
            ([], "metrics.example", true), ([], "metrics.example:8080", true),
            ([], "evil.example:9009", false), ([], "evil.example.:9009", false),
            (["metrics.example"], "metrics.example:9009", true),
            (["metrics.example"], "metrics.example", true),
            (["metrics.example"], "127.0.0.1", true), (["metrics.example"], "engram:9009", false),
            (["metrics.example"], "a.metrics.example", false),
            (["*.example"], "a.metrics.example", true), (["*.example"], "example", false),
            (["*"], "evil.example:9009", true),
        ] as [([String], String, Bool)]
    )
    func `a server on loopback answers only for names that no foreign page can have`(
        names: [String],
        host: String,
        isAllowed: Bool
    ) {
        let policy = HostPolicy(names: names, isLocal: true, machine: "box.Example.org")
        #expect(policy.allows(host, port: 9009) == isAllowed)
        let open = HostPolicy(names: names, isLocal: false, machine: "box")
        #expect(open.allows(host, port: 9009) == (names.isEmpty || isAllowed))
    }

    @Test func `the name of another site is refused with a text that names the setting`()
        async throws
    {
        try await LoopbackServer.run { server in
            for (host, status) in [("127.0.0.1", "200"), ("evil.example", "421")] {
                let port = server.port
                try await server.connect { connection in
                    try await connection.send(
                        "GET /live HTTP/1.1\r\nHost: \(host):\(port)\r\nConnection: close\r\n\r\n"
                    )
                    let text = try await connection.receiveAll().text
                    #expect(text.hasPrefix("HTTP/1.1 \(status)"), "\(text)")
                    #expect(text.contains("http.hostNames") == (status == "421"))
                }
            }
        }
    }
}
