package import AccessControl
package import ClusterInterface
internal import CoreMetrics
package import Logging
internal import Machine
internal import PromQL
internal import Synchronization
internal import Telemetry

/// This process's in-memory copy of the access tokens.
package final class AccessTokenRegister: AccessTokenDirectory {
    private struct State {
        /// The access tokens in force; nil before the first read.
        var tokens: AccessTokens?
        var uses = AccessTokenUses()
    }

    private let state = Mutex(State())
    /// The verifier of JSON Web Tokens; nil if they are not accepted.
    private let webTokens: JWTVerifier?
    private let logger: Logger
    private let pace = LogPace()
    private let refusals: [AccessRefusal.Reason: Counter]

    package init(webTokens: JWTVerifier? = nil, logger: Logger) {
        self.webTokens = webTokens
        self.logger = logger
        refusals = AccessRefusal.Reason.allCases.reduce(into: [:]) { counters, reason in
            let counter = Counter(
                label: "engram_access_refusals_total",
                help: "Requests refused because of their access token or mesh identity, by reason.",
                dimensions: [("reason", reason.rawValue)]
            )
            counter.increment(by: 0)
            counters[reason] = counter
        }
    }

    package func caller(presenting token: String) throws(AccessRefusal) -> Caller {
        let now = SystemClock.now()
        if let caller = try webTokens?.caller(presenting: token, at: now) { return caller }
        guard let tokens = state.withLock({ $0.tokens }) else { throw .notReady }
        let caller = try tokens.caller(presenting: token, at: now)
        state.withLock { $0.uses.note(caller.name, at: now) }
        return caller
    }

    package func note(
        _ refusal: AccessRefusal,
        of name: String?,
        from peer: String,
        for path: String
    ) {
        refusals[refusal.reason]?.increment()
        // Missing credentials are not logged: browsers and some other clients send them only after a refusal.
        guard refusal != .missing, let silent = pace.next() else { return }
        logger.warning(
            "request refused",
            metadata: [
                "error": "\(refusal)", "caller": "\(name ?? "")", "peer": "\(peer)",
                "path": "\(path.prefix(200))", "not_logged_before": "\(silent)",
            ]
        )
    }

    /// Reads the tokens of a store regularly.
    package func watch(
        _ store: any AccessTokenStore,
        copies: (any StoreCopies)? = nil
    ) -> AccessTokenWatch {
        AccessTokenWatch(store: store, copies: copies, register: self, logger: logger)
    }

    /// Replaces the valid tokens with those read from the store; any other token is refused from now on.
    func replace(_ rows: [AccessTokenRow]) {
        let tokens = AccessTokens(rows.compactMap(token))
        state.withLock { $0.tokens = tokens }
    }

    /// Records in the store when each token was last used, for the tokens whose stored time is out of date.
    func writeUses(to store: any AccessTokenStore) async throws {
        let due = state.withLock { $0.uses.due }
        guard !due.isEmpty else { return }
        let now = SystemClock.now()
        try await store.noteUses(
            ofAccessTokens: due.mapValues { .milliseconds(max(0, now - $0)) }
        )
        state.withLock { $0.uses.noteWritten(due) }
    }

    /// Converts a row to an access token; returns nil if the row's selector cannot be parsed.
    ///
    /// Without its selector, the token would allow more than it should.
    private func token(_ row: AccessTokenRow) -> AccessToken? {
        let definition = row.definition
        do {
            let selector = definition.selector
            let visible = try selector.isEmpty ? [] : Parser.storedMatchers(selector)
            return AccessToken(
                id: definition.id,
                hash: definition.hash,
                expiresAt: row.expiresAt,
                caller: Caller(
                    name: definition.id,
                    tenants: definition.tenants.map(Caller.Tenants.only) ?? .all,
                    scopes: Set(definition.scopes.compactMap(Scope.init(rawValue:))),
                    visible: visible
                )
            )
        } catch {
            logger.error(
                "access token is not understood and refused",
                metadata: ["token": "\(definition.id)", "error": "\(error)"]
            )
            return nil
        }
    }
}

/// The last use of each token, and the last use that was written to the store.
///
/// All times are in milliseconds since the Unix epoch, keyed by token ID.
struct AccessTokenUses {
    private var last: [String: Int64] = [:]
    private var written: [String: Int64] = [:]

    /// The minimum time between two writes of a token's last use.
    private static let interval: Int64 = 60_000

    /// The last use of each token whose row is out of date.
    var due: [String: Int64] {
        last.filter { id, time in
            guard let written = written[id] else { return true }
            return time - written >= Self.interval
        }
    }

    mutating func note(_ id: String, at now: Int64) { last[id] = now }

    mutating func noteWritten(_ uses: [String: Int64]) { written.merge(uses) { $1 } }
}
