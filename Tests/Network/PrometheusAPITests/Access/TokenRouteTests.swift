import AccessControl
import HTTPTypes
import Ingestion
import Logging
import MetricsModel
import Synchronization
import Testing

@testable import NetworkFixtures
@testable import PrometheusAPI

/// Requests with access tokens.
@Suite struct TokenRouteTests {
    private static func caller(
        _ tenants: String,
        _ scopes: Set<Scope> = [.read, .write],
        visible: [LabelMatcher] = []
    ) throws -> Caller {
        Caller(
            name: tenants,
            tenants: .only(try tenants.split(separator: " ").map { try TenantID(String($0)) }),
            scopes: scopes,
            visible: visible
        )
    }

    private static func get(
        _ client: Client,
        _ uri: String,
        _ credentials: String?,
        tenant: String? = nil
    ) async throws -> Client.Answer {
        try await client.send(.get, uri, tenant: tenant) { $0[.authorization] = credentials }
    }

    @Test(arguments: [
        ("Bearer secret", true), ("bearer  secret ", true), ("BEARER secret", true),
        // The user name is ignored.
        ("Basic YW5uOnNlY3JldA==", true), ("basic OnNlY3JldA==", true),
        ("Basic YW5uOm90aGVy", false), ("Basic c2VjcmV0", false), ("Basic %", false),
        ("Bearer other", false), ("Bearer", false), ("secret", false), ("Digest secret", false),
        ("", false),
    ])
    func `a token is a bearer token or the password of basic authentication`(
        credentials: String,
        isRight: Bool
    ) async throws {
        let tokens = TestTokens(["secret": try Self.caller("a")])
        try await TestNode().serve(authentication: tokens.authentication) { client async throws in
            let answer = try await Self.get(client, "/api/v1/labels", credentials)
            #expect(answer.status == (isRight ? 200 : 401))
            #expect((answer.headers[.wwwAuthenticate] == nil) == isRight)
            #expect(!answer.body.contains("secret") && !answer.body.contains("other"))
        }
    }

    @Test func `remote write is told in plain text why it is refused`() async throws {
        let tokens = TestTokens(["r": try Self.caller("a", [.read])])
        try await TestNode().serve(authentication: tokens.authentication) { client async throws in
            let answer = try await client.send(.post, "/api/v1/push") {
                $0[.authorization] = "Bearer r"
            }
            #expect(answer.status == 403)
            #expect(answer.body == "the client does not have the scope write\n")
        }
        let refusals = tokens.refusals.withLock { $0 }
        #expect(refusals == [TestTokens.Refusal(refusal: .missingScope(.write), name: "a")])
    }

    @Test func `the tenant header chooses among the tenants of the token`() async throws {
        let tokens = TestTokens(["one": try Self.caller("a"), "two": try Self.caller("a b")])
        let authentication = tokens.authentication
        try await TestNode().serve(authentication: authentication) { client async throws in
            for (path, token, tenant, status) in [
                // One tenant.
                ("user_limits", "one", nil, 200), ("user_limits", "one", "a", 200),
                ("user_limits", "one", "b", 403), ("user_limits", "two", nil, 400),
                ("user_limits", "two", "b", 200), ("user_limits", "two", "a|b", 400),
                // One or several.
                ("labels", "two", nil, 200), ("labels", "two", "a|b", 200),
                ("labels", "two", "a|c", 403), ("labels", "one", "a|b", 403),
            ] as [(String, String, String?, Int)] {
                let answer = try await Self.get(
                    client,
                    "/api/v1/\(path)",
                    "Bearer \(token)",
                    tenant: tenant
                )
                #expect(answer.status == status, "\(path) \(token) \(tenant ?? "-")")
            }
        }
    }

    @Test func `a wrong token is looked up again after the pause`() async throws {
        // The second lookup finds the token, as if it had become known during the pause.
        final class Late: AccessTokenDirectory {
            let caller: Caller
            let looks = Atomic(0)

            init(_ caller: Caller) { self.caller = caller }

            func caller(presenting token: String) throws(AccessRefusal) -> Caller {
                guard looks.add(1, ordering: .relaxed).newValue > 1 else { throw .invalid }
                return caller
            }

            func note(
                _ refusal: AccessRefusal,
                of name: String?,
                from peer: String,
                for path: String
            ) {}
        }
        let directory = Late(try Self.caller("a"))
        let authentication = Authentication.token(TokenAuthentication(directory, pause: .zero))
        try await TestNode().serve(authentication: authentication) { client async throws in
            #expect(try await Self.get(client, "/api/v1/labels", "Bearer x").status == 200)
            #expect(try await Self.get(client, "/api/v1/labels", nil).status == 401)
        }
    }

    @Test func `a token with a selector sees only series that match, wherever series are read`()
        async throws
    {
        let red = LabelMatcher(name: "team", equals: "red")
        let tokens = TestTokens([
            "all": try Self.caller("a"), "part": try Self.caller("a", visible: [red]),
            "both": try Self.caller("a b", visible: [red]),
        ])
        let node = TestNode()
        try await node.serve(authentication: tokens.authentication) { client async throws in
            let series: [(Labels, [(Int64, Double)])] = ["red", "blue"].map {
                (["__name__": "up_\($0)", "team": $0, "only_\($0)": "x"], [(TestNode.now, 1)])
            }
            #expect(try await client.push(series, token: "all").status == 204)
            for stage in ["memory", "blocks"] {
                for uri in [
                    "query?query=%7Bteam=~%22.%2B%22%7D", "query?query=%7Bteam=%22blue%22%7D",
                    "query?query=count(%7Bteam!=%22%22%7D)by(team)%20or%20absent(up_blue)",
                    "query?query=up_red%20or%20up_blue", "series?match[]=up_blue&match[]=up_red",
                    "query_range?query=%7Bteam!=%22%22%7D&start=1699999999&end=1700000000&step=1",
                    "labels", "label/team/values",
                    "label/__name__/values?match[]=%7Bteam!=%22%22%7D",
                    "status/tsdb", "cardinality/label_values?label_names[]=team",
                    "cardinality/label_names",
                    "cardinality/active_series?selector=%7Bteam!=%22%22%7D",
                    "query_exemplars?query=up_blue",
                ] {
                    for token in ["part", "both"] {
                        let answer = try await Self.get(
                            client,
                            "/api/v1/\(uri)",
                            "Bearer \(token)"
                        )
                        #expect(answer.status == 200, "\(stage) \(uri): \(answer.body)")
                        #expect(!answer.body.contains("blue"), "\(stage) \(uri): \(answer.body)")
                    }
                }
                let whole = try await Self.get(client, "/api/v1/label/team/values", "Bearer all")
                #expect(whole.body.contains("blue") && whole.body.contains("red"))
                let part = try await Self.get(client, "/api/v1/label/team/values", "Bearer part")
                #expect(part.body.contains("red"))
                _ = await node.ingester.flushAll()
            }
            for uri in [
                "metadata", "cardinality/days", "cardinality/bytes", "services/traces?service=a",
                "retention",
                "retention/dry_run", "discarded", "user_limits",
                "search/metric_names?include_metadata=true",
            ] {
                let answer = try await Self.get(client, "/api/v1/\(uri)", "Bearer part")
                #expect(answer.status == 403, "\(uri): \(answer.body)")
            }
        }
    }

    @Test func `each change by an operator is logged with its caller`() async throws {
        let log = RecordedLog()
        let tokens = TestTokens(["root": Caller(name: "ann", tenants: .all, scopes: [.admin])])
        let routes = TestNode().parts().routes
        try await Client.serve(
            routes,
            authentication: tokens.authentication,
            logger: Logger(label: "test") { _ in log }
        ) { client async throws in
            for uri in ["/config", "/ingester/ring", "/distributor/ha_tracker"] {
                #expect(try await Self.get(client, uri, "Bearer root").status == 200)
            }
            #expect(log.lines.withLock { $0.isEmpty })
            let form = "/distributor/ha_tracker?tenant=a&cluster=c&replica=r"
            for (method, uri, status) in [
                (.post, "/ingester/flush", 204), (.get, "/ingester/flush", 204),
                (.post, form, 404),
            ] as [(HTTPRequest.Method, String, Int)] {
                let answer = try await client.send(method, uri) {
                    $0[.authorization] = "Bearer root"
                }
                #expect(answer.status == status)
                let line = log.lines.withLock { $0.removeLast() }
                #expect(line == "request of an operator: ann \(method.rawValue) \(uri) \(status)")
            }
        }
    }
}

/// Keeps the lines of the audit log.
private final class RecordedLog: LogHandler {
    let lines = Mutex<[String]>([])

    var metadata: Logger.Metadata {
        get { [:] }
        set {}
    }
    var logLevel: Logger.Level {
        get { .info }
        set {}
    }

    subscript(metadataKey key: String) -> Logger.Metadata.Value? {
        get { nil }
        set {}
    }

    func log(event: LogEvent) {
        let values = ["caller", "method", "url", "status"].compactMap { event.metadata?[$0] }
        lines.withLock {
            $0.append("\(event.message): " + values.map { "\($0)" }.joined(separator: " "))
        }
    }
}
