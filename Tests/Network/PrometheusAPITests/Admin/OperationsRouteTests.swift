import ClusterInterface
import HTTPTypes
import Ingestion
import MetricsModel
import Synchronization
import Testing

@testable import NetworkFixtures
@testable import PrometheusAPI

@Suite struct OperationsRouteTests {
    @Test(arguments: [
        ("/metrics", 200, "text/plain; version=0.0.4; charset=utf-8", "a_metric 1\n"),
        ("/ready", 503, "text/plain; charset=utf-8", "not yet\n"),
        ("/live", 200, "text/plain; charset=utf-8", "live\n"),
        (
            "/config", 200, "application/yaml; charset=utf-8",
            "key: value  # inForce, names of Cortex: false\n"
        ),
        (
            "/config?mode=diff&names=cortex", 200, "application/yaml; charset=utf-8",
            "key: value  # differences, names of Cortex: true\n"
        ),
        (
            "/config?mode=defaults", 200, "application/yaml; charset=utf-8",
            "key: value  # defaults, names of Cortex: false\n"
        ),
        (
            "/runtime_config?mode=", 200, "application/yaml; charset=utf-8",
            "overrides:  # inForce, names of Cortex: false\n"
        ),
        (
            "/runtime_config?mode=diff&names=cortex", 200, "application/yaml; charset=utf-8",
            "overrides:  # differences, names of Cortex: true\n"
        ),
        (
            "/runtime_config?mode=all", 400, "text/plain; charset=utf-8",
            "\"all\" is not a mode; modes are diff and defaults\n"
        ),
        (
            "/runtime_config?names=loki", 400, "text/plain; charset=utf-8",
            "\"loki\" is not a choice of names; the choice is cortex\n"
        ),
    ])
    func `operators are answered`(
        path: String,
        status: Int,
        type: String,
        body: String
    ) async throws {
        try await TestNode().serve(authentication: .header) { client async throws in
            let answer = try await client.get(path)
            #expect(answer.status == status)
            #expect(answer.headers[.contentType] == type)
            #expect(answer.body == body)
        }
    }

    @Test func `the ring is shown in our form and in that of Cortex`() async throws {
        try await TestNode().serve { client async throws in
            for path in ["/ingester/ring", "/ring"] {
                let answer = try await client.get(path)
                let members = ["ACTIVE", "UNHEALTHY"].map {
                    #"{"instance":"one","state":"\#($0)","zone":"z\"","address":"h:1","#
                        + #""http_address":"http://h:2","tokens":2,"heartbeat_age_ms":5,"#
                        + #""ownership":1,"unstored_age_ms":7}"#
                }
                let shards = ["ACTIVE", "Unhealthy"].map {
                    #"{"id":"one","state":"\#($0)","address":"h:1","#
                        + #""timestamp":"2023-11-14 22:13:19 +0000 UTC","registered_timestamp":"","#
                        + #""zone":"z\"","tokens":[1,2]}"#
                }
                let expected = [
                    #"{"members":["#, members.joined(separator: ","), #"],"shards":["#,
                    shards.joined(separator: ","), #"],"now":"2023-11-14T22:13:20Z"}"#,
                ]
                #expect(answer.body == expected.joined())
            }
        }
    }

    @Test(
        arguments: [
            ("forget=a", 200, "a was removed from the ring\n"),
            ("forget=b", 409, "b stays on the ring: it lives\n"),
            ("forget=b&force=true", 200, "b was removed from the ring, although it lives\n"),
            ("forget=c", 404, "no ingester \"c\" is on the ring\n"), ("forget=", 400, nil),
            ("", 400, nil), ("forget=a&force=perhaps", 400, nil),
        ] as [(String, Int, String?)]
    )
    func `a dead ingester is removed from the ring`(
        form: String,
        status: Int,
        text: String?
    ) async throws {
        let ring = RingAPI(
            members: { [] },
            forget: { instance, force in
                switch instance {
                case "a": return nil
                case "b" where force: return "it lives"
                case "b": throw ForgetRefusal.kept(instance, reason: "it lives")
                default: throw ForgetRefusal.unknown(instance)
                }
            },
            now: { TestNode.now }
        )
        try await Client.serve(ring.routes) { client async throws in
            let answer = try await client.post("/ingester/ring", form)
            #expect(answer.status == status)
            if let text { #expect(answer.body == text) }
        }
    }

    @Test func `programs make an ingester leave with GET, and browsers only with POST`()
        async throws
    {
        let left = Mutex(0)
        let control = IngesterAPI.Control(
            isReadOnly: { false },
            setReadOnly: { _ in },
            leave: {
                left.withLock { $0 += 1 }
                return true
            }
        )
        let routes = IngesterAPI(ingester: TestNode().ingester, control: control).routes
        try await Client.serve(routes) { client async throws in
            let browser = "Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0"
            let refused: [(HTTPRequest.Method, String?)] = [
                (.get, browser), (.head, browser), (.head, "curl/8.5"),
            ]
            for (method, agent) in refused {
                let answer = try await client.send(method, "/ingester/shutdown") {
                    $0[.userAgent] = agent
                }
                #expect(answer.status == 403)
            }
            #expect(left.withLock { $0 } == 0)
            let accepted: [(HTTPRequest.Method, String?)] = [
                (.get, "kube-lifecycle/1.33"), (.get, nil), (.post, browser),
            ]
            for (method, agent) in accepted {
                let answer = try await client.send(method, "/ingester/shutdown") {
                    $0[.userAgent] = agent
                }
                #expect(answer.status == 204)
            }
            #expect(left.withLock { $0 } == accepted.count)
        }
    }

    @Test func `a flush on demand stores everything, or says why not`() async throws {
        let node = TestNode()
        try await node.serve { client async throws in
            #expect(
                try await client.push([(["__name__": "up"], [(TestNode.now, 1)])]).status == 204
            )
            node.store.setAway(true)
            let failed = try await client.post("/ingester/flush")
            #expect(failed.status == 503)
            #expect(failed.body.contains("tenant anonymous: the store does not answer: no answer"))
            node.store.setAway(false)
            #expect(try await client.get("/ingester/flush").status == 204)
            #expect(node.store.blockCount == 1)
            #expect(try await client.get("/api/v1/query?query=up").body.contains(#""1""#))
        }
    }
}
