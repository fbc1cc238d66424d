import SuiteScheduling
import Testing

@testable import NetworkFixtures
@testable import PrometheusAPI

/// The pause that slows down clients which guess tokens.
@Suite(.sideBySide, .timeLimit(.minutes(3)))
struct TokenPauseTests {
    @Test func `a wrong token is refused only after a pause`() async throws {
        let pause = Duration.milliseconds(200)
        let tokens = TokenAuthentication(TestTokens([:]), pause: pause)
        try await LoopbackServer.run(authentication: .token(tokens)) { server in
            try await server.connect { connection in
                let start = ContinuousClock.now
                try await connection.send(
                    "GET /api/v1/labels HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer x\r\n\r\n"
                )
                let answer = try await connection.receive(until: "\r\n")
                #expect(answer.hasPrefix("HTTP/1.1 401 "))
                #expect(ContinuousClock.now - start >= pause)
            }
        }
    }
}
