import AccessControl
import ClusterInterface
import Foundation
import Logging
import MetricsModel
import Synchronization
import Testing

@testable import Credentials

@Suite struct AccessTokenWatchTests {
    private let store = TokenStore()
    private let register: AccessTokenRegister
    private let watch: AccessTokenWatch

    init() {
        let logger = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
        register = AccessTokenRegister(logger: logger)
        watch = register.watch(store)
    }

    private func create(scopes: [String] = ["read"], selector: String = "") -> String {
        var generator = SystemRandomNumberGenerator()
        let token = PresentedToken(using: &generator)
        let definition = AccessTokenDefinition(
            id: token.id,
            hash: token.hash,
            tenants: nil,
            scopes: scopes,
            selector: selector
        )
        store.change { $0.tokens.append(definition) }
        return token.text
    }

    private func refusal(of token: String) -> AccessRefusal? {
        do throws(AccessRefusal) {
            _ = try register.caller(presenting: token)
            return nil
        } catch {
            return error
        }
    }

    @Test func `without a first read, clients are told to try again`() async {
        let token = create()
        store.setAway(true)
        await watch.poll()
        #expect(refusal(of: token) == .notReady)
        store.setAway(false)
        await watch.poll()
        #expect(refusal(of: token) == nil)
    }

    @Test func `while the store is away, known tokens work and revoked ones do not`() async {
        let (kept, revoked) = (create(), create())
        await watch.poll()
        #expect(refusal(of: kept) == nil && refusal(of: revoked) == nil)
        store.change { $0.tokens.removeLast() }
        await watch.poll()
        store.setAway(true)
        await watch.poll()
        #expect(refusal(of: kept) == nil)
        #expect(refusal(of: revoked) == .invalid)
    }

    @Test func `a store that went back gets the revocation again, and lost tokens may return`()
        async
    {
        let revoked = create()
        await watch.poll()
        let backup = store.copy
        let lost = create()
        store.change { $0.tokens.removeFirst() }
        await watch.poll()
        let latest = store.copy
        store.restore(backup)
        await watch.poll()
        #expect(refusal(of: revoked) == .invalid && refusal(of: lost) == .invalid)
        #expect(store.copy.tokens.isEmpty)
        await watch.poll()
        store.restore(latest)
        await watch.poll()
        #expect(refusal(of: revoked) == .invalid && refusal(of: lost) == nil)
    }

    @Test func `the next run of a process knows which tokens were revoked`() async throws {
        let directory = NSTemporaryDirectory() + "engram-tokens-\(UUID().uuidString)"
        try FileManager.default.createDirectory(
            atPath: directory,
            withIntermediateDirectories: true
        )
        defer { try? FileManager.default.removeItem(atPath: directory) }
        watch.remember(in: directory)
        let (kept, revoked) = (create(), create())
        await watch.poll()
        let backup = store.copy
        store.change { $0.tokens.removeLast() }
        await watch.poll()
        store.restore(backup)
        let next = register.watch(store)
        next.remember(in: directory)
        await next.poll()
        #expect(refusal(of: kept) == nil && refusal(of: revoked) == .invalid)
    }

    @Test func `a token that this version does not understand is refused`() async throws {
        let scope = create(scopes: ["read", "fly"])
        let selector = create(selector: "{team=")
        await watch.poll()
        #expect(try register.caller(presenting: scope).scopes == [.read])
        #expect(refusal(of: selector) == .invalid)
    }

    @Test func `a use is written once in a minute, and again if the store was away`() async {
        let token = create()
        await watch.poll()
        #expect(store.uses == 0)
        #expect(refusal(of: token) == nil)
        store.setAway(true)
        await watch.poll()
        #expect(store.uses == 0)
        store.setAway(false)
        await watch.poll()
        #expect(store.uses == 1)
        #expect(refusal(of: token) == nil)
        await watch.poll()
        #expect(store.uses == 1)
    }
}

/// Access tokens in memory.
private final class TokenStore: AccessTokenStore {
    struct State {
        var tokens: [AccessTokenDefinition] = []
        var version: Int64 = 0
        var uses = 0
        var isAway = false
    }

    private let state = Mutex(State())

    /// The number of tokens whose last use was written.
    var uses: Int { state.withLock { $0.uses } }

    var copy: State { state.withLock { $0 } }

    func restore(_ copy: State) { state.withLock { $0 = copy } }

    func change(_ body: (inout State) -> Void) {
        state.withLock { state in
            body(&state)
            state.version += 1
        }
    }

    func setAway(_ isAway: Bool) { state.withLock { $0.isAway = isAway } }

    private func access<Value>(_ body: (inout State) -> Value) throws -> Value {
        try state.withLock { state in
            guard !state.isAway else { throw StoreError.unavailable("no answer") }
            return body(&state)
        }
    }

    func accessTokens(changedSince version: Int64?) async throws -> AccessTokenList? {
        try access { state in
            guard state.version != version else { return nil }
            let rows = state.tokens.map {
                AccessTokenRow(definition: $0, createdAt: 0, expiresAt: nil, lastUsedAt: nil)
            }
            return AccessTokenList(version: state.version, tokens: rows)
        }
    }

    func create(_ token: AccessTokenDefinition, lifetime: Duration?) async throws {
        change { $0.tokens.append(token) }
    }

    func revokeAccessToken(_ id: String) async throws -> Bool {
        change { $0.tokens.removeAll { $0.id == id } }
        return true
    }

    func noteUses(ofAccessTokens uses: [String: Duration]) async throws {
        try access { $0.uses += uses.count }
    }
}
