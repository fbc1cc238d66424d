import Foundation
import MetricsModel
import ProcessSupport
import RemoteWrite
import TestSupport
import Testing

extension IntegrationTests {
    @Suite struct ClientCommandTests {}
}

/// The commands that ask a running server.
extension IntegrationTests.ClientCommandTests {
    /// A server with two series of the tenant `red`, one of `blue`, and a refused sample of `blue`.
    private func server(_ flags: [String] = []) throws -> EngramProcess {
        let engram = try EngramProcess.single(["--auth-mode", "header"] + flags, keepsPort: true)
        for (tenant, job, ahead, status) in [
            ("red", "api", 0, 204), ("red", "web", 0, 204), ("blue", "api", 0, 204),
            ("blue", "late", 86_400_000, 400),
        ] {
            var body = WriteRequestEncoder()
            body.add(
                ["__name__": "requests_total", "job_name": job],
                timestamp: Moment.now - 30_000 + Int64(ahead),
                value: 7
            )
            #expect(try engram.send(HTTPRequest.push(body).tenant(tenant)).status == status)
        }
        return engram
    }

    private func run(_ arguments: [String], on engram: EngramProcess) throws -> CommandRun {
        try CommandRun(arguments, environment: ["ENGRAM_URL": "http://127.0.0.1:\(engram.port)"])
    }

    @Test func `a query says why it has no series`() throws {
        let engram = try server()
        for (query, text) in [
            (
                "request_total",
                #"there is no metric "request_total"; did you mean "requests_total"?"#
            ),
            (#"requests_total{job="api"}"#, #"there is no label "job"; did you mean "job_name"?"#),
            (
                #"sum(requests_total{job_name="apy"})"#,
                #"job_name is never "apy"; did you mean "api"?"#
            ),
            (#"requests_total{job_name="\ufffd"}"#, #"job_name is never "\ufffd""#),
            ("rate(requests_total[5m])", "holds two samples"),
        ] {
            let end = try run(["query", query, "--tenant", "red", "--pretty"], on: engram)
            #expect(
                end.status == 0 && end.text.hasPrefix("No series") && end.text.contains(text),
                "\(end)"
            )
        }
    }

    @Test func `a server is named by a variable or by its configuration`() throws {
        let engram = try server()
        let query = ["query", "sum(requests_total)", "--tenant", "red"]
        #expect(try run(query, on: engram).text == "SERIES  VALUE\n{}      14\n")
        try engram.folder.write("http: {listen: \"127.0.0.1:\(engram.port)\"}", to: "engram.yaml")
        let config = ["--config", engram.folder.file("engram.yaml")]
        #expect(
            try CommandRun(query + config + ["--since", "1m", "--csv"]).text.hasSuffix("Z,14\n")
        )
        #expect(
            try CommandRun(["status", "--tenant", "red"] + config).text
                == "No alert fires or is pending.\n"
        )

        let alone = try run(["doctor"], on: engram)
        #expect(
            alone.status == 0 && alone.text.contains("is ready.\nNot examined: the store"),
            "\(alone)"
        )
        let store = ["--data-directory", engram.folder.file("data")]
        #expect(try run(["doctor"] + store, on: engram).text.hasPrefix("All is well"))
        #expect(try run(["ring"] + store, on: engram).text.contains("A single engram has one"))
    }

    @Test func `tenants are listed with what they use`() throws {
        let engram = try server()
        let lines = try run(["tenants"], on: engram).text.split(separator: "\n").map {
            $0.split(separator: " ")
        }
        try #require(lines.count == 4, "\(lines)")
        #expect(lines[0] == ["TENANT", "SERIES", "SAMPLES/S", "REFUSED", "BYTES"])
        #expect(
            lines[1...2].map { [$0[0], $0[1], $0[3], $0[4]] } == [
                ["red", "2", "0", "-"], ["blue", "1", "1", "-"],
            ]
        )

        try engram.flush()
        let withStore = [
            "tenants", "list", "--json", "--data-directory", engram.folder.file("data"),
        ]
        let both = try run(withStore, on: engram).text
        #expect(
            both.contains(/\{"bytes":[1-9]\d+,"refused_samples":1,.*"tenant":"blue"\}/),
            "\(both)"
        )
        #expect(try engram.stop() == 0)
        let stored = try run(withStore, on: engram).text
        #expect(
            stored.hasPrefix("warning: only the store") && stored.contains(/\d,"tenant":"red"\}/),
            "\(stored)"
        )
    }

    @Test func `status lists alerts, refusals and queries`() throws {
        let rules = try ScratchFolder("rules")
        try rules.write(
            "groups: [{name: g, interval: 1s, rules: [{alert: One, expr: vector(1), annotations: {summary: It is one}}]}]",
            to: "a.yml"
        )
        let engram = try server(["--rules-directory", rules.path])
        try eventually(within: 60, "alert", every: 0.5) {
            try run(["status", "alerts", "--tenant", "anonymous"], on: engram).text
                .contains(/firing +One +- +\S+Z +It is one/)
        }
        let refused = try run(["status", "--tenant", "blue", "refused"], on: engram).text
        #expect(refused.contains(/Z +1 +too_far_in_future +.*job_name="late"/), "\(refused)")
        _ = try run(["query", "count(requests_total)", "--tenant", "red"], on: engram)
        let top = try run(["status", "top", "--tenant", "red"], on: engram).text
        #expect(top.contains(/\d s +1 +count\(requests_total\)/), "\(top)")
        #expect(
            try run(["status", "top", "--tenant", "red", "--json"], on: engram).text.hasPrefix(
                #"{"status":"success""#
            )
        )
    }

    @Test(arguments: [("refused", "distributor"), ("alerts", "querier"), ("top", "querier")])
    func `status names the role that has a list`(list: String, role: String) throws {
        let other = try DocumentServer("")
        other.answer("nothing is served at this path.", status: 404)
        let end = try CommandRun(["status", list, "--url", "http://127.0.0.1:\(other.port)"])
        #expect(end.status == 1 && end.text.contains("--url has to name a \(role)."), "\(end)")
        #expect(other.requests == 1)
    }

    @Test func `errors have one form, and name the flag that helps`() throws {
        let folder = try ScratchFolder("token")
        let store = ["--data-directory", folder.file("data")]
        let created = try CommandRun(
            ["tokens", "create", "--all-tenants", "--scope", "read"] + store
        ).text
        #expect(
            created.hasPrefix("creating a new store at \(folder.path)")
                && created.contains("Servers with the store sqlite:")
        )
        try folder.write(String(created.split(separator: "\n")[1]), to: "token")
        try folder.write("wrong", to: "wrong")
        let guarded = try EngramProcess.single(
            ["--auth-mode", "token"],
            dataDirectory: folder.file("data")
        )
        let open = try server()
        let cases: [([String], EngramProcess, Int32, String)] = [
            (["query", "up"], open, 1, "name one with --tenant"),
            (
                ["query", "up", "--tenant", "a", "--since", "1h", "--step", "x"], open, 1,
                "--step: "
            ),
            (["query", "up"], guarded, 1, "name a file that has one with --token-file"),
            (["rules", "pull", folder.file("rules")], guarded, 1, "with --token-file"),
            (
                ["tenants", "--token-file", folder.file("wrong")], guarded, 1,
                "another token with --token-file"
            ),
            (
                ["query", "up", "--token-file", folder.file("token")], guarded, 1,
                "name one with --tenant"
            ),
            (["blocks", "list", "--http-listen", "x"], open, 78, "--http-listen"),
        ]
        for (arguments, engram, status, text) in cases {
            let end = try run(arguments, on: engram)
            #expect(
                end.status == status && end.text.hasPrefix("Error: ") && end.text.contains(text),
                "\(end)"
            )
        }
    }
}
