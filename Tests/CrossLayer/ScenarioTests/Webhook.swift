import Ruling
import ServerAssembly
import Synchronization
import Testing

@testable import ClusterSimulation

/// Receives the alerts of a scenario.
final class Webhook: Sendable {
    private let received = Mutex<[String]>([])

    /// The alerts in the order of their arrival, such as "High fires".
    var messages: [String] { received.withLock { $0 } }

    func setup(for server: SimulatedServer) -> RuleSetup {
        SimulatedDelivery(in: server) { [self] alerts, _, isWebhook in
            for alert in alerts where isWebhook {
                let name = alert.labels["alertname"] ?? ""
                received.withLock {
                    $0.append(name + (alert.isResolved ? " is resolved" : " fires"))
                }
            }
        }.setup()
    }
}
