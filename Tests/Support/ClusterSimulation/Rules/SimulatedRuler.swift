internal import ClusterInterface
internal import Distribution
internal import Logging
internal import MetricsModel
internal import Querying
internal import Ruling
internal import Telemetry

/// The real ruler and the real delivery of alerts in one querier.
///
/// It stands between them and their surroundings, to tell the model what they do, and to plant bugs.
struct SimulatedRuler: ExpressionEvaluator, SampleWriter, AlertSink {
    let process: SimulatedProcess
    let rules: SimulatedRules
    let querier: TenantQuerier
    let writer: TenantWriter
    /// The Alertmanager and the webhook.
    let sender: [any AlertSink]

    private var bug: PlantedBug? { rules.cluster.settings.plantedBug }

    static func start(
        in process: SimulatedProcess,
        _ store: DatabaseClient,
        _ querier: Querier,
        _ distributor: Distributor,
        of rules: SimulatedRules
    ) {
        let logger = Logger(label: "") { _ in TraceLog(process: process) }
        let receivers = [nil, "webhook"].map { (webhook: String?) in
            let receiver = AlertReceiver(
                webhook: webhook,
                metrics: DeliveryMetrics(("receiver", "")),
                clock: process,
                logger: logger
            )
            process.spawn {
                await receiver.run { batch, tenant in
                    try await rules.receivers.take(
                        batch.alerts,
                        header: tenant,
                        isWebhook: webhook != nil,
                        from: process
                    )
                }
            }
            return receiver as any AlertSink
        }
        let own = SimulatedRuler(
            process: process,
            rules: rules,
            querier: TenantQuerier(querier: querier, limits: LimitsTable()),
            writer: TenantWriter(distributor: distributor, limits: LimitsTable()) {
                process.wallClock
            },
            sender: receivers
        )
        var settings = RulingSettings()
        settings.webhooks = ["webhook"]
        let name = "\(process.name)-\(process.wallClock)"
        let leases = WorkerLeases(worker: name, holder: name, store: store) { process.uptime }
        let ruler = Ruler(
            evaluator: GroupEvaluator(evaluator: own, writer: own, settings: settings) {
                Double(process.wallClock) / 1000
            },
            store: store,
            deletions: store,
            leases: own.bug == .ruleLeasesIgnored ? nil : leases,
            sink: own,
            logger: logger
        )
        let service = RulerService(
            ruler: ruler,
            sources: RuleSources(store: store, folder: nil, logger: logger),
            readiness: Readiness(),
            clock: process,
            logger: logger
        )
        process.spawn {
            // A real querier is ready when it has read the ring.
            while (try? await store.members()) == nil,
                (try? await process.sleep(.seconds(1))) != nil
            {}
            try? await service.run()
        }
    }

    // MARK: Samples

    func evaluate(
        _ expression: String,
        of tenant: TenantID,
        reading sources: [TenantID],
        at time: Int64
    ) async throws -> [SampledSeries] {
        try await result(of: expression, of: tenant, reading: sources, at: time).elements
    }

    func result(
        of expression: String,
        of tenant: TenantID,
        reading sources: [TenantID],
        at time: Int64
    ) async throws -> ExpressionResult {
        try await querier.result(of: expression, of: tenant, reading: sources, at: time)
    }

    func newestSent(by tenant: TenantID) async throws -> Int64? {
        let time = try await querier.newestSent(by: tenant)
        return bug == .sendersIgnored ? nil : time
    }

    func write(_ series: [SampledSeries], of tenant: TenantID) async throws -> SampleWriteAnswer {
        let answer = try await writer.write(series, of: tenant)
        if series.first?.labels.name == "runs", let time = series.first?.samples.timestamps.first {
            rules.model.evaluated(of: tenant, at: time, by: process)
        }
        return answer
    }

    // MARK: Alerts

    func send(_ alerts: [AlertNotification], of group: RuleGroupKey) {
        var (alerts, group) = (alerts, group)
        switch bug {
        case .alertsNeedDatabase where rules.cluster.database.endpoint.process == nil: return
        case .alertQueueShared:
            sender[1].send(alerts, of: group)
            group.tenant = .anonymous
            return sender[0].send(alerts, of: group)
        case .tenantLabelMissing:
            for index in alerts.indices {
                let pairs = alerts[index].labels.pairs
                alerts[index].labels = TextMap(
                    pairs.filter { $0.0 != RulingSettings.standardTenantLabel }
                )
            }
        default: break
        }
        sender.send(alerts, of: group)
    }

    func forget(_ groups: Set<RuleGroupKey>) {
        rules.model.noteHandover(by: process)
        sender.forget(groups)
    }

    func takeReceipts() -> [AlertReceipt] {
        let receipts = sender.takeReceipts()
        return bug == .receiptsLost ? [] : receipts
    }

    func deliveryError(of tenant: TenantID) -> String? { sender.deliveryError(of: tenant) }
}

/// Writes the log of a process into the trace.
private struct TraceLog: LogHandler {
    let process: SimulatedProcess
    var metadata: Logger.Metadata = [:]
    var logLevel = Logger.Level.info

    subscript(metadataKey key: String) -> Logger.Metadata.Value? {
        get { metadata[key] }
        set { metadata[key] = newValue }
    }

    func log(event: LogEvent) {
        guard process.isAlive else { return }
        let names = ["tenant", "group", "rule", "reason", "error"].compactMap {
            event.metadata?[$0]?.description
        }
        process.note("\(event.message) \(names.joined(separator: " "))")
    }
}
