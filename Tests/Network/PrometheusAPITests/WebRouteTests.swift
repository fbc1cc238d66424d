import AccessControl
import Foundation
import HTTPTypes
import Hummingbird
import MetricsModel
import TestSupport
import Testing

@testable import NetworkFixtures
@testable import PrometheusAPI

/// How the web interface is served; `WebInterfaceTests` look at it in a browser.
@Suite struct WebRouteTests {
    /// The files of this checkout.
    private static let folder = Checkout.file("Sources/Network/WebInterface/page").path

    private static let facts = WebAPI.Facts(
        version: "1.2.3",
        authentication: "none",
        traceLink: "https://traces/{trace_id}?a=\"<b>",
        notice: "Made <up>",
        takesWrites: true
    )

    private func serve(
        directory: String = "",
        authentication: Authentication = .none(.anonymous),
        _ body: @Sendable @escaping (Client) async throws -> Void
    ) async throws {
        var parts = TestNode().parts()
        parts.web = WebAPI(facts: Self.facts, directory: directory)
        try await Client.serve(parts.routes, authentication: authentication, body)
    }

    @Test func `the executable has every file of the folder`() throws {
        let found = try WebFiles.read(from: Self.folder)
        #expect(
            WebFiles.embeddedTexts(joined: false) == found.files.mapValues(\.text),
            "Sources/Network/WebInterface/files.c is out of date; run make format"
        )
    }

    @Test func `modules are joined behind those that they import`() {
        let texts = [
            "main.js": """
            import {
              one,
              two as second,
            } from "./a/b.js";
            const later = async () => (await import("./a/c.js")).three;
            """,
            "a/b.js": """
            import { three } from "../a/c.js";
            export const one = three;
            export async function two(x) {}
            """,
            "a/c.js": "export class three {}",
        ]
        let lines = ModuleBundle.joined("main.js", of: texts).split(separator: "\n")
        #expect(
            lines == [
                "const m0 = (() => {", "class three {}", "return { three };", "})();",
                "const m1 = (() => {", "const { three } = m0;", "const one = three;",
                "async function two(x) {}", "return { one, two };", "})();",
                "const m2 = (() => {", "const {one,two: second,} = m1;",
                "const later = async () => (m0).three;", "return {  };", "})();",
            ]
        )
    }

    @Test func `comments and indentation are dropped, and code is not`() {
        let text = """
            /**
             * Where it is.
             */
            function address() {
              // A remark.

              /** @type {string} */ const a = "http://a  b"; // Another.
              return a;
            }
            """
        let lines = ModuleBundle.joined("main.js", of: ["main.js": text]).split(separator: "\n")
        #expect(
            lines.dropFirst().dropLast(2) == [
                "function address() {", " const a = \"http://a  b\"; // Another.", "return a;", "}",
            ]
        )
    }

    @Test func `a document in Markdown is served as text`() {
        #expect(WebFiles.contentType(of: "runbook.md") == "text/plain; charset=utf-8")
    }

    @Test func `what a browser loads is small`() throws {
        let files = try WebFiles.embedded.get().files.filter { path, _ in
            // Markdown files are not counted, because the runbook is loaded only for an alert that names it.
            !path.hasSuffix(".js") && !path.hasSuffix(".md")
                || ["main.js", "data/worker.js"].contains(path)
        }.values
        let compressed = files.compactMap(\.compressed).reduce(0) { $0 + $1.readableBytes }
        #expect(compressed > 0 && compressed <= 140_000)
        #expect(files.reduce(0) { $0 + $1.text.utf8.count } <= 465_000)
    }

    @Test(arguments: ["", folder])
    func `the document names files that exist, and forbids everything else`(
        directory: String
    ) async throws {
        try await serve(directory: directory) { client async throws in
            let page = try await client.get("/ui/explore")
            #expect(page.status == 200 && page.headers[.cacheControl] == "no-cache")
            let policy = try #require(page.headers[.contentSecurityPolicy])
            #expect(policy.contains("default-src 'none'") && !policy.contains("unsafe"))
            #expect(page.body.contains("{trace_id}?a=\\&quot;\\u003cb\\u003e"))
            #expect(page.body.contains("traceSearch&quot;:&quot;&quot;"))
            #expect(page.body.contains("notice&quot;:&quot;Made \\u003cup\\u003e&quot;"))
            let paths = page.body.matches(of: /(?:href|src)="(files[^"]*)"/).map { $0.output.1 }
            #expect(paths.count > 5)
            for path in paths {
                let file = try await client.get("/ui/\(path)")
                #expect(file.status == 200 && !file.body.isEmpty, "\(path)")
                #expect(file.headers[.cacheControl]?.contains("immutable") == true)
                #expect(file.headers[.contentSecurityPolicy] == policy)
            }
            let missing = try await client.get("/ui/files/x/../../Package.swift")
            #expect(missing.status == 404)
        }
    }

    @Test func `the document names tenants that are ignored`() async throws {
        var parts = TestNode().parts()
        parts.web = WebAPI(facts: Self.facts) { ["team-a"] }
        try await Client.serve(parts.routes) { client async throws in
            let page = try await client.get("/ui/explore").body
            #expect(page.contains("&quot;ignoredTenants&quot;:[&quot;team-a&quot;]"))
        }
    }

    @Test func `a known document is not sent again`() async throws {
        try await serve { client async throws in
            let tag = try #require(try await client.get("/ui/explore").headers[.eTag])
            let again = try await client.send(.get, "/ui/metrics") { $0[.ifNoneMatch] = tag }
            #expect(again.status == 304 && again.body.isEmpty)
        }
    }

    @Test(arguments: [
        ("/", "ui/start"), ("/prometheus/", "../ui/start"), ("/ui", "ui/start"),
        ("/ui/", "../ui/start"), ("/graph", "ui/explore"), ("/ui?q=up", "ui/explore#q=up"),
        ("/query?g0.expr=up&g0.tab=1", "ui/explore#g0.expr=up&g0.tab=1"),
        ("/graph?g0.expr=up+%3D%3D+0&g0.tab=1", "ui/alerts#expr=up+%3D%3D+0"),
        ("/graph?g0.expr=up&g0.tab=0", "ui/explore#g0.expr=up&g0.tab=0"),
        ("/alerts", "ui/alerts"), ("/prometheus/rules", "../ui/alerts"),
        ("/tsdb-status", "ui/cardinality"), ("/graph?g0.expr=up", "ui/explore#g0.expr=up"),
        ("/api/prom/graph?g0.expr=a%2Bb", "../../ui/explore#g0.expr=a%2Bb"),
    ])
    func `browsers are led to the interface, below whatever path a proxy has`(
        path: String,
        target: String
    ) async throws {
        try await serve { client async throws in
            let answer = try await client.send(.get, path) { $0[.accept] = "text/html,*/*;q=0.8" }
            #expect(answer.status == 302 && answer.headers[.location] == target)
        }
    }

    @Test func `the list of routes stays where it was for programs, and has a path for people`()
        async throws
    {
        try await serve { client async throws in
            let list = try await client.get("/")
            #expect(list.status == 200 && list.body.contains("/api/v1/push"))
            let shown = try await client.send(.get, "/routes") { $0[.accept] = "text/html" }
            #expect(shown.status == 200 && shown.body == list.body)
        }
    }

    @Test func `without the interface, browsers get the list of routes too`() async throws {
        try await TestNode().serve { client async throws in
            let list = try await client.send(.get, "/") { $0[.accept] = "text/html" }
            #expect(list.status == 200 && list.body.contains("/api/v1/push"))
            #expect(try await client.get("/ui/explore").status == 404)
        }
    }

    @Test func `the page learns which tenant a proxy has named`() async throws {
        try await serve(authentication: .header) { client async throws in
            let named = try await client.get("/ui/caller", tenant: "red")
            #expect(named.body == #"{"name":"","tenants":["red"],"scopes":[]}"#)
            let open = try await client.get("/ui/caller")
            #expect(open.body == #"{"name":"","tenants":null,"scopes":[]}"#)
        }
    }

    @Test func `the page learns what its token may do, and asks for it itself`() async throws {
        let tokens = TestTokens([
            "a": .init(name: "anna", tenants: .only([.anonymous]), scopes: [.read])
        ])
        try await serve(authentication: tokens.authentication) { client async throws in
            let own = try await client.send(.get, "/ui/caller") { $0[.authorization] = "Bearer a" }
            #expect(own.body == #"{"name":"anna","tenants":["anonymous"],"scopes":["read"]}"#)
            for (header, challenge) in [
                (nil, "Basic realm=\"engram\", Bearer realm=\"engram\""),
                ("engram", "Bearer realm=\"engram\""),
            ] as [(String?, String)] {
                let refused = try await client.send(.get, "/ui/caller") { headers in
                    if let header, let name = HTTPField.Name("X-Requested-With") {
                        headers[name] = header
                    }
                }
                #expect(refused.status == 401)
                #expect(refused.headers[.wwwAuthenticate] == challenge)
            }
        }
    }
}
