internal import CoreMetrics
internal import Logging
internal import Machine
internal import QueryClient
internal import Ruling
internal import Synchronization

/// A webhook that gets alerts without an Alertmanager, in the form that Alertmanager sends.
final class Webhook: AlertReceiver {
    /// The label of its metrics.
    let name: (String, String)
    private let url: AlertReceiverURL
    private let externalURL: String
    private let credentials: AlertCredentials
    private let logger: Logger
    private let queue = Mutex(WebhookQueue())
    private let waiting: Gauge

    /// - Parameter externalURL: Where users reach Engram or Grafana.
    init(
        _ url: AlertReceiverURL,
        externalURL: String,
        _ credentials: AlertCredentials,
        logger: Logger
    ) {
        self.url = url
        self.externalURL = externalURL
        self.credentials = credentials
        self.logger = logger
        let name = ("webhook", url.origin)
        self.name = name
        waiting = AlertDelivery.waitingGauge(name)
    }

    var isGone: Bool { false }

    var endpoint: AlertEndpoint { AlertEndpoint(url: url) }

    var metadata: Logger.Metadata { ["webhook": "\(url.origin)"] }

    func add(_ alerts: [AlertNotification], of tenant: String) {
        queue.withLock { $0.add(alerts, of: tenant) }
    }

    func sendNext(by client: OutgoingRequests.Client) async throws -> Int? {
        let now = SystemClock.now()
        let (count, next) = queue.withLock { ($0.count, $0.takeMessage(at: now)) }
        waiting.record(count)
        guard let message = next else { return nil }
        credentials.refresh()
        let request = AlertRequest(
            endpoint: endpoint,
            tenant: message.tenant,
            content: WebhookContent(message: message, externalURL: externalURL).json
        )
        do {
            try await request.send(by: client, credentials, token: nil)
        } catch let error as AlertsRefused where error.isFinal {
            logger.error(
                "a webhook refuses alerts",
                metadata: metadata.merging(["error": "\(error)"]) { $1 }
            )
        } catch {
            queue.withLock { $0.putBack(message) }
            throw error
        }
        return message.alerts.count
    }
}
