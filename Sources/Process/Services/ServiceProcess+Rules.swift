internal import ClusterInterface
internal import Distribution
internal import Foundation
internal import MetricsModel
internal import PrometheusAPI
internal import Querying
internal import Ruling
internal import ServiceLifecycle
internal import ServiceSupport

extension ServiceProcess {
    private var ruling: RulingSettings {
        var ruling = RulingSettings()
        ruling.evaluationInterval = settings.rules.evaluationInterval.milliseconds
        ruling.queryOffset = settings.rules.queryOffset.milliseconds
        ruling.externalURL = settings.rules.externalURL
        ruling.externalLabels = externalLabels
        return ruling
    }

    func storedRules(_ store: Store) -> StoredRules {
        StoredRules(store: store.kind, logger: logger)
    }

    /// Adds the APIs of rules.
    ///
    /// - Parameter ruler: nil if only other processes evaluate rules.
    func addRules(
        to parts: inout HTTPServer.Parts,
        _ stored: StoredRules,
        _ ruler: Ruler?,
        _ store: Store
    ) {
        let rules = TenantRules(
            stored: stored,
            store: store.kind,
            ruler: ruler,
            settings: ruling,
            logger: logger
        )
        parts.rules = RulesAPI(rules.groups)
        parts.ruleConfiguration = RuleConfigurationAPI(
            store: store.kind,
            limits: limits.table,
            onChange: stored.poll
        )
        parts.query?.canEditRules = true
        parts.deletions?.willDeleteTenant = { tenant in
            try await store.kind.deleteRuleGroups(of: tenant)
            await stored.poll()
        }
    }

    /// The ruler of this process, and the services that drive it and send its alerts.
    ///
    /// - Parameter leases: nil if this process evaluates all groups.
    func ruler(
        _ evaluator: some ExpressionEvaluator,
        _ writer: some SampleWriter,
        _ stored: StoredRules,
        _ store: Store,
        leases: WorkerLeases? = nil
    ) throws -> (Ruler, [any Service]) {
        let sender = AlertSender(settings.rules, logger: logger)
        let ruler = Ruler(
            evaluator: GroupEvaluator(
                evaluator: evaluator,
                writer: writer,
                settings: ruling,
                limits: limits.table,
                clock: { Date().timeIntervalSince1970 },
                isTemporary: Self.isTemporary
            ),
            store: store.kind,
            deletions: store.kind,
            leases: leases,
            logger: logger
        ) { tenant, alerts in
            sender.send(alerts, of: tenant)
        }
        let folder = settings.rules.directory
        let tenant = try TenantID(settings.auth.noneTenant)
        let service = RulerService(
            ruler: ruler,
            folder: folder.isEmpty
                ? nil : RuleFolder(path: folder, tenant: tenant, logger: logger),
            stored: stored,
            readiness: readiness,
            logger: logger
        )
        return (ruler, [sender, service])
    }

    /// A ruler that shares the groups with other queriers, and writes to the ingesters as a distributor does.
    func sharedRuler(
        _ evaluator: some ExpressionEvaluator,
        _ targets: TenantTargets,
        _ stored: StoredRules,
        _ store: Store
    ) throws -> (Ruler, [any Service]) {
        let distributor = distributor(to: targets)
        let writer = TenantWriter(
            distributor: distributor,
            limits: limits.table,
            now: WallClock.milliseconds
        )
        let address = settings.http.listen
        let leases = WorkerLeases(
            worker: DistributorPresence.name(listening: address),
            holder: address.reachable().description,
            store: store.kind,
            clock: { SystemClock().uptime }
        )
        let (ruler, services) = try ruler(evaluator, writer, stored, store, leases: leases)
        return (ruler, [DrainService(distributor: distributor)] + services)
    }

    /// Whether a rule can succeed later because the cluster did not answer.
    private static func isTemporary(_ error: any Error) -> Bool {
        switch error {
        case QueryError.unavailable, QueryError.storeAway, QueryError.tooManyWaiting,
            QueryError.cancelled:
            true
        case let error as PushError: error.retryAfterSeconds != nil
        default: error is CancellationError
        }
    }
}
