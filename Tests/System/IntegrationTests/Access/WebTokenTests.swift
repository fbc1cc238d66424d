import Foundation
import MetricsModel
import ProcessSupport
import RemoteWrite
import TestSupport
import Testing

extension IntegrationTests {
    /// Authentication with JSON Web Tokens and service mesh identities, tested on a running server.
    @Suite struct WebTokenTests {}
}

extension IntegrationTests.WebTokenTests {
    private static let query = HTTPRequest.get("/prometheus/api/v1/query", [("query", "m")])

    private func claims(_ rest: String) -> String {
        #"{"iss":"https://idp","aud":["engram"],"sub":"ann","exp":\#(Moment.now / 1000 + 600),\#(rest)}"#
    }

    private func push(_ token: String) -> HTTPRequest {
        var body = WriteRequestEncoder()
        body.add(["__name__": "m", "team": "red"], timestamp: Moment.now, value: 1)
        body.add(["__name__": "m", "team": "blue"], timestamp: Moment.now, value: 2)
        return .push(body).with("Authorization", "Bearer \(token)")
    }

    @Test func `tokens by the keys of an identity provider are accepted, and new keys soon`() throws
    {
        let (old, new) = (try TestIssuer("RS256", keyID: "old"), try TestIssuer(keyID: "new"))
        let provider = try DocumentServer(TestIssuer.keySet(old))
        let folder = try ScratchFolder("jwt")
        try folder.write(
            """
            auth:
              mode: token
              jwtKeySet: http://127.0.0.1:\(provider.port)/keys
              jwtIssuer: https://idp
              jwtAudience: engram
              jwtTenantClaim: groups
              jwtSelectorClaim: only
            """,
            to: "engram.yaml"
        )
        let config = ["--config", folder.file("engram.yaml")]
        let engram = try EngramProcess.single(config)
        let write = try old.token(claims(#""groups":["a","/x"],"scope":"openid write""#))
        try eventually(within: 60, "the keys") { try engram.send(push(write)).status == 204 }
        #expect(try engram.send(push(write).tenant("b")).status == 403)

        provider.answer(TestIssuer.keySet(old, new))
        let read = try new.token(
            claims(##""groups":"a","scope":["read"],"only":"{team=\"red\"}""##)
        )
        let password = Data("any:\(read)".utf8).base64EncodedString()
        try eventually(within: 60, "the new key") {
            try engram.send(Self.query.with("Authorization", "Basic \(password)")).status == 200
        }
        let part = try engram.send(Self.query.with("Authorization", "Bearer \(read)"))
        #expect(part.text.contains("red") && !part.text.contains("blue"))

        let admin = try new.token(claims(#""groups":"*","scope":"admin read""#))
        func get(_ path: String) throws -> HTTPAnswer {
            try engram.send(.get(path).with("Authorization", "Bearer \(admin)"))
        }
        #expect(
            try engram.send(.post("/ingester/flush").with("Authorization", "Bearer \(admin)"))
                .status == 204
        )
        let stale = try new.token(
            #"{"iss":"https://idp","aud":"other","sub":"eve","exp":4e9,"groups":"a"}"#
        )
        let refused = try engram.send(push(stale))
        #expect(refused.status == 401 && refused.text.contains("another audience"))
        let metrics = try get("/metrics").text
        #expect(!metrics.contains(#"engram_access_refusals_total{reason="invalid"} 0"#))

        let log = try String(contentsOfFile: engram.folder.file("log"), encoding: .utf8)
        #expect(log.contains("request of an operator") && log.contains("jwt:ann"))
        for text in [log, metrics, try get("/config").text] {
            for token in [write, read, admin, stale] {
                #expect(!text.contains(token.split(separator: ".")[2]))
            }
        }
        try explain(read, stale, folder, config)
        #expect(try engram.stop() == 0)
    }

    /// Checks that `engram tokens explain` accepts the token `right` and refuses `wrong`, as the server does.
    private func explain(
        _ right: String,
        _ wrong: String,
        _ folder: ScratchFolder,
        _ config: [String]
    ) throws {
        try folder.write(right + "\n", to: "right")
        try folder.write(wrong, to: "wrong")
        let command = [try Executable.engram.path, "tokens", "explain"] + config
        let output = try Command.run(command + ["--token-file", folder.file("right")])
        for part in [#""kid":"new""#, #""aud":["engram"]"#, "jwt:ann", #"{team="red"}"#] {
            #expect(output.contains(part), "\(output)")
        }
        let error = #expect(throws: TestSupportError.self) {
            try Command.run(command + ["--token-file", folder.file("wrong")])
        }
        #expect(error?.description.contains("it is for another audience") == true)
    }

    @Test func `a workload of a service mesh writes to the tenant of its namespace`() throws {
        let folder = try ScratchFolder("mesh")
        try folder.write(
            """
            auth:
              mode: token
              meshProxies: [127.0.0.1, "::1"]
              meshIdentities:
                - spiffe://cluster.local/ns/monitoring/sa/prometheus * read
                - spiffe://cluster.local/ns/{tenant}/* {tenant} read write
            """,
            to: "engram.yaml"
        )
        let engram = try EngramProcess.single(["--config", folder.file("engram.yaml")])
        func send(_ request: HTTPRequest, _ account: String) throws -> HTTPAnswer {
            let header =
                #"By=spiffe://cluster.local/ns/engram/sa/engram;Hash=00;Subject="";"#
                + "URI=spiffe://cluster.local/ns/\(account)"
            return try engram.send(
                request.with("Authorization", nil).with("x-forwarded-client-cert", header)
            )
        }
        #expect(try send(push(""), "team-a/sa/agent").status == 204)
        #expect(try send(push("").tenant("team-b"), "team-a/sa/agent").status == 403)
        #expect(try send(Self.query, "team-a/sa/grafana").text.contains("red"))
        #expect(try !send(Self.query, "team-b/sa/grafana").text.contains("red"))
        #expect(try send(.get("/metrics"), "monitoring/sa/prometheus").status == 200)
        #expect(try send(.get("/metrics"), "team-a/sa/agent").status == 403)
        #expect(try engram.send(Self.query).status == 401)
        #expect(try engram.stop() == 0)
    }
}
