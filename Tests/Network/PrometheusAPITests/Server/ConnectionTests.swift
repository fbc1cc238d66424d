import Scheduling
import TestSupport
import Testing

@testable import NetworkFixtures
@testable import PrometheusAPI

@Suite(.timeLimit(.minutes(1))) struct ConnectionTests {
    private static func get(_ route: String, fields: String = "") -> String {
        "GET /api/v1/\(route) HTTP/1.1\r\nHost: x\r\n\(fields)\r\n"
    }

    private static func post(_ form: String) -> String {
        "POST /api/v1/query HTTP/1.1\r\nHost: x\r\nContent-Length: \(form.utf8.count)\r\n\r\n\(form)"
    }

    /// A form of about this length with a number as the query.
    private static func padded(_ number: Int, to length: Int) -> String {
        "query=\(String(repeating: "+", count: max(0, length - 8)))\(number)"
    }

    @Test func `answers have a date, a server and a length`() async throws {
        try await LoopbackServer.run { server in
            try await server.connect { connection in
                try await connection.send(Self.get("query?query=1"))
                let answer = try await connection.receive(until: "}}").lowercased()
                #expect(answer.hasPrefix("http/1.1 200 ok\r\n"))
                for field in ["date", "server", "content-length"] {
                    #expect(answer.contains("\r\n\(field): "))
                }
            }
        }
    }

    @Test func `requests of all kinds that are sent ahead are answered in order`() async throws {
        try await LoopbackServer.run { server in
            try await server.connect { connection in
                var requests = ""
                var expected: [String] = []
                for number in 0..<60 {
                    switch number % 4 {
                    case 0: requests += Self.get("query?query=\(number)")
                    case 1: requests += Self.post(Self.padded(number, to: 40_000))
                    case 2: requests += Self.get("format_query?query=\(number)")
                    default: requests += Self.post(Self.padded(number, to: 0))
                    }
                    expected.append("\(number)")
                }
                try await connection.send(requests)
                let answers = try await connection.receive(until: "\"59\"")
                let numbers = answers.matches(of: /(?:0,|"data":)"(\d+)"/)
                #expect(numbers.map { String($0.output.1) } == expected)
            }
        }
    }

    @Test(arguments: [0, 16_383, 16_384, 16_385, 200_000])
    func `forms of any length are read, in one piece or in chunks`(length: Int) async throws {
        try await LoopbackServer.run { server in
            try await server.connect { connection in
                let form = Self.padded(7, to: length)
                for _ in 0..<2 {
                    try await connection.send(Self.post(form))
                    let answer = try await connection.receive(until: "}}")
                    #expect(answer.contains(#","7"]"#))
                }
                let chunk = String(form.utf8.count, radix: 16)
                try await connection.send(
                    "POST /api/v1/query HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n"
                        + "\(chunk)\r\n\(form)\r\n0\r\n\r\n"
                )
                let answer = try await connection.receive(until: "}}")
                #expect(answer.contains(#","7"]"#))
            }
        }
    }

    @Test(arguments: [get("query?query=1", fields: "Connection: close\r\n"), get("query?query=1")])
    func `the connection stays open unless the client asks to close it`(
        request: String
    ) async throws {
        try await LoopbackServer.run { server in
            try await server.connect { connection in
                try await connection.send(request)
                var answers = try await connection.receive(until: "}}")
                let isLast = request.contains("close")
                if !isLast { try await connection.send(request) }
                answers += try await connection.receive(until: isLast ? "no more" : "}}")
                #expect(answers.ranges(of: "200 OK").count == (isLast ? 1 : 2))
            }
        }
    }

    @Test(arguments: [
        (get("query?query=("), "400 Bad Request"), (get("nothing/query"), "404 Not Found"),
        (
            "PUT /api/v1/query HTTP/1.1\r\nHost: x\r\nContent-Length: 0\r\n\r\n",
            "405 Method Not Allowed"
        ),
        ("PROPFIND /live HTTP/1.1\r\nHost: x\r\n\r\n", "405 Method Not Allowed"),
        (
            "GET /api/v1/query HTTP/1.1\r\nHost: x\r\nContent-Length: 99999999999999999999\r\n\r\n",
            "400"
        ),
    ])
    func `a wrong request has the status of its error`(request: String, status: String) async throws
    {
        try await LoopbackServer.run { server in
            try await server.connect { connection in
                try await connection.send(request)
                let answer = try await connection.receive(until: "\r\n\r\n")
                #expect(answer.hasPrefix("HTTP/1.1 \(status)"), "\(answer)")
            }
        }
    }

    @Test func `a selector of nearly 1 MiB in the URL is read`() async throws {
        try await LoopbackServer.run { server in
            try await server.connect { connection in
                let value = String(repeating: "x", count: (1 << 20) - 200)
                let selector = "up%7Bjob=%22\(value)%22%7D"
                try await connection.send(Self.get("series?match%5B%5D=\(selector)"))
                let answer = try await connection.receive(until: "}")
                #expect(answer.hasPrefix("HTTP/1.1 200 "), "\(answer.prefix(500))")
            }
        }
    }

    @Test func `long heads are charged while they arrive, and refused beyond their limit`()
        async throws
    {
        let ledger = MemoryLedger()
        ledger.setLimit(1 << 20, for: .connections)
        let start = "GET /api/v1/labels?x=" + String(repeating: "x", count: 200_000)
        try await LoopbackServer.run(ledger: ledger) { server in
            try await server.connect { first in
                try await first.send(start)
                try await eventually { ledger.size(of: .connections) > 550_000 }
                try await server.connect { second in
                    try await second.send(start)
                    let answer = try await second.receive(until: "}")
                    #expect(
                        answer.hasPrefix("HTTP/1.1 429 ")
                            && answer.contains("buffers of connections")
                    )
                }
                try await first.send(" HTTP/1.1\r\nHost: localhost\r\n\r\n")
                let answer = try await first.receive(until: "}")
                #expect(answer.hasPrefix("HTTP/1.1 200 ") && answer.contains("Connection: close"))
                #expect(ledger.peak(of: .requests) > 600_000)
            }
            try await eventually { ledger.size(of: .connections) == 0 }
        }
    }

    @Test(arguments: [
        (
            "GET /<long> HTTP/1.1\r\nHost: x\r\n\r\n", "431",
            "POST"
        ),
        (
            "GET / HTTP/1.1\r\nHost: x\r\nX: <long>\r\n\r\n",
            "431", "1048576 bytes"
        ),
        ("NOT HTTP\r\n\r\n", "400", "cannot be read"),
        ("POST / HTTP/1.1\r\nHost: x\r\nContent-Length: x\r\n\r\n", "400", "content-length"),
    ])
    func `a request that cannot be read is answered with a JSON error, after those before it`(
        request: String,
        status: String,
        reason: String
    ) async throws {
        try await LoopbackServer.run { server in
            try await server.connect { connection in
                let long = String(repeating: "x", count: 3 << 20)
                let whole = request.split(separator: "<long>").joined(separator: long)
                try await connection.send(Self.get("query?query=42") + whole)
                let answers = try await connection.receiveAll()
                let second = try #require(answers.text.ranges(of: "HTTP/1.1 ").last)
                #expect(answers.text.hasPrefix("HTTP/1.1 200 "))
                let refusal = ReceivedAnswer(text: String(answers.text[second.lowerBound...]))
                #expect(refusal.text.hasPrefix("HTTP/1.1 \(status) "))
                #expect(refusal.head.contains("content-type: application/json"))
                #expect(refusal.length == refusal.body.utf8.count)
                #expect(refusal.body.hasPrefix(#"{"status":"error","errorType":"bad_data""#))
                #expect(refusal.body.contains(reason), "\(refusal.body)")
            }
        }
    }

    @Test func `a client that waits for permission gets it before it sends the body`() async throws
    {
        try await LoopbackServer.run { server in
            try await server.connect { connection in
                for number in 1...2 {
                    try await connection.send(
                        "POST /api/v1/query HTTP/1.1\r\nHost: x\r\nExpect: 100-Continue\r\n"
                            + "Content-Length: 7\r\n\r\n"
                    )
                    let permission = try await connection.receive(until: "\r\n\r\n")
                    #expect(permission == "HTTP/1.1 100 Continue\r\n\r\n")
                    try await connection.send("query=\(number)")
                    let answer = try await connection.receive(until: "}}")
                    #expect(answer.hasPrefix("HTTP/1.1 200 ") && answer.contains(#""\#(number)"]"#))
                }
            }
        }
    }

    @Test func `a client that is refused before it sends the body has to connect again`()
        async throws
    {
        try await LoopbackServer.run { server in
            try await server.connect { connection in
                try await connection.send(
                    "POST /live HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\n"
                        + "Content-Length: 7\r\n\r\n"
                )
                let answer = try await connection.receiveAll()
                #expect(answer.text.hasPrefix("HTTP/1.1 405 "))
                #expect(answer.head.contains("connection: close"))
            }
        }
    }

    @Test func `an old client gets no permission, because it does not know it`() async throws {
        try await LoopbackServer.run { server in
            try await server.connect { connection in
                try await connection.send(
                    "POST /api/v1/query HTTP/1.0\r\nExpect: 100-continue\r\n"
                        + "Content-Length: 7\r\n\r\nquery=1"
                )
                let answer = try await connection.receiveAll()
                #expect(answer.text.contains(" 200 OK\r\n"))
                #expect(answer.text.ranges(of: "HTTP/1.").count == 1)
            }
        }
    }

    @Test func `a server that is about to stop ends each connection with its next answer`()
        async throws
    {
        try await LoopbackServer.run(isStopping: true) { server in
            try await server.connect { connection in
                let requests = (1...3).map { Self.get("query?query=\($0)") }
                try await connection.send(requests.joined())
                let answers = try await connection.receiveAll()
                #expect(answers.text.ranges(of: "200 OK").count == 3)
                #expect(answers.text.lowercased().ranges(of: "connection: close").count == 1)
            }
        }
    }

    @Test func `a server that stops answers the requests that it has begun`() async throws {
        try await LoopbackServer.run { server in
            try await server.connect { connection in
                try await connection.send(Self.get("query?query=slow"))
                #expect(await server.nextEvent() == .asked)
                await server.stop()
                connection.finishSending()
                #expect(await server.nextEvent() == .cancelled)
                let answer = try await connection.receive(until: "no more")
                #expect(answer.hasPrefix("HTTP/1.1 499 "))
            }
        }
    }

    @Test(arguments: [
        "GET /api/v1/query?query=7 HTTP/1.1\r\nUpgrade: h2c\r\nConnection: Upgrade, HTTP2-Settings\r\n"
            + "HTTP2-Settings: AAEAAEAA\r\n\r\n",
        "POST /api/v1/query HTTP/1.1\r\nUpgrade: TLS/1.2\r\nConnection: upgrade\r\n"
            + "Content-Length: 7\r\n\r\nquery=7",
    ])
    func `an offer to upgrade is ignored, and its answer ends the connection`(
        request: String
    ) async throws {
        try await LoopbackServer.run { server in
            try await server.connect { connection in
                try await connection.send(request)
                let answer = try await connection.receiveAll()
                #expect(answer.text.hasPrefix("HTTP/1.1 200 ") && answer.body.contains(#","7"]"#))
                #expect(answer.head.contains("connection: close"))
            }
        }
    }

    @Test func `a connection without a request ends with its client, or with the server`()
        async throws
    {
        try await LoopbackServer.run { server in
            try await server.connect { connection in
                try await connection.send("PRI * ")
                connection.finishSending()
                #expect(try await connection.receive(until: "no more") == "")
            }
            try await server.connect { silent in
                // The server accepts connections in order, so an answer on `other` shows that it has accepted `silent`.
                try await server.connect { other in
                    try await other.send(Self.get("query?query=1"))
                    _ = try await other.receive(until: "}}")
                }
                await server.stop()
                #expect(try await silent.receive(until: "no more") == "")
            }
        }
    }
}
