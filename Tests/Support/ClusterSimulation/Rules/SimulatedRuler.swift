internal import ClusterInterface
internal import MetricsModel
internal import Ruling
internal import ServerAssembly

/// Intercepts the calls of one querier's ruler, to report them to ``AlertModel`` and to plant bugs.
struct SimulatedRuler: AlertSink {
    let process: SimulatedProcess
    let rules: SimulatedRules
    /// The Alertmanager and the webhook.
    let sender: [any AlertSink]

    private var bug: PlantedBug? { rules.cluster.settings.plantedBug }

    static func setup(for server: SimulatedServer, of rules: SimulatedRules) -> RuleSetup {
        let process = server.process
        let delivery = SimulatedDelivery(in: server) { alerts, tenant, isWebhook in
            try await rules.receivers.take(
                alerts,
                header: tenant,
                isWebhook: isWebhook,
                from: process
            )
        }
        var setup = delivery.setup { SimulatedRuler(process: process, rules: rules, sender: $0) }
        setup.wrapWriter = { Recorder(writer: $0, process: process, rules: rules) }
        return setup
    }

    private struct Recorder: SampleWriter {
        let writer: any SampleWriter
        let process: SimulatedProcess
        let rules: SimulatedRules

        func write(_ series: [SampledSeries], of tenant: TenantID) async throws -> SampleWriteAnswer
        {
            let answer = try await writer.write(series, of: tenant)
            if series.first?.labels.name == "runs",
                let time = series.first?.samples.timestamps.first
            {
                rules.model.evaluated(of: tenant, at: time, by: process)
            }
            return answer
        }
    }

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
