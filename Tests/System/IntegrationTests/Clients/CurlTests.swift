import Foundation
import ProcessSupport
import TestSupport
import Testing

extension IntegrationTests {
    /// Requests as people type them.
    @Suite struct CurlTests {}
}

extension IntegrationTests.CurlTests {
    /// The status that curl gets.
    private func status(
        _ arguments: [String],
        _ path: String,
        of engram: TenantClient
    ) throws
        -> String
    {
        try Command.run(
            ["curl", "-sS", "--max-time", "60", "-o", "/dev/null", "-w", "%{http_code}"]
                + ["-H", "X-Scope-OrgID: \(engram.tenant)"] + arguments + [
                    "http://127.0.0.1:\(engram.port)\(path)"
                ]
        )
    }

    @Test func `each request has the status that its client expects`() throws {
        let engram = try SharedServers.engram()
        let json = ["-H", "Content-Type: application/json", "-d", "{}"]
        let foreign = ["-H", "Sec-Fetch-Site: cross-site", "-X", "POST"]
        for (arguments, path, expected) in [
            (["-I"], "/ready", "200"), (["-I"], "/metrics", "200"), ([], "/health", "200"),
            ([], "/-/healthy", "200"), ([], "/prometheus/-/ready", "200"),
            ([], "/prometheus/", "200"),
            (["-X", "POST"], "/prometheus/api/v1/status/buildinfo", "405"),
            (["-F", "query=1+1"], "/prometheus/api/v1/query", "200"),
            (json, "/prometheus/api/v1/query", "415"),
            (foreign, "/api/v1/admin/tsdb/delete_series?match%5B%5D=up", "403"),
            (["--http1.0"], "/api/v1/query?query=1", "200"),
        ] {
            #expect(try status(arguments, path, of: engram) == expected, "\(path) \(arguments)")
        }
    }

    @Test func `a large body is asked for at once`() throws {
        let engram = try SharedServers.engram()
        let folder = try ScratchFolder("curl")
        try folder.write("query=1&x=" + String(repeating: "x", count: 2 << 20), to: "form")
        // Unless the server sends `100 Continue`, curl waits 60 s before it sends the body, and the request times out.
        let answer = try status(
            [
                "--expect100-timeout", "60", "-H", "Expect: 100-continue", "-d",
                "@" + folder.file("form"),
            ],
            "/api/v1/query",
            of: engram
        )
        #expect(answer == "200")
    }
}
