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
internal import ServerAssembly
internal import ServiceLifecycle
internal import Settings

extension ServiceProcess {
    private var ruling: RulingSettings {
        var ruling = settings.ruling
        // A tenant's own external labels override the global ones.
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
        return RuleSources(
            store: store.kind,
            folder: folder,
            ledger: builder.ledger,
            executors: builder.executors,
            logger: logger
        )
    }

    /// Adds the APIs of rules.
    ///
    /// - Parameter ruler: The ruler of this process; nil if only other processes evaluate rules.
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
            onChange: { await sources.poll(waitingFor: $0) }
        )
        parts.query?.canEditRules = true
        parts.query?.objectives = sources.objectives(of:)
        parts.deletions?.willDeleteTenant = { [store] tenant in
            try await store.kind.deleteRuleGroups(of: tenant)
            await sources.poll(waitingFor: tenant)
        }
    }

    func ruleSetup(_ sources: RuleSources) -> RuleSetup {
        let sender = AlertSender(
            settings.alerts,
            externalURL: settings.ruling.externalURL,
            ledger: builder.ledger,
            logger: logger
        )
        return RuleSetup(settings: ruling, sources: sources, sink: sender.sink, sender: sender)
    }

    /// - Parameter writer: Writes the recorded samples; nil if only other processes evaluate rules.
    func recordingService(
        _ sources: RuleSources,
        _ querier: Querier,
        _ writer: TenantWriter?,
        _ statistics: TenantStatisticsAPI
    ) -> any Service {
        var writer = writer
        writer?.isForRecordings = true
        let known = KnownTenants(catalog: store.kind, statistics: statistics)
        return RecordingService(
            builder,
            store: store.kind,
            rules: sources,
            querier: querier,
            writer: writer
        ) {
            await known.found()
        }
    }
}
