internal import AlertSending
internal import Assembly
internal import ClusterInterface
internal import ConfigurationText
internal import Distribution
internal import Limits
internal import Machine
internal import MetricsModel
internal import PrometheusAPI
internal import Querying
internal import Ruling
internal import ServiceLifecycle
internal import Settings

extension ServiceProcess {
    private var ruling: RulingSettings {
        var ruling = settings.ruling
        // The tenant's own labels count more than those of all tenants.
        let common = settings.rules.externalLabels.pairs.map { ($0.name, $0.value) }
        ruling.externalLabels = { [limits = limits.table] tenant in
            let own = limits.limits(for: tenant).externalLabels.pairs.map { ($0.name, $0.value) }
            return TextMap(common + own)
        }
        ruling.webhooks = settings.alerts.webhookIDs
        return ruling
    }

    func ruleSources() throws -> RuleSources {
        let (path, tenant) = (settings.rules.directory, try TenantID(settings.auth.noneTenant))
        let folder =
            path.isEmpty
            ? nil
            : RuleFolder(
                path: path,
                tenant: tenant,
                uptime: { SystemClock().uptime },
                logger: logger
            )
        return RuleSources(store: store.kind, folder: folder, logger: logger)
    }

    /// Adds the APIs of rules.
    ///
    /// - Parameter ruler: nil if only other processes evaluate rules.
    func addRules(
        to parts: inout HTTPServer.Parts,
        _ sources: RuleSources,
        _ ruler: Ruler?
    ) {
        let rules = TenantRules(
            sources: sources,
            store: store.kind,
            ruler: ruler,
            settings: ruling,
            logger: logger
        )
        parts.rules = RulesAPI(rules.groups)
        parts.ruleConfiguration = RuleConfigurationAPI(
            store: store.kind,
            limits: limits.table,
            folderGroups: sources.folderGroups,
            onChange: sources.poll
        )
        parts.query?.canEditRules = true
        parts.deletions?.willDeleteTenant = { [store] tenant in
            try await store.kind.deleteRuleGroups(of: tenant)
            await sources.poll()
        }
    }

    /// The ruler of this process, and the services that drive it and send its alerts.
    ///
    /// - Parameter leases: nil if this process evaluates all groups.
    func ruler(
        _ querier: Querier,
        _ writer: some SampleWriter,
        _ sources: RuleSources,
        leases: WorkerLeases? = nil
    ) -> (Ruler, [any Service]) {
        let sender = AlertSender(
            settings.alerts,
            externalURL: settings.ruling.externalURL,
            logger: logger
        )
        let ruler = Ruler(
            evaluator: GroupEvaluator(
                evaluator: TenantQuerier(querier: querier, limits: limits.table),
                writer: writer,
                settings: ruling,
                limits: limits.table,
                clock: SystemClock.seconds
            ),
            store: store.kind,
            deletions: store.kind,
            leases: leases,
            sink: sender.sink,
            logger: logger
        )
        let service = RulerService(
            ruler: ruler,
            sources: sources,
            readiness: readiness,
            clock: SystemClock(),
            logger: logger
        )
        return (ruler, [sender, service])
    }

    /// A ruler that shares the groups with other queriers, and writes to the ingesters as a distributor does.
    func sharedRuler(
        _ querier: Querier,
        _ targets: TenantTargets,
        _ sources: RuleSources
    ) -> (Ruler, [any Service]) {
        let (writer, drain) = builder.writer(to: targets)
        let address = settings.http.listen.reachable().description
        let leases = WorkerLeases(
            worker: DistributorPresence.name(at: address),
            holder: address,
            store: store.kind,
            clock: { SystemClock().uptime }
        )
        let (ruler, services) = ruler(querier, writer, sources, leases: leases)
        return (ruler, [drain] + services)
    }
}
