internal import Logging

/// Caches and renews the credentials of a source; a request waits only if there are no valid credentials.
actor CredentialCache {
    private let fetcher: CredentialFetcher
    private let clock: SigningClock
    private let logger: Logger
    private var renewal = CredentialRenewal()
    /// The running fetch, which all requests share.
    ///
    /// No request cancels it, so only the transport's timeouts limit its duration.
    private var fetch: Task<Void, Never>?

    init(_ fetcher: CredentialFetcher, clock: SigningClock, logger: Logger) {
        self.fetcher = fetcher
        self.clock = clock
        self.logger = logger
    }

    /// - Parameter refused: Credentials that the bucket has just refused; they are returned again only if no other
    ///   valid credentials are available.
    func credentials(refused: S3Credentials? = nil) async throws -> S3Credentials {
        if fetch == nil, renewal.isDue(at: clock.now, refused: refused) {
            fetch = Task { await renew() }
        }
        if let usable = renewal.usable(at: clock.now), usable != refused { return usable }
        if let fetch { await Self.wait(for: fetch) }
        try Task.checkCancellation()
        if let usable = renewal.usable(at: clock.now) { return usable }
        let failure = renewal.failure ?? AttemptFailure(.fault, "they have expired")
        throw AttemptFailure(
            failure.reason == .refusal ? .refusal : .fault,
            "no credentials: " + failure.cause
        )
    }

    private func renew() async {
        defer { fetch = nil }
        var retries = Retries()
        var budget = RetryBudget()
        while true {
            do {
                let fresh = try await fetcher.fetch()
                return renewal.record(.success(fresh), at: clock.now)
            } catch {
                let failure = error as? AttemptFailure ?? AttemptFailure(.refusal, "\(error)")
                // Retry only server and connection errors. Do not retry if the service has sent no response at all
                // (`.silence`), because it has already had enough time.
                if failure.reason == .fault,
                    case .retry(let wait) = retries.step(
                        after: .fault,
                        budget: &budget,
                        jitter: 1,
                        at: 0
                    )
                {
                    try? await Task.sleep(for: wait)
                    continue
                }
                return record(failure)
            }
        }
    }

    private func record(_ failure: AttemptFailure) {
        if renewal.failure != failure {
            logger.warning(
                "credentials for the bucket not renewed, the previous ones are used while they are valid",
                metadata: ["error": "\(failure.cause)"]
            )
        }
        renewal.record(.failure(failure), at: clock.now)
    }

    /// Waits for a task to finish; unlike `Task.value`, it returns early if the waiting task is cancelled.
    private static func wait(for task: Task<Void, Never>) async {
        let (ended, continuation) = AsyncStream.makeStream(of: Never.self)
        Task {
            await task.value
            continuation.finish()
        }
        for await _ in ended {}
    }
}
