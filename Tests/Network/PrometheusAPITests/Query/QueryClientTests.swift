import Testing

@testable import NetworkFixtures
@testable import OutgoingHTTP
@testable import QueryClient

/// The client of `engram query` and a running server.
@Suite(.timeLimit(.minutes(5))) struct QueryClientTests {
    @Test(arguments: [
        ("1+1", Query.Time.instant(nil), "2\n"), ("\"te xt\"", .instant(nil), "te xt\n"),
        ("up", .instant(nil), "SERIES  VALUE\n"),
        (
            #"label_replace(vector(3.5), "a", "x\"y", "", "")"#, .instant(nil),
            "SERIES      VALUE\n" + #"{a="x\"y"}  3.5"# + "\n"
        ),
        ("time()", .instant("2.5"), "2.5\n"),
        (
            "vector(time())", .range(start: "1", end: "2.5", step: "500ms"),
            "SERIES  SAMPLES  FIRST  LAST\n{}      4        1 @1   2.5 @2.500\n"
        ),
    ])
    func `a running server answers`(
        expression: String,
        time: Query.Time,
        text: String
    ) async throws {
        try await LoopbackServer.run { server in
            var query = Query(expression, server: try url(server))
            query.time = time
            #expect(try await query.run() == QueryOutput(standardOutput: text))
        }
    }

    @Test func `errors of the server are printed`() async throws {
        try await LoopbackServer.run { server in
            let refused = try await Query("up{", server: try url(server)).run()
            #expect(!refused.isSuccess)
            #expect(refused.standardOutput.isEmpty)
            #expect(
                refused.standardError
                    == "Error: 1:4: parse error: "
                    + "unexpected end of input inside braces\n  up{\n     ^\n"
            )
            let lost = try await Query("up", server: try url(server, "/nowhere")).run()
            #expect(!lost.isSuccess)
            #expect(
                lost.standardError.hasPrefix(
                    "Error: the server answered with status 404, and not as"
                )
            )
        }
    }

    private func url(_ server: LoopbackServer, _ path: String = "") throws -> ServerURL {
        try #require(ServerURL("http://127.0.0.1:\(server.port)\(path)"))
    }
}
