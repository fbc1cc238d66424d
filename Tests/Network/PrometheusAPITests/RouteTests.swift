import HTTPTypes
import Testing

@testable import PrometheusAPI

/// What the table of routes does for every route.
@Suite struct RouteTests {
    @Test(
        arguments: [
            ("/live", .post, "GET, HEAD"), ("/api/v1/push", .get, "POST"),
            ("/api/prom/push", .head, "POST"), ("/", .delete, "GET, HEAD"),
            ("/prometheus/api/v1/query", .put, "GET, HEAD, POST"),
            ("/api/v1/label/job/values", .post, "GET, HEAD"),
            ("/ingester/flush", .options, "GET, HEAD, POST"), ("/t/a/api/v1/push", .get, "POST"),
        ] as [(String, HTTPRequest.Method, String)]
    )
    func `a known path with another method is answered 405 with the methods it takes`(
        path: String,
        method: HTTPRequest.Method,
        allowed: String
    ) async throws {
        try await TestNode().serve(authentication: .header) { client async throws in
            let answer = try await client.send(method, path)
            #expect(answer.status == 405)
            #expect(answer.headers[.allow] == allowed)
        }
    }

    @Test func `HEAD answers like GET, without the body`() async throws {
        try await TestNode().serve { client async throws in
            for path in ["/", "/live", "/ready", "/api/v1/query?query=1", "/api/v1/query?query=("] {
                let get = try await client.get(path)
                let head = try await client.send(.head, path)
                #expect(head.status == get.status && head.body.isEmpty)
                #expect(head.headers[.contentType] == get.headers[.contentType])
                #expect(head.headers[.contentLength] == String(get.body.utf8.count))
            }
        }
    }

    @Test(arguments: ["", "/prometheus", "/api/prom"])
    func `probes and the start page work below every prefix, without a tenant`(
        prefix: String
    ) async throws {
        try await TestNode().serve(authentication: .header) { client async throws in
            for (path, status) in [
                ("/-/healthy", 200), ("/health", 200), ("/-/ready", 503), ("/", 200),
            ] {
                #expect(try await client.get(prefix + path).status == status, "\(prefix)\(path)")
                let head = try await client.send(.head, prefix + path)
                #expect(head.status == status && head.body.isEmpty)
            }
        }
    }

    @Test(arguments: [
        ("/nothing", "/routes"), ("/api/v1", "/routes"),
        ("/prometheus/api/v1/query/more", "/routes"), ("/memberlist", "/ingester/ring"),
        ("/alertmanager/api/v2/alerts", "rules.alertmanagers"), ("/rulers", "/routes"),
        ("/ingester/shutdown", "SIGTERM"), ("/otlp/v1/traces", "Traces"),
        ("/api/v1/upload/block/a/start", "engram import"),
    ])
    func `an unknown path is answered 404, and the text says where to look`(
        path: String,
        advice: String
    ) async throws {
        try await TestNode().serve(authentication: .header) { client async throws in
            for method in [HTTPRequest.Method.get, .post] {
                let answer = try await client.send(method, path)
                #expect(answer.status == 404)
                #expect(answer.body.contains(advice), "\(answer.body)")
            }
        }
    }

    @Test func `paths for which another one is advised are not served`() async throws {
        let node = TestNode()
        try await node.serve { client async throws in
            for entry in UnknownPaths.absent {
                for path in entry.paths { #expect(try await client.get(path).status == 404) }
            }
        }
    }

    @Test func `the start page names every route, and its links work`() async throws {
        let node = TestNode()
        let routes = node.parts().routes
        try await node.serve { client async throws in
            let page = try await client.get("/")
            #expect(page.headers[.contentType] == "text/html; charset=utf-8")
            for route in routes where route.paths[0] != "/" {
                #expect(page.body.contains("\(route.paths[0])</"), "\(route.paths[0]) is missing")
            }
            let links = page.body.matches(of: /href="([^"]*)"/).map { "/\($0.output.1)" }
            #expect(links.contains("/prometheus/api/v1/query?query=up"))
            #expect(!links.contains("/ingester/flush"))
            for link in links where link != "/ready" {
                let answer = try await client.get(link.replacing("&amp;", with: "&"))
                let status = link.hasSuffix("/ping") ? 204 : 200
                #expect(answer.status == status, "\(link): \(answer.body)")
            }
        }
    }

    @Test(arguments: [("/routes", ""), ("/prometheus/", "../"), ("/api/prom/", "../../")])
    func `the links of the start page keep the path of a proxy`(
        path: String,
        root: String
    ) async throws {
        try await TestNode().serve { client async throws in
            let page = try await client.get(path).body
            #expect(page.contains("href=\"\(root)ready\"") && !page.contains("href=\"/"))
            #expect(page.contains("--accent:"), "it has the colours of the web interface")
        }
    }

    @Test func `summaries are one sentence without markup`() {
        for route in TestNode().parts().routes {
            #expect(route.summary.hasSuffix("."))
            #expect(!route.summary.contains { "`<&*".contains($0) }, "\(route.summary)")
        }
    }
}
