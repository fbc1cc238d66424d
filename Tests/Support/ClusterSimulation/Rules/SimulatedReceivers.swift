internal import MetricsModel
internal import Ruling

/// An Alertmanager and a webhook, which fail in the same ways, and pass what they take to the model.
///
/// Sendable because only the thread of the simulation uses it; see ``Simulator``.
final class SimulatedReceivers: @unchecked Sendable {
    enum Fault: CaseIterable {
        case refusesConnections
        case neverAnswers
        /// Answers 412, as Mimir does for a tenant without a configuration.
        case refusesTenant
    }

    /// A receiver, and a tenant whose alerts it gets.
    struct Route: Hashable {
        var isWebhook: Bool
        var tenant: TenantID
    }

    var faults: [Route: Fault] = [:]
    private unowned let rules: SimulatedRules

    /// The time limit of requests.
    private static let timeout = Duration.seconds(5)

    init(_ rules: SimulatedRules) { self.rules = rules }

    func take(
        _ alerts: [AlertNotification],
        header: TenantID,
        isWebhook: Bool,
        from process: SimulatedProcess
    ) async throws {
        try await process.sleep(process.simulator.chance.milliseconds(1...20))
        let tenants = alerts.map { alert in
            alert.labels[RulingSettings.standardTenantLabel].flatMap { try? TenantID($0) } ?? header
        }
        for tenant in tenants {
            switch faults[Route(isWebhook: isWebhook, tenant: tenant)] {
            case .refusesConnections: throw NetworkError.refused
            case .refusesTenant: throw AlertsRefused(status: 412)
            case .neverAnswers:
                try await process.sleep(Self.timeout)
                throw NetworkError.timedOut
            case nil: break
            }
        }
        if tenants.contains(RuleWorkload.flooder) {
            guard alerts.count == 1 else { throw AlertsRefused(status: 413) }
            return try await process.sleep(.seconds(4))
        }
        let received = Array(zip(tenants, alerts))
        if isWebhook {
            rules.model.webhookTakes(received, from: process)
        } else {
            for (tenant, alert) in received { rules.model.alertmanagerTakes(alert, of: tenant) }
        }
    }
}
