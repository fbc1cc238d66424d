import AccessControl
import HTTPTypes
import Hummingbird
import Testing

@testable import PrometheusAPI

@Suite struct InfluxRouteTests {
    @Test(arguments: [
        "/api/v2/write?org=o&bucket=b&precision=s", "/write?consistency=all&db=b&precision=s&rp=",
        "/api/v3/write_lp?db=b&precision=second", "/api/v1/push/influx/write",
    ])
    func `the paths of all clients store lines`(path: String) async throws {
        try await TestNode().serve { client async throws in
            let line = " cpu,host=a usage=1.5,n=3i \(TestNode.now / 1000)"
            #expect(try await client.post(path, line).status == 204)
            let found = try await client.get("/api/v1/query?query=cpu_usage*cpu_n").body
            #expect(found.contains(#"{"host":"a"}"#) && found.contains(#""4.5""#), "\(found)")
        }
    }

    @Test func `a broken line is a partial write, which clients do not repeat`() async throws {
        try await TestNode().serve { client async throws in
            let answer = try await client.post("/write", "a value=1\nb value=\n")
            #expect(answer.status == 400)
            #expect(answer.body.contains(#""error":"partial write: line 2"#), "\(answer.body)")
            #expect(try await client.get("/api/v1/query?query=a").body.contains(#""1""#))
            #expect(try await client.post("/write?precision=days", "a value=1").status == 400)
        }
    }

    @Test func `string fields are counted in a header of the success`() async throws {
        let warning = try #require(HTTPField.Name("X-Engram-Warning"))
        try await TestNode().serve { client async throws in
            let answer = try await client.post("/write", #"system up=1,text="a day""#)
            #expect(answer.status == 204 && answer.headers[warning]?.contains("skipped 1") == true)
        }
    }

    @Test func `a ping needs no tenant`() async throws {
        try await TestNode().serve(authentication: .header) { client async throws in
            #expect(try await client.get("/ping").status == 204)
            #expect(try await client.post("/write", "a value=1").status == 401)
            #expect(try await client.post("/t/team/write", "a value=1").status == 204)
        }
    }

    @Test func `the scheme Token counts like Bearer`() {
        #expect(AuthorizationHeader.token("Token secret") == "secret")
    }

    @Test(arguments: [("000001", 204), ("000002", 400)])
    func `an event in the same millisecond is no repetition`(
        nanoseconds: String,
        status: Int
    ) async throws {
        try await TestNode().serve { client async throws in
            let text = ["000001", nanoseconds].map { "hits value=1 \(TestNode.now)\($0)\n" }
                .joined()
            #expect(try await client.post("/write", text).status == status)
        }
    }

    @Test func `a client can create and list databases, but not query`() async throws {
        try await TestNode().serve { client async throws in
            for answer in [
                try await client.post("/query?q=CREATE+DATABASE+a"),
                try await client.get("/query?q=show+databases"),
                try await client.post("/influx/query", "q=CREATE+DATABASE+a"),
            ] {
                #expect(answer.body == #"{"results":[{"statement_id":0}]}"#)
            }
            #expect(try await client.get("/influx/query?q=SELECT+1").status == 400)
            #expect(try await client.get("/health").body == "live\n")
        }
    }
}
