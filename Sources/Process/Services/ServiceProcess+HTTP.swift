internal import Assembly
internal import ClusterInterface
internal import ClusterMembership
internal import ClusterTransport
internal import ConfigurationText
internal import Distribution
internal import HashRing
internal import Limits
internal import Logging
internal import Machine
internal import MetricsModel
internal import PrometheusAPI
internal import QueryClient
internal import Querying
internal import Ruling
internal import ServiceLifecycle
internal import Settings
internal import StorageSchema
internal import Telemetry

/// The HTTP server and its APIs.
extension ServiceProcess {
    /// The parts of the HTTP server that every process serves.
    func parts(title: String) -> HTTPServer.Parts {
        let sources = telemetry.operations(configuration, limits: limits, readiness: readiness)
        var parts = HTTPServer.Parts(operations: OperationsAPI(title: title, sources: sources))
        parts.tracer = telemetry.tracer
        parts.resources = TenantResources(ledger: builder.ledger, executors: builder.executors)
        return parts
    }

    func addWrites(to parts: inout HTTPServer.Parts, _ distributor: Distributor) {
        telemetry.registry.addCollector { distributor.collectMetrics(at: SystemClock.now()) }
        parts.push = PushAPI(
            WriteEndpoint(distributor: distributor, limits: limits.table, now: SystemClock.now)
        )
        parts.discards = DiscardsAPI(distributor: distributor)
        parts.haTracker = HATrackerAPI(distributor: distributor, now: SystemClock.now)
        parts.limits = limitsAPI
    }

    /// - Parameter ruler: The ruler of this process; nil if only other processes evaluate rules.
    func addQueries(
        to parts: inout HTTPServer.Parts,
        _ querier: Querier,
        _ rules: RuleSources,
        _ ruler: Ruler?
    ) {
        let query = QueryAPI(
            querier: querier,
            limits: limits.table,
            version: BuildInformation.version,
            spoolDirectory: settings.roles.directory,
            now: SystemClock.now
        )
        parts.query = query
        parts.query?.traceService = settings.ui.traceService
        parts.query?.traceServers = TraceServers(
            settings.ui.jaegerURLs.compactMapValues { JaegerServer($0)?.search }
        )
        parts.deletions = DeletionAPI(query, store: store.kind)
        parts.catalog = CatalogAPI(
            catalog: store.kind,
            spoolDirectory: settings.roles.directory,
            now: SystemClock.now
        )
        parts.catalog?.querier = querier
        parts.limits = limitsAPI
        parts.overrides = OverridesAPI(
            editor: OverridesEditor(
                store: store.kind,
                overrides: { [limits] in limits.overrides },
                onWrite: { [storedOverrides] in storedOverrides.take($0) }
            )
        )
        parts.web = webAPI
        addRules(to: &parts, rules, ruler)
    }

    func ringAPI(_ watch: RingWatch) -> RingAPI {
        let (ring, membership) = (store.kind, settings.roles.membership)
        return RingAPI(
            members: {
                // While the store is unavailable, the page shows the ring as last read.
                try? await watch.refreshAll()
                return watch.members
            },
            forget: { instance, force in
                try await ring.forget(
                    instance,
                    heartbeatTimeout: membership.heartbeatTimeout.milliseconds,
                    replicationFactor: membership.replicationFactor,
                    force: force
                ) { try await ring.record(DataLoss(removing: $0, at: SystemClock.now())) }
            },
            now: SystemClock.now
        )
    }

    /// Shows in the metrics which ingesters a distributor or querier cannot connect to.
    func reportConnections(of watch: RingWatch) {
        telemetry.registry.addCollector {
            let series = watch.members.filter { $0.unreachableCause != nil }.map {
                MetricFamily.Series(
                    labels: [MetricLabel("ingester", $0.member.instance)],
                    value: .double(1)
                )
            }
            let help =
                "1 for an ingester that sends heartbeats, but that this process cannot connect to."
            return [MetricFamily.gauge("engram_ring_unreachable", help: help, series)].compactMap(
                \.self
            )
        }
    }

    func statisticsAPI(_ watch: RingWatch) -> TenantStatisticsAPI {
        TenantStatisticsAPI(replicationFactor: settings.roles.membership.replicationFactor) {
            await watch.statistics(of: $0)
        }
    }

    /// Returns the HTTP server, and the service that delays its shutdown.
    ///
    /// - Parameter announcement: The service that prints the first steps for the user. It receives the server's URL
    ///   once the server is listening.
    func server(_ parts: HTTPServer.Parts, announcement: Announcement? = nil) -> [any Service] {
        let listen = settings.http.listen
        let (log, isInPod) = (logger, settings.isInPod)
        let scheme = settings.http.scheme
        var parts = parts
        parts.connectionLimit = connectionLimit
        parts.knownTenants = parts.statistics.map {
            KnownTenants(catalog: store.kind, statistics: $0)
        }
        let server = HTTPServer(
            parts: parts,
            authentication: authentication,
            host: listen.bound().host,
            port: listen.port,
            hosts: HostPolicy(names: settings.http.hostNames, isLocal: listen.isLoopback),
            corsOrigins: settings.http.corsOrigins,
            ignoredTenants: ignoredTenants,
            allowsFederation: settings.roles.querier.allowsFederation,
            isStopping: { [readiness] in readiness.isStopping },
            protect: httpIdentity.map { $0.protectAccepted },
            logger: log,
            onListening: { port in
                var address = NetworkAddress(host: listen.host, port: port)
                log.info("listening", metadata: ["address": "\(address)"])
                guard let announcement else { return }
                if isInPod { address = address.reachable() }
                if address.isWildcard { address.host = "127.0.0.1" }
                announcement.serverListens(at: "\(scheme)://\(address)")
            }
        )
        return [server, StopAnnouncement(readiness: readiness, delay: settings.http.drainDelay)]
    }

    private var connectionLimit: ConnectionLimit {
        let configured = settings.http.maximumConnections
        let wanted = configured > 0 ? configured : settings.roles.resources.memory / (256 << 10)
        return wanted <= fileLimit.httpConnections
            ? ConnectionLimit(wanted, name: "http.maxConnections", logger: logger)
            : ConnectionLimit(
                fileLimit.httpConnections,
                name: "half of the limit of open files",
                logger: logger
            )
    }

    private var authentication: Authentication {
        switch settings.auth.mode {
        case .none: .none(.anonymous)
        case .header: .header
        case .token: .token(TokenAuthentication(accessTokens, mesh: settings.auth.mesh))
        }
    }

    /// The API that shows tenants their limits.
    private var limitsAPI: LimitsAPI {
        LimitsAPI { [limits] tenant, onlyOverrides in
            let overrides = limits.overrides
            return LimitsAPI.Shown(
                overrides.values(of: tenant.name, onlyOverrides: onlyOverrides).map {
                    LimitsAPI.Limit(
                        $0.name,
                        $0.value,
                        source: $0.source.rawValue,
                        isChangeable: overrides.isAllowed($0.name)
                    )
                },
                version: overrides.storedVersion(of: tenant.name)
            )
        }
    }

    /// The web interface; nil if it is off.
    private var webAPI: WebAPI? {
        guard settings.ui.isEnabled else { return nil }
        var facts = WebAPI.Facts(
            version: BuildInformation.version,
            authentication: settings.auth.mode.rawValue,
            traceLink: settings.ui.traceLink,
            notice: settings.ui.notice,
            takesWrites: configuration.executable == .engram,
            replicationFactor: settings.roles.membership.replicationFactor
        )
        facts.traceSearch = settings.ui.traceSearch
        return WebAPI(facts: facts, directory: settings.ui.directory) { [ignoredTenants] in
            ignoredTenants.names
        }
    }
}
