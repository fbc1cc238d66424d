internal import AsyncHTTPClient
internal import ClusterInterface
internal import Logging
internal import Machine
internal import NIOCore
internal import NIOHTTP1
internal import NIOPosix
internal import NIOSSL
internal import OutgoingHTTP
internal import Synchronization
internal import Telemetry

/// Sends individual requests to one service over persistent connections, and enforces their timeouts.
final class S3Transport: Sendable {
    /// An HTTP client that closes its connections when the last request that uses it has ended.
    private final class Pool: Sendable {
        let client: HTTPClient
        let roots: TrustRoots

        init(_ configuration: HTTPClient.Configuration, roots: TrustRoots) {
            var configuration = configuration
            configuration.tlsConfiguration = roots.tls
            client = HTTPClient(configuration: configuration)
            self.roots = roots
        }

        deinit { client.shutdown { _ in } }
    }

    /// The interval between checks of the CA files for changes, in milliseconds.
    private static let reloadInterval: Int64 = 10_000

    private let origin: String
    private let limits: TimeLimits
    private let configuration: HTTPClient.Configuration
    private let clock: any ProcessClock
    private let logger: Logger
    private let state: Mutex<(pool: Pool, nextReload: Int64)>

    /// - Parameters:
    ///   - origin: `SCHEME://HOST:PORT`.
    ///   - proxies: The environment with the proxy variables.
    init(
        origin: String,
        connections: Int,
        roots: TrustRoots,
        proxies: [String: String],
        limits: TimeLimits,
        clock: any ProcessClock,
        logger: Logger
    ) throws(S3SetupError) {
        let progress = TimeAmount(limits.progress)
        var configuration = HTTPClient.Configuration.outgoing(
            timeout: .init(connect: TimeAmount(limits.connect), read: progress, write: progress)
        )
        do {
            configuration.proxy = try ServerURL(origin).flatMap {
                try ProxyVariables(proxies).proxy(for: $0)
            }
        } catch {
            throw S3SetupError("\(error)")
        }
        // Use HTTP/1 only, because with HTTP/2 all transfers would share one connection.
        configuration.httpVersion = .http1Only
        configuration.connectionPool.concurrentHTTP1ConnectionsPerHostSoftLimit = connections
        // S3 closes idle connections after 20 s, and a request that races with that close fails. So close them earlier.
        configuration.connectionPool.idleTimeout = .seconds(15)
        self.origin = origin
        self.limits = limits
        self.configuration = configuration
        self.clock = clock
        self.logger = logger
        state = Mutex((Pool(configuration, roots: roots), clock.uptime + Self.reloadInterval))
    }

    /// - Parameters:
    ///   - size: The maximum number of bytes that are sent or received.
    ///   - firstByte: The timeout for the response headers, if it is shorter than the progress timeout.
    /// - Throws: ``AttemptFailure`` or `CancellationError`.
    func send<Value: Sendable>(
        _ request: HTTPClientRequest,
        size: Int = 0,
        firstByte: Duration? = nil,
        read: @escaping @Sendable (S3Response) async throws -> Value
    ) async throws -> Value {
        let (pool, whole) = (currentPool(), limits.whole(forSize: size))
        defer { withExtendedLifetime(pool) {} }
        do {
            return try await withThrowingTaskGroup(of: Value.self) { group in
                group.addTask {
                    var request = request
                    request.headers.add(name: "user-agent", value: Self.userAgent)
                    let response = try await pool.client.execute(
                        request,
                        deadline: firstByte.map { .now() + TimeAmount($0) } ?? .distantFuture
                    )
                    return try await read(S3Response(response: response))
                }
                group.addTask {
                    try await Task.sleep(for: whole)
                    throw AttemptFailure(.fault, "the request did not end within \(whole)")
                }
                defer { group.cancelAll() }
                guard let value = try await group.next() else { throw CancellationError() }
                return value
            }
        } catch {
            try Task.checkCancellation()
            throw explained(error, firstByte: firstByte ?? limits.progress)
        }
    }

    private static let userAgent = "engram/\(BuildInformation.version)"

    private func currentPool() -> Pool {
        let now = clock.uptime
        let (pool, isDue) = state.withLock { state in
            guard now >= state.nextReload else { return (state.pool, false) }
            state.nextReload = now + Self.reloadInterval
            return (state.pool, true)
        }
        do {
            guard isDue, let roots = try pool.roots.changed() else { return pool }
            let fresh = Pool(configuration, roots: roots)
            state.withLock { $0.pool = fresh }
            return fresh
        } catch {
            logger.error(
                "authorities for the bucket refused, the previous ones stay in use",
                metadata: ["error": "\(error)"]
            )
            return pool
        }
    }

    private func explained(_ error: any Error, firstByte: Duration) -> AttemptFailure {
        switch error {
        case let failure as AttemptFailure: return failure
        case let error as HTTPClientError: return explained(client: error, firstByte: firstByte)
        case ChannelError.connectTimeout:
            return explained(client: .connectTimeout, firstByte: firstByte)
        case let error as NIOConnectionError:
            let reason = error.connectionErrors.first.map {
                ReadableLog.plain(error: "\($0.error)")
            }
            return AttemptFailure(
                .fault,
                "no connection to \(origin): \(reason ?? "\(error.host) has no address")"
            )
        case let error as NIOSSLExtraError where error == .failedToValidateHostname:
            return AttemptFailure(.refusal, "the certificate of \(origin) is for another host")
        case is NIOSSLError where "\(error)".contains("CERTIFICATE_VERIFY_FAILED"):
            return AttemptFailure(
                .refusal,
                "the certificate of \(origin) is not trusted, or has expired; "
                    + "objects.tlsTrustRootsFile can name its authority"
            )
        case is NIOSSLError where "\(error)".contains("WRONG_VERSION_NUMBER"):
            return AttemptFailure(.refusal, "\(origin) has no TLS; its URL must begin with http://")
        default:
            let reason = ReadableLog.plain(error: "\(error)")
            return AttemptFailure(.fault, "the connection to \(origin) failed: \(reason)")
        }
    }

    private func explained(client error: HTTPClientError, firstByte: Duration) -> AttemptFailure {
        switch error {
        case .connectTimeout, .tlsHandshakeTimeout, .getConnectionFromPoolTimeout,
            .httpProxyHandshakeTimeout, .socksHandshakeTimeout:
            AttemptFailure(.silence, "no connection to \(origin) after \(limits.connect)")
        case .deadlineExceeded:
            AttemptFailure(.silence, "no response from \(origin) after \(firstByte)")
        case .readTimeout, .writeTimeout:
            AttemptFailure(.silence, "\(origin) was silent for \(limits.progress)")
        case .invalidProxyResponse, .proxyAuthenticationRequired:
            AttemptFailure(
                .fault,
                "the proxy refused the connection to \(origin); no_proxy names servers without one"
            )
        // The error's description is not used, because it may contain header values.
        default:
            AttemptFailure(.fault, "the connection to \(origin) failed: \(error.shortDescription)")
        }
    }
}
