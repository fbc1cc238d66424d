/// A cache of the callers of verified tokens, kept until the tokens expire.
struct KnownCallers {
    private var callers: [Digest: (caller: Caller, expiresAt: Int64)] = [:]
    private let capacity: Int

    /// - Parameter capacity: The maximum number of tokens that are remembered.
    init(capacity: Int = 10_000) { self.capacity = capacity }

    /// Returns the cached caller of a token that has not expired; all times are milliseconds since the Unix epoch.
    func caller(_ token: Digest, at now: Int64) -> Caller? {
        guard let known = callers[token], now < known.expiresAt else { return nil }
        return known.caller
    }

    mutating func remember(_ token: Digest, _ caller: Caller, until expiresAt: Int64, at now: Int64)
    {
        if callers.count >= capacity { callers = callers.filter { now < $0.value.expiresAt } }
        // Clearing the cache is harmless: an evicted token only costs one more check of its signature.
        if callers.count >= capacity { callers = [:] }
        callers[token] = (caller, expiresAt)
    }
}
