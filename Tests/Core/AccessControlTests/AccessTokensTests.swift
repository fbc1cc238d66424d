import AccessControl
import MetricsModel
import TestSupport
import Testing

@Suite struct AccessTokensTests {
    private let token: PresentedToken
    private let caller: Caller

    init() throws {
        var generator = SeededGenerator(seed: 1)
        token = PresentedToken(using: &generator)
        caller = Caller(name: token.id, tenants: .only([try TenantID("a")]), scopes: [.read])
    }

    private func tokens(expiresAt: Int64? = nil) -> AccessTokens {
        AccessTokens([
            AccessToken(id: token.id, hash: token.hash, expiresAt: expiresAt, caller: caller)
        ])
    }

    @Test func `a token has an ID and 192 random bits`() throws {
        #expect(token.text.utf8.count == 72)
        #expect(token.text.hasPrefix("engram_\(token.id)_"))
        #expect(PresentedToken(token.text)?.id == token.id)
        var generator = SeededGenerator(seed: 2)
        let other = PresentedToken(using: &generator)
        #expect(other.id != token.id && other.text.suffix(48) != token.text.suffix(48))
    }

    @Test func `the hash is SHA-256 in hexadecimal digits`() throws {
        let text =
            "engram_" + String(repeating: "0", count: 16) + "_" + String(repeating: "f", count: 48)
        let hash = try #require(PresentedToken(text)).hash
        #expect(hash == "a86b37e859222ad79803b98cec795bf8fd714beea79d7f884e771c327934510d")
    }

    @Test func `whoever presents the token is its caller`() throws {
        #expect(try tokens().caller(presenting: token.text, at: .max - 1) == caller)
        #expect(try tokens(expiresAt: 100).caller(presenting: token.text, at: 99) == caller)
    }

    @Test func `a token is refused from its expiry on`() {
        for now: Int64 in [100, 101] {
            #expect(throws: AccessRefusal.expired) {
                try tokens(expiresAt: 100).caller(presenting: token.text, at: now)
            }
        }
    }

    @Test func `other texts are refused alike`() throws {
        let text = token.text
        var generator = SeededGenerator(seed: 2)
        let wrong = [
            "", "engram_", text + "0", String(text.dropLast()), text.uppercased(), " " + text,
            String(text.dropLast()) + (text.hasSuffix("0") ? "1" : "0"), token.id, token.hash,
            text.replacing("engram", with: "engrem"), text.replacing(token.id, with: "é"),
            PresentedToken(using: &generator).text, String(repeating: "_", count: 72),
        ]
        for text in wrong {
            #expect(throws: AccessRefusal.invalid, "\(text)") {
                try tokens(expiresAt: 0).caller(presenting: text, at: 1)
            }
        }
    }
}
