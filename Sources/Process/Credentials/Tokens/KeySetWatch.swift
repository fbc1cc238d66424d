package import AccessControl
internal import BackgroundWork
package import ConfigurationText
internal import CoreMetrics
package import Logging
internal import Machine
internal import PromQL
internal import ServiceLifecycle
package import Settings
internal import Synchronization
package import Telemetry

/// Keeps the keys for JSON Web Tokens up to date.
///
/// If the keys cannot be read, the last keys that were read successfully stay in force.
package final class KeySetWatch: Service {
    /// How often a key set is reloaded.
    struct Pace {
        /// The time between two regular reads.
        var interval: Duration
        /// Shortest time between any two reads.
        var pause: Duration

        static let file = Pace(interval: .seconds(3), pause: .seconds(1))
        /// The pace for a key set at a URL.
        ///
        /// It is slower than for a file, because a token with an unknown key triggers a read, and anyone can send such
        /// tokens.
        static let url = Pace(interval: .seconds(300), pause: .seconds(5))
    }

    package let verifier: JWTVerifier
    private let source: KeySetSource
    private let pace: Pace
    private let logger: Logger
    /// The requests to read the key set again; several pending requests are coalesced.
    private let wishes: AsyncStream<Void>
    private let wish: AsyncStream<Void>.Continuation
    /// The bytes of the key set in force, and the error of the last read if that read failed.
    private let state = Mutex<(bytes: [UInt8]?, failure: String?)>((nil, nil))
    private let failures = Counter(
        label: "engram_access_key_set_failures_total",
        help: "Failed reads of the keys for JSON Web Tokens; the previous ones stay in force."
    )

    init(_ policy: JWTPolicy, source: KeySetSource, pace: Pace? = nil, logger: Logger) {
        let (wishes, wish) = AsyncStream.makeStream(
            of: Void.self,
            bufferingPolicy: .bufferingNewest(1)
        )
        (self.wishes, self.wish, self.source, self.logger) = (wishes, wish, source, logger)
        self.pace = pace ?? (source.isFile ? .file : .url)
        verifier = .parsingSelectors(policy) { wish.yield() }
        failures.increment(by: 0)
    }

    /// Requests a reload of the key set.
    package func reload() { wish.yield() }

    /// Keeps the process unready until the first read of the key set has succeeded or failed.
    ///
    /// A failure ends the wait too, because other credentials work while the identity provider is unreachable.
    package func holdUntilFirstRead(_ readiness: Readiness) {
        readiness.follow("keys") { [self] in
            let hasEnded = self.state.withLock { $0.bytes != nil || $0.failure != nil }
            return hasEnded ? .ready : .notReady(reason: "reading the keys for JSON Web Tokens")
        }
    }

    /// Loads the key set before the server starts, if the set is in a file.
    ///
    /// The start does not wait for a key set at a URL, because that URL may be unreachable for a long time.
    package func prepare() async {
        if source.isFile { await load() }
    }

    func run() async throws {
        await GracefulStop.cancelling { [self] in
            await withDiscardingTaskGroup { group in
                group.addTask { [self] in
                    let job = PeriodicJob(
                        every: self.pace.interval,
                        startsAtOnce: true,
                        on: SystemClock()
                    )
                    await job.run { self.wish.yield() }
                }
                for await _ in wishes {
                    await load()
                    try? await Task.sleep(for: pace.pause)
                }
            }
        }
    }

    /// Reads the key set once, and logs the result if it differs from that of the previous read.
    private func load() async {
        do {
            try take(try await source.read())
        } catch {
            guard !Task.isCancelled else { return }
            failures.increment()
            wish.yield()
            let text = "\(error)"
            guard state.withLock({ exchange(&$0.failure, with: text) }) != text else { return }
            logger.error(
                "keys for JSON Web Tokens cannot be read, the previous ones stay in force",
                metadata: ["source": "\(source.location)", "error": "\(text)"]
            )
        }
    }

    private func take(_ bytes: [UInt8]) throws {
        let (isKnown, hadFailed) = state.withLock { ($0.bytes == bytes, $0.failure != nil) }
        if !isKnown { verifier.replace(try JWTKeySet(bytes)) }
        state.withLock { $0 = (bytes, nil) }
        guard !isKnown || hadFailed else { return }
        logger.info("keys for JSON Web Tokens read", metadata: ["source": "\(source.location)"])
    }
}

extension KeySetWatch {
    /// The watch of the configured key set; nil if there is none.
    package convenience init?(_ auth: AuthSettings, logger: Logger) {
        guard !auth.jwtKeySet.isEmpty else { return nil }
        self.init(auth.jwt, source: KeySetSource(auth), logger: logger)
    }

    /// Checks the file of the key set or, for a key set at a URL, the files with the trust roots and the bearer token.
    ///
    /// - Throws: An error that names the configuration key.
    package static func check(_ configuration: LoadedConfiguration) throws(ConfigurationError) {
        let source = KeySetSource(configuration.settings.auth)
        func check(
            _ key: String,
            _ path: String,
            _ read: () throws -> Void
        ) throws(ConfigurationError) {
            guard !path.isEmpty else { return }
            do {
                try read()
            } catch {
                throw .invalidValue(
                    key: key,
                    value: path,
                    source: configuration.sources[key] ?? .standard,
                    reason: "\(error)"
                )
            }
        }
        let needsURL = KeySetUnavailable("it needs a URL in auth.jwtKeySet")
        try check("auth.jwtKeySet", source.location) {
            if source.isFile { _ = try JWTKeySet(try source.readFile()) }
        }
        try check("auth.jwtKeySetTrustRootsFile", source.trustRootsFile) {
            guard !source.isFile else { throw needsURL }
            _ = try source.readTrustRoots()
        }
        try check("auth.jwtKeySetTokenFile", source.tokenFile) {
            guard !source.isFile else { throw needsURL }
            _ = try source.readToken()
        }
    }
}

extension JWTVerifier {
    /// Creates a verifier that parses the selector claim of tokens as PromQL.
    package static func parsingSelectors(
        _ policy: JWTPolicy,
        onUnknownKey: @escaping @Sendable () -> Void = {}
    ) -> JWTVerifier {
        JWTVerifier(
            policy,
            selector: { try Parser.parseSelector($0).matchers },
            onUnknownKey: onUnknownKey
        )
    }
}
