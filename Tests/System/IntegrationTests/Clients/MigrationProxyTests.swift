import Foundation
import MetricsModel
import ProcessSupport
import RemoteWrite
import TestSupport
import Testing

extension IntegrationTests {
    /// The files of `deploy/moving`, for those who run another system beside Engram for a while.
    @Suite(.enabled(if: NginxProcess.isInstalled, "nginx is not installed"))
    struct MigrationProxyTests {}
}

extension IntegrationTests.MigrationProxyTests {
    @Test func `nginx copies each write to a second server, and does not need it`() throws {
        let file = Checkout.file("deploy/moving/nginx.conf")
        let text = try String(contentsOf: file, encoding: .utf8)
        let servers = try (0..<2).map { _ in
            try EngramProcess.single(["--auth-mode", "header"], keepsPort: true)
        }
        let nginx = try NginxProcess { port in
            text.replacing("192.0.2.10:8080", with: "127.0.0.1:\(servers[0].port)")
                .replacing("192.0.2.20:9010", with: "127.0.0.1:\(servers[1].port)")
                .replacing("listen 8080", with: "listen 127.0.0.1:\(port)")
        }
        func write(_ metric: String) throws -> Int {
            var body = WriteRequestEncoder()
            body.add(["__name__": metric], timestamp: Moment.now, value: 1)
            let request = HTTPRequest.push(body).tenant("team-a")
            return try HTTPConnection.send(request, port: nginx.port).status
        }
        #expect(try write("both") == 204)
        for server in servers {
            try eventually(within: 60, "a sample in both servers") {
                try !server.queries(tenant: "team-a").instant("both", at: Moment.now).isEmpty
            }
        }
        servers[1].killNow()
        #expect(try write("one") == 204)
        #expect(
            try !servers[0].queries(tenant: "team-a").instant("one", at: Moment.now).isEmpty
        )
        #expect(try HTTPConnection.send(.get("/engram"), port: nginx.port).status == 404)
    }

    @Test(.enabled(if: ThrowawayPostgres.unavailableReason == nil, "PostgreSQL is not installed"))
    func `the gateway of a Cortex works in front of a cluster`() throws {
        let cluster = try SharedServers.cluster()
        let folder = try ScratchFolder("gateway")
        try folder.write("\(cluster.tenant):{PLAIN}secret\n", to: "teams")
        let path = IntegrationTests.LimitsTests.cortexFile("nginx.conf")
        // Only the addresses and the path of the password file are replaced.
        let distributor = "127.0.0.1:\(cluster.distributors[0].port)"
        let querier = "127.0.0.1:\(cluster.queriers[0].port)"
        let text = try String(contentsOfFile: path, encoding: .utf8)
            .replacing("cortex-distributor:8080", with: distributor)
            .replacing(/cortex-[a-z-]+:8080/, with: querier)
            .replacing("/etc/nginx/teams", with: folder.file("teams"))
        let nginx = try NginxProcess {
            text.replacing("listen 8080", with: "listen 127.0.0.1:\($0)")
        }
        func send(_ request: HTTPRequest) throws -> HTTPAnswer {
            let password = Data("\(cluster.tenant):secret".utf8).base64EncodedString()
            return try HTTPConnection.send(
                request.with("Authorization", "Basic \(password)"),
                port: nginx.port
            )
        }
        var body = WriteRequestEncoder()
        body.add(["__name__": "moved"], timestamp: Moment.now, value: 1)
        #expect(try HTTPConnection.send(.push(body), port: nginx.port).status == 401)
        for path in ["/api/v1/push", "/api/prom/push"] {
            #expect(try send(.push(body.compressed(), path: path)).status == 204)
        }
        // The rule records nothing, so the tenant keeps its one series.
        let group = "name: g\nrules:\n- record: r\n  expr: vector(1) > 1\n"
        #expect(try send(.post("/api/v1/rules/space", Array(group.utf8))).status == 202)
        for (path, part) in [
            ("/healthz", "alive"), ("/prometheus/api/v1/query?query=moved", #""1""#),
            ("/api/prom/api/v1/labels", "__name__"),
            ("/api/v1/rules", "record:"), ("/prometheus/api/v1/rules", #""name":"g""#),
            ("/api/v1/user_stats", #""numSeries":1,"#),
            ("/distributor/all_user_stats", #""userID":"\#(cluster.tenant)""#),
            ("/distributor/ha_tracker", "HA"), ("/ring", #""state":"ACTIVE""#),
            ("/store-gateway/ring", "`/compactor/status` on a querier"),
        ] {
            var answer = HTTPAnswer(status: 0, headers: [:], body: [])
            // The last ingester may get its copy a moment later.
            try eventually(within: 60, "\(path): \(answer.status) \(answer.text)") {
                answer = try send(.get(path))
                return answer.text.contains(part)
            }
        }
    }
}
