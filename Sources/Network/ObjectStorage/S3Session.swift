internal import AsyncHTTPClient
internal import ClusterInterface
internal import CoreMetrics
internal import Logging
internal import MetricsModel
internal import NIOCore
internal import NIOHTTP1
internal import Synchronization
internal import Telemetry

/// Performs S3 requests: each request waits for the concurrency limiter, and is then signed, sent and retried.
final class S3Session: Sendable {
    private let url: BucketURL
    private let address: BucketAddress
    private let region: String
    private let transport: S3Transport
    private let credentials: CredentialCache
    private let limiter: RequestLimiter
    private let limits: TimeLimits
    private let clock: any ProcessClock
    private let signingClock: SigningClock
    private let metrics: [S3Request.Operation: S3Metrics]
    private let logger: Logger
    private let clockWarnings = LogPace()
    private let budget = Mutex(RetryBudget())
    private let silence = Mutex(Silence())

    init(
        _ url: BucketURL,
        _ settings: S3Settings,
        environment: [String: String],
        limits: TimeLimits,
        clock: any ProcessClock,
        metrics factory: any MetricsFactory,
        logger: Logger
    ) throws(S3SetupError) {
        let variables = AWSVariables(environment: environment)
        region = try variables.region(of: settings)
        var endpoint = settings.endpoint
        if endpoint == nil { endpoint = try variables.endpoint(of: "S3") }
        address = BucketAddress(
            bucket: url.bucket,
            endpoint: endpoint,
            region: region,
            usesFIPS: variables.usesFIPS
        )
        let roots = try TrustRoots(settings, variables)
        func connect(
            _ origin: String,
            usesProxy: Bool,
            _ limits: TimeLimits
        ) throws(S3SetupError) -> S3Transport {
            try S3Transport(
                origin: origin,
                connections: settings.concurrency,
                roots: roots,
                proxies: usesProxy ? environment : [:],
                limits: limits,
                clock: clock,
                logger: logger
            )
        }
        transport = try connect(address.origin, usesProxy: true, limits)
        let source = try CredentialSource(settings, variables, region: region)
        let fetcher = try CredentialFetcher(source) { origin, usesProxy throws(S3SetupError) in
            try connect(origin, usesProxy: usesProxy, limits.forCredentials)
        }
        signingClock = SigningClock(clock)
        credentials = CredentialCache(fetcher, clock: signingClock, logger: logger)
        limiter = RequestLimiter(
            limit: settings.concurrency,
            waiting: S3Metrics.waiting(factory: factory)
        )
        metrics = Dictionary(
            uniqueKeysWithValues: S3Request.Operation.allCases.map {
                ($0, S3Metrics($0, factory: factory))
            }
        )
        self.url = url
        self.limits = limits
        self.clock = clock
        self.logger = logger
        logger.info(
            "bucket configured",
            metadata: [
                "bucket": "\(url)", "endpoint": "\(address.origin)", "region": "\(region)",
                "credentials": "\(source.name)",
            ]
        )
    }

    /// - Parameters:
    ///   - size: Bytes of the object that are sent or received.
    ///   - tenant: nil for background work.
    /// - Throws: `ObjectStoreError` or `CancellationError`.
    func perform<Value: Sendable>(
        _ request: S3Request,
        size: Int = 0,
        for tenant: TenantID? = nil,
        read: @escaping @Sendable (S3Response) async throws -> Value
    ) async throws -> Value {
        let metrics = metrics[request.operation]
        do {
            // A request counts as in flight while it waits for a retry, so a bucket that throttles gets fewer requests.
            let value = try await limiter.run(for: tenant) {
                try await retry(request, size: size, isQuery: tenant != nil, read: read)
            }
            metrics?.recordTransfer(size: size)
            return value
        } catch let failure as AttemptFailure {
            metrics?.recordFailure(failure.kind)
            let subject = [request.operation.rawValue, request.key].compactMap(\.self)
            throw ObjectStoreError(
                failure.kind,
                at: url.description,
                cause: "\(subject.joined(separator: " ")): \(failure.cause)"
            )
        }
    }

    private func retry<Value: Sendable>(
        _ request: S3Request,
        size: Int,
        isQuery: Bool,
        read: @escaping @Sendable (S3Response) async throws -> Value
    ) async throws -> Value {
        var retries = Retries()
        var address = address
        var followsFault = false
        while true {
            let keys = try await credentials.credentials()
            var signed = request.signed(
                for: address,
                region: region,
                with: keys,
                at: signingClock.now
            )
            if followsFault { Self.prepareAfterFault(&signed, body: request.body) }
            let isHurried = isQuery && silence.withLock { $0.lasts(at: clock.uptime) }
            let firstByte = isHurried ? limits.firstByteInSilence : isQuery ? limits.firstByte : nil
            let failure: AttemptFailure
            do {
                return try await attempt(request.operation, isHurried: isHurried) {
                    try await transport.send(signed, size: size, firstByte: firstByte) { response in
                        self.recordResponse()
                        return try await read(response)
                    }
                }
            } catch let error as AttemptFailure {
                failure = error.cleaned(of: [keys.secret, keys.token])
            }
            if isHurried, failure.reason == .silence { throw failure }
            followsFault = [.fault, .cutRefusal].contains(failure.reason)
            let (jitter, now) = (clock.random(in: 0...1), clock.uptime)
            let step = budget.withLock {
                retries.step(after: failure.reason, budget: &$0, jitter: jitter, at: now)
            }
            switch step {
            case .fail: throw failure
            case .retry(let wait): try await clock.sleep(wait)
            case .setClock(let time): setClock(to: time)
            case .renewCredentials:
                guard try await credentials.credentials(refused: keys) != keys else {
                    throw failure
                }
            case .follow(let location):
                guard let next = address.redirected(to: location) else {
                    throw AttemptFailure(.refusal, "it redirects to another service")
                }
                address = next
            }
        }
    }

    private static func prepareAfterFault(_ request: inout HTTPClientRequest, body: [UInt8]) {
        // The previous attempt failed, so the connection may lead to a broken server. Close it after this attempt, so
        // that the pool does not reuse it.
        request.headers.add(name: "connection", value: "close")
        if body.count >= DelayedBody.minimumSize {
            request.body = .stream(DelayedBody(body), length: .known(Int64(body.count)))
        }
    }

    /// Runs one attempt, and records its outcome.
    private func attempt<Value>(
        _ operation: S3Request.Operation,
        isHurried: Bool,
        _ body: () async throws -> Value
    ) async throws -> Value {
        let start = clock.uptime
        do {
            let value = try await body()
            metrics[operation]?.recordAttempt(error: nil, milliseconds: clock.uptime - start)
            budget.withLock { $0.recordSuccess() }
            return value
        } catch {
            let now = clock.uptime
            metrics[operation]?.recordAttempt(error: error, milliseconds: now - start)
            if !isHurried, (error as? AttemptFailure)?.reason == .silence {
                silence.withLock { $0.recordTimeout(since: start, at: now) }
            }
            throw error
        }
    }

    private func recordResponse() {
        let now = clock.uptime
        silence.withLock { $0.recordResponse(at: now) }
    }

    private func setClock(to time: Int64) {
        let offset = signingClock.set(to: time)
        guard clockWarnings.next() != nil else { return }
        logger.warning(
            "the clock of the bucket differs from ours, requests are signed with its time",
            metadata: ["offset_seconds": "\(offset / 1000)"]
        )
    }
}
