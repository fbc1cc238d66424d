internal import BackgroundWork
internal import ClusterInterface
internal import CoreMetrics
internal import Logging
internal import Machine
internal import MetricsModel
internal import ServiceLifecycle
internal import Synchronization
internal import Telemetry

/// Reads access tokens from the store when they have changed, and records in the store when each token was last used.
///
/// While the store is unavailable, the known tokens stay in force, and the revoked ones stay refused. If a revoked
/// token reappears because the store has lost commits, the token stays refused too, and is revoked once more.
package final class AccessTokenWatch: Service {
    private struct State {
        /// The tokens as last read; nil before the first read.
        var list: AccessTokenList?
        var polls = 0
        /// Whether the register has tokens, either from the store or from the copy on disk.
        var hasTokens = false
        var isAway = false
        /// The term of the database (one run of its server) in which the list was read; nil if the term is uncertain.
        var term: String?
        /// IDs of the tokens that this process has seen revoked, oldest first.
        var revoked: [String] = []
        /// Whether the last read of the store still listed some of the tokens in `revoked`.
        var hasRevoked = false
        /// The file that remembers revoked tokens across restarts; nil until `remember(in:)` is called.
        var file: RevokedTokensFile?
    }

    private let store: any AccessTokenStore
    private let copies: (any StoreCopies)?
    private let term: StoreTerm
    private let register: AccessTokenRegister
    private let logger: Logger
    private let state = Mutex(State())
    private let failures = Counter(
        label: "engram_access_token_store_failures_total",
        help:
            "Failed reads and updates of access tokens in the store; the known ones stay in force."
    )

    /// Longest time between two polls.
    ///
    /// It is short, so that new tokens and revocations take effect quickly.
    private static let interval = Duration.seconds(1)
    /// The number of polls after which all tokens are read, even if the version of the token list has not changed.
    ///
    /// This is needed because a restored backup may have the same version number but different tokens.
    private static let pollsForAll = 30
    /// The maximum number of revoked tokens that are remembered.
    private static let maximumRevoked = 10_000

    init(
        store: any AccessTokenStore,
        copies: (any StoreCopies)?,
        register: AccessTokenRegister,
        logger: Logger
    ) {
        self.store = store
        term = StoreTerm(of: store)
        self.copies = copies
        self.register = register
        self.logger = logger
        failures.increment(by: 0)
    }

    /// Remembers revoked tokens across restarts; call it before the first poll.
    package func remember(in directory: String) {
        let file = RevokedTokensFile(directory: directory)
        let revoked = Array(file.read().suffix(Self.maximumRevoked))
        state.withLock { ($0.file, $0.revoked) = (file, revoked) }
    }

    func run() async throws {
        let job = PeriodicJob(every: Self.interval, jitter: 0.7...0.95, on: SystemClock())
        await job.run { [self] in
            await poll()
        }
    }

    /// Reads changed tokens once, and logs errors.
    package func poll() async {
        do {
            try await read()
            try await register.writeUses(to: store)
            if setAway(false) { logger.info("the store of access tokens is available again") }
        } catch is CancellationError {
            return
        } catch {
            if case StoreError.unavailable = error { restore() }
            failures.increment()
            guard !setAway(true) else { return }
            logger.warning(
                "the store of access tokens is unavailable, the known ones stay in force",
                metadata: ["error": "\(error)"]
            )
        }
    }

    private func read() async throws {
        let began = term.current
        let known: Int64? = state.withLock { state in
            defer { state.polls += 1 }
            let isWhole = state.polls % Self.pollsForAll == 0 || state.term != began
            return isWhole || state.hasRevoked ? nil : state.list?.version
        }
        guard var list = try await store.accessTokens(changedSince: known) else { return }
        let ended = term.current
        let before = state.withLock { $0 }
        let revoked = Set(before.revoked)
        let returned = list.tokens.map(\.definition).filter { revoked.contains($0.id) }
        list.tokens.removeAll { revoked.contains($0.definition.id) }
        state.withLock { $0.hasTokens = true }
        copies?.save(list.tokens, as: .tokens)
        register.replace(list.tokens)
        let isOnward = before.term == ended && list.version > before.list?.version ?? .max
        let gone = logChanges(from: before.list, to: list, isOnward: isOnward)
        state.withLock { state in
            state.list = list
            state.term = began == ended ? ended : nil
            state.hasRevoked = !returned.isEmpty
            if isOnward { state.revoked = (state.revoked + gone).suffix(Self.maximumRevoked) }
        }
        if isOnward, !gone.isEmpty { saveRevoked() }
        for token in returned where try await store.revokeAccessToken(token.id) {
            log(.warning, "access token revoked again, the store had lost its revocation", [token])
        }
    }

    /// Restores the tokens that the previous run saved, if this run has not read any yet.
    private func restore() {
        state.withLock { state in
            guard !state.hasTokens, let tokens = copies?.load([AccessTokenRow].self, from: .tokens)
            else { return }
            state.hasTokens = true
            // Filter out revoked tokens, because the previous run may have been unable to update the copy.
            let revoked = Set(state.revoked)
            register.replace(tokens.filter { !revoked.contains($0.definition.id) })
        }
    }

    private func saveRevoked() {
        let (file, revoked) = state.withLock { ($0.file, $0.revoked) }
        do {
            try file?.write(revoked)
        } catch {
            logger.warning(
                "the next run will not know which access tokens were revoked",
                metadata: ["error": "\(error)"]
            )
        }
    }

    /// Logs which tokens were created and revoked.
    ///
    /// The servers' logs serve as the audit trail. A record in the store could not be trusted, because whoever creates
    /// tokens can also change the store.
    ///
    /// - Parameter isOnward: Whether it is certain that the store has lost no commits between the two lists. If so,
    ///   each missing token must have been revoked.
    /// - Returns: The IDs of the tokens that are in `before` but not in `after`.
    private func logChanges(
        from before: AccessTokenList?,
        to after: AccessTokenList,
        isOnward: Bool
    ) -> [String] {
        guard let before else {
            logger.info("access tokens read", metadata: ["count": "\(after.tokens.count)"])
            return []
        }
        let (old, new) = (before.tokens.map(\.definition), after.tokens.map(\.definition))
        let gone = Self.tokens(in: old, notIn: new)
        log(.info, "access token created", Self.tokens(in: new, notIn: old))
        if isOnward {
            log(.info, "access token revoked", gone)
        } else {
            log(.warning, "access token revoked, or lost by a store that went back", gone)
        }
        return gone.map(\.id)
    }

    private func log(
        _ level: Logger.Level,
        _ message: Logger.Message,
        _ tokens: [AccessTokenDefinition]
    ) {
        for token in tokens {
            logger.log(
                level: level,
                message,
                metadata: [
                    "token": "\(token.id)", "scopes": "\(token.scopes.joined(separator: ","))",
                    "tenants": "\(token.tenants?.map(\.name).joined(separator: ",") ?? "all")",
                ]
            )
        }
    }

    private static func tokens(
        in tokens: [AccessTokenDefinition],
        notIn others: [AccessTokenDefinition]
    ) -> [AccessTokenDefinition] {
        let known = Set(others.map(\.id))
        return tokens.filter { !known.contains($0.id) }
    }

    /// - Returns: Whether the store was unavailable before.
    private func setAway(_ isAway: Bool) -> Bool {
        state.withLock { state in
            defer { state.isAway = isAway }
            return state.isAway
        }
    }
}
