internal import Glibc
internal import HTTPTypes
internal import Hummingbird
internal import HummingbirdCore
package import Logging
package import NIOCore
internal import ServiceLifecycle
internal import Synchronization
package import Telemetry

/// The HTTP server of a process.
package final class HTTPServer: Service {
    /// The APIs that a process can serve; ``sections`` has their routes.
    package struct Parts: Sendable {
        package var operations: OperationsAPI
        package var push: PushAPI?
        package var query: QueryAPI?
        package var catalog: CatalogAPI?
        package var ingester: IngesterAPI?
        package var ring: RingAPI?
        package var limits: LimitsAPI?
        package var overrides: OverridesAPI?
        package var discards: DiscardsAPI?
        package var deletions: DeletionAPI?
        package var compactor: CompactorAPI?
        package var haTracker: HATrackerAPI?
        package var statistics: TenantStatisticsAPI?
        package var rules: RulesAPI?
        package var ruleConfiguration: RuleConfigurationAPI?
        package var web: WebAPI?
        /// Samples the requests of tenants; nil if tracing is off.
        package var tracer: ProcessTracer?
        /// The limit on open connections, beyond which clients wait until one closes; nil for no limit.
        package var connectionLimit: ConnectionLimit?
        package var resources = TenantResources()
        /// The known tenants, which are used to expand a tenant pattern into the tenants that match it.
        package var knownTenants: KnownTenants?

        package init(operations: OperationsAPI) { self.operations = operations }
    }

    private let parts: Parts
    private let authentication: Authentication
    private let host: String
    private let port: Int
    private let hosts: HostPolicy?
    private let corsOrigins: [String]
    private let ignoredTenants: IgnoredTenants?
    private let allowsFederation: Bool
    private let isStopping: @Sendable () -> Bool
    private let protect: (@Sendable (any Channel) throws -> Void)?
    private let logger: Logger
    private let onListening: @Sendable (Int) -> Void

    /// - Parameters:
    ///   - hosts: The hosts that the server answers for; nil for all.
    ///   - corsOrigins: Origins of web pages that may read responses; `*` is every origin.
    ///   - ignoredTenants: Records the tenant names that clients send while `auth.mode` is `none`. The server ignores
    ///     the names in that mode, because all data belong to one tenant.
    ///   - allowsFederation: Whether a request may read the data of several tenants.
    ///   - isStopping: Whether the server is shutting down; then each connection ends with its next response.
    ///   - protect: Adds TLS to an accepted connection; nil for connections without TLS.
    ///   - onListening: Called with the port when the server accepts connections; useful if `port` is 0.
    package init(
        parts: Parts,
        authentication: Authentication,
        host: String,
        port: Int,
        hosts: HostPolicy? = nil,
        corsOrigins: [String] = [],
        ignoredTenants: IgnoredTenants? = nil,
        allowsFederation: Bool = true,
        isStopping: @escaping @Sendable () -> Bool = { false },
        protect: (@Sendable (any Channel) throws -> Void)? = nil,
        logger: Logger,
        onListening: @escaping @Sendable (Int) -> Void = { _ in }
    ) {
        self.parts = parts
        self.authentication = authentication
        self.host = host
        self.port = port
        self.hosts = hosts
        self.corsOrigins = corsOrigins
        self.ignoredTenants = ignoredTenants
        self.allowsFederation = allowsFederation
        self.isStopping = isStopping
        self.protect = protect
        self.logger = logger
        self.onListening = onListening
    }

    package func run() async throws {
        let cause: String
        do {
            return try await serve()
        } catch let error as IOError {
            cause =
                switch error.errnoCode {
                case EADDRINUSE: "the address is in use"
                case EADDRNOTAVAIL: "this machine does not have the address"
                default: ReadableLog.plain(error: "\(error)")
                }
        } catch is SocketAddressError.UnknownHost {
            cause =
                host.contains(":")
                ? "this machine has no IPv6 network" : "the host name cannot be resolved"
        }
        throw ListenError(
            address: "\(host.contains(":") ? "[\(host)]" : host):\(port)",
            cause: cause
        )
    }

    /// A connection without traffic for this long is closed, even while a request is being received.
    static let idleTimeout = TimeAmount.seconds(120)
    /// The maximum size in bytes of the URL and the headers of a request.
    ///
    /// Grafana sends long selectors with GET.
    static let maximumHeadSize = 1 << 20

    private static var connections: HTTP1Channel.Configuration {
        HTTP1Channel.Configuration(
            additionalChannelHandlers: [UnreadableRequests(), StalledResponses()],
            idleTimeout: idleTimeout,
            httpDecoderConfiguration: .init(
                maxHeaderFieldSize: maximumHeadSize,
                maxHeaderListSize: maximumHeadSize
            )
        )
    }

    private func serve() async throws {
        let (onListening, crowd) = (onListening, CrowdedClose.Crowd())
        let application = Application(
            router: Router(
                parts.routes,
                authentication: authentication,
                hosts: hosts,
                corsOrigins: corsOrigins,
                ignoredTenants: ignoredTenants,
                allowsFederation: allowsFederation,
                hasTLS: protect != nil,
                tracer: parts.tracer,
                resources: parts.resources,
                knownTenants: parts.knownTenants,
                spoolDirectories: parts.query?.spoolDirectories ?? parts.catalog?.spoolDirectories
                    ?? AnswerSpool.directories(nil),
                logger: logger
            ),
            server: .negotiating(
                protect: protect,
                http1: Self.connections,
                ledger: parts.resources.ledger,
                crowd: crowd,
                isStopping: isStopping
            ),
            configuration: ApplicationConfiguration(
                address: .hostname(host, port: port),
                serverName: "engram",
                availableConnectionsDelegate: parts.connectionLimit.map {
                    AvailableConnections(limit: $0, crowd: crowd)
                }
            ),
            onServerRunning: { channel in onListening(channel.localAddress?.port ?? 0) },
            logger: quiet
        )
        try await application.run()
    }

    /// Hides the framework's messages about each start and stop; operators need only its warnings.
    private var quiet: Logger {
        var logger = logger
        logger.logLevel = max(logger.logLevel, .warning)
        return logger
    }
}

/// Tells the framework whether it may accept a connection.
private struct AvailableConnections: AvailableConnectionsDelegate {
    var limit: ConnectionLimit {
        didSet { crowd.isLarge.store(limit.isNearlyFull, ordering: .relaxed) }
    }
    let crowd: CrowdedClose.Crowd

    mutating func connectionOpened() { limit.noteOpened() }
    mutating func connectionClosed() { limit.noteClosed() }
    func isAcceptingNewConnections() -> Bool { limit.hasRoom }
}

/// The server cannot listen on its address.
package struct ListenError: Error, CustomStringConvertible {
    let address: String
    let cause: String

    package var description: String { "cannot listen on \(address) (http.listen): \(cause)" }
}
