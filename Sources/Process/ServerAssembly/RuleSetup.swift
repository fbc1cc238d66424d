internal import Assembly
package import ClusterInterface
package import Querying
package import Ruling
package import ServiceLifecycle
internal import StorageSchema

/// Where a ruler gets its rules, and where its results go.
package struct RuleSetup: Sendable {
    private let settings: RulingSettings
    private let sources: RuleSources
    private let sink: any AlertSink
    private let sender: any Service
    /// Wraps the writer that stores the results of rules, so that the simulation can observe evaluations.
    package var wrapWriter: @Sendable (any SampleWriter) -> any SampleWriter = { $0 }

    /// - Parameter sender: Delivers the alerts that the sink has received.
    package init(
        settings: RulingSettings,
        sources: RuleSources,
        sink: any AlertSink,
        sender: any Service
    ) {
        self.settings = settings
        self.sources = sources
        self.sink = sink
        self.sender = sender
    }

    /// The ruler of a process, and the services that drive it and send its alerts.
    ///
    /// - Parameters:
    ///   - leases: The leases that divide the rule groups among queriers; nil if this process evaluates all groups.
    ///   - hasDistributor: Whether any distributor runs; nil if this process accepts writes itself.
    package func ruler(
        in server: ServerBuilder,
        querier: Querier,
        writer: any SampleWriter,
        leases: WorkerLeases? = nil,
        hasDistributor: (@Sendable () async throws -> Bool)? = nil
    ) -> (ruler: Ruler, services: [any Service]) {
        let (builder, clock) = (server.roles, server.roles.clock)
        var evaluator = GroupEvaluator(
            evaluator: TenantQuerier(querier: querier, limits: builder.limits),
            writer: wrapWriter(writer),
            settings: settings,
            limits: builder.limits,
            clock: builder.environment.seconds
        )
        (evaluator.ledger, evaluator.executors) = (builder.ledger, builder.executors)
        let ruler = Ruler(
            evaluator: evaluator,
            store: builder.store,
            deletions: builder.store,
            leases: leases,
            hasDistributor: hasDistributor,
            sink: sink,
            clock: clock,
            logger: builder.logger
        )
        let service = RulerService(
            ruler: ruler,
            sources: sources,
            copies: builder.copies,
            readiness: server.readiness,
            clock: clock,
            logger: builder.logger
        )
        return (ruler, [sender, service])
    }
}
