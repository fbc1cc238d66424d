internal import JSONCoding
package import MetricsModel
internal import Synchronization

/// Verifies a JSON Web Token and identifies its caller.
///
/// Callers are cached until their tokens expire, so most requests need no signature check.
package final class JWTVerifier: Sendable {
    private struct State {
        /// The key set; nil until the first one is known.
        var keys: JWTKeySet?
        /// Increases with each new key set, so that a token verified with replaced keys is not cached.
        var generation = 0
        var known = KnownCallers()
    }

    private let policy: JWTPolicy
    private let selector: @Sendable (String) throws -> [LabelMatcher]
    private let onUnknownKey: @Sendable () -> Void
    private let state = Mutex(State())

    /// - Parameters:
    ///   - selector: Parses a selector.
    ///   - onUnknownKey: Called when a token needs a key that the key set does not have, a sign that the set may be
    ///     outdated.
    package init(
        _ policy: JWTPolicy,
        selector: @escaping @Sendable (String) throws -> [LabelMatcher],
        onUnknownKey: @escaping @Sendable () -> Void = {}
    ) {
        self.policy = policy
        self.selector = selector
        self.onUnknownKey = onUnknownKey
    }

    /// Replaces the key set; tokens signed by keys that are not in the new set are refused from now on.
    package func replace(_ keys: JWTKeySet) {
        state.withLock { state in
            state.keys = keys
            state.generation += 1
            state.known = KnownCallers()
        }
    }

    /// - Parameter now: Milliseconds since the Unix epoch.
    /// - Returns: nil if the text does not have the form of a JSON Web Token.
    package func caller(presenting text: String, at now: Int64) throws(AccessRefusal) -> Caller? {
        guard JSONWebToken.isLike(text) else { return nil }
        let digest = Digest(text)
        let (keys, generation, known) = state.withLock {
            ($0.keys, $0.generation, $0.known.caller(digest, at: now))
        }
        if let known { return known }
        guard let keys else { throw .notReady }
        let claims = try claims(text, keys)
        let found = try policy.caller(with: claims, at: now, selector: selector)
        state.withLock { state in
            guard state.generation == generation else { return }
            state.known.remember(digest, found.caller, until: found.expiresAt, at: now)
        }
        return found.caller
    }

    private func claims(_ text: String, _ keys: JWTKeySet) throws(AccessRefusal) -> JSON {
        do throws(JWTRefusal) {
            return try JSONWebToken(text).verify(keys)
        } catch {
            if error == .unknownKey { onUnknownKey() }
            throw .webToken(error)
        }
    }
}
