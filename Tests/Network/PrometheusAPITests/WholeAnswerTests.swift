import Testing

@testable import NetworkFixtures
@testable import PrometheusAPI

/// Responses larger than any socket's buffers, to a client that takes them in small pieces.
@Suite(.timeLimit(.minutes(5))) struct WholeAnswerTests {
    /// 300,000 points, 8 MB.
    private static let query = "query=vector(1.2345678)%5B300000s:1s%5D"

    @Test(arguments: [
        "HTTP/1.1\r\nHost: x\r\nConnection: close", "HTTP/1.1\r\nHost: x\r\nConnection: Close",
        "HTTP/1.0\r\nHost: x", "HTTP/1.0",
    ])
    func `every byte arrives before the connection is closed`(protocol end: String) async throws {
        try await LoopbackServer.run { server in
            try await server.connect(receiveBuffer: 4096) { connection in
                try await connection.send("GET /api/v1/query?\(Self.query) \(end)\r\n\r\n")
                let answer = try await connection.receiveAll()
                Self.expectWhole(answer)
                #expect(answer.head.contains("connection: close"))
            }
        }
    }

    @Test func `every byte arrives when the server stops meanwhile`() async throws {
        try await LoopbackServer.run { server in
            try await server.connect(receiveBuffer: 4096) { connection in
                try await connection.send(
                    "GET /api/v1/query?\(Self.query) HTTP/1.1\r\nHost: x\r\n\r\n"
                )
                _ = try await connection.receive(until: "\r\n")
                await server.stop()
                let rest = try await connection.receiveAll()
                #expect(rest.text.hasSuffix("]]}]}}"))
            }
        }
    }

    @Test func `an old client that asks for it keeps its connection`() async throws {
        try await LoopbackServer.run { server in
            try await server.connect { connection in
                for number in 0..<3 {
                    try await connection.send(
                        "GET /api/v1/query?query=\(number) HTTP/1.0\r\nConnection: keep-alive\r\n\r\n"
                    )
                    let answer = try await connection.receive(until: "}}")
                    #expect(answer.contains(#","\#(number)"]"#))
                    #expect(answer.lowercased().contains("connection: keep-alive"))
                }
            }
        }
    }

    @Test func `a refusal arrives though the client goes on sending`() async throws {
        try await LoopbackServer.run { server in
            try await server.connect { connection in
                let size = 64 << 20
                try await connection.send(
                    "POST /api/v1/query HTTP/1.1\r\nHost: x\r\nConnection: close\r\n"
                        + "Content-Length: \(size)\r\n\r\n"
                )
                // Errors are ignored, because the server may close the connection while the body is being sent.
                for _ in 0..<8 {
                    try? await connection.send(String(repeating: "x", count: 1 << 20))
                }
                let answer = try await connection.receiveAll()
                #expect(answer.text.hasPrefix("HTTP/1.1 413 "), "\(answer.text.prefix(200))")
            }
        }
    }

    private static func expectWhole(_ answer: ReceivedAnswer) {
        #expect(answer.text.hasPrefix("HTTP/1."))
        #expect(answer.head.contains(" 200 ok"))
        #expect(answer.length == answer.body.utf8.count)
        #expect(answer.body.hasSuffix("]]}]}}"))
        #expect(answer.body.utf8.count > 7_000_000)
    }
}
