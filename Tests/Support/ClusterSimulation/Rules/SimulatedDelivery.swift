internal import Assembly
internal import BackgroundWork
internal import MetricsModel
internal import Ruling
internal import ServerAssembly
internal import ServiceLifecycle
internal import StorageSchema

/// Delivers the alerts of one querier to an Alertmanager and a webhook, with a function in place of HTTP.
struct SimulatedDelivery: Service {
    typealias Send =
        @Sendable ([AlertNotification], _ header: TenantID, _ isWebhook: Bool) async throws -> Void

    private let roles: RoleBuilder
    /// The Alertmanager and the webhook.
    private let receivers: [AlertReceiver]
    private let send: Send

    private static let webhook = "webhook"

    init(in server: SimulatedServer, send: @escaping Send) {
        let roles = server.assembly.roles
        receivers = [nil, Self.webhook].map {
            AlertReceiver(
                webhook: $0,
                metrics: DeliveryMetrics(("receiver", "")),
                clock: roles.clock,
                logger: roles.logger
            )
        }
        self.roles = roles
        self.send = send
    }

    /// - Parameter sink: Wraps the two receivers, so that the caller can intercept their alerts.
    func setup(sink: ([any AlertSink]) -> any AlertSink = { $0 }) -> RuleSetup {
        var settings = RulingSettings()
        settings.webhooks = [Self.webhook]
        let sources = RuleSources(
            store: roles.store,
            folder: nil,
            executors: roles.executors,
            logger: roles.logger
        )
        return RuleSetup(settings: settings, sources: sources, sink: sink(receivers), sender: self)
    }

    func run() async {
        await GracefulStop.cancelling {
            await withTaskGroup(of: Void.self) { group in
                group.addTask { await receivers[0].run { try await send($0.alerts, $1, false) } }
                await receivers[1].run { try await send($0.alerts, $1, true) }
                group.cancelAll()
            }
        }
    }
}
