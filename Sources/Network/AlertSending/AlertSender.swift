package import Logging
package import MetricsModel
package import QueryClient
package import Ruling
internal import ServiceLifecycle

/// Sends alerts to Alertmanagers and webhooks, none of which waits for another.
package final class AlertSender: Service {
    private let alertmanagers: [AlertmanagerSet]
    private let webhooks: [(webhook: Webhook, delivery: AlertDelivery)]

    /// - Parameter externalURL: Where users reach Engram or Grafana.
    package init(
        _ settings: AlertSettings,
        externalURL: String = "",
        requests: OutgoingRequests = OutgoingRequests(),
        lookup: ServerLookup = ServerLookup(),
        lookupInterval: Duration = .seconds(15),
        logger: Logger
    ) {
        let credentials = AlertCredentials(settings, logger: logger)
        alertmanagers = settings.alertmanagers.map { url in
            AlertmanagerSet(
                url,
                credentials,
                requests: requests,
                lookup: lookup,
                lookupInterval: lookupInterval,
                logger: logger
            )
        }
        // Webhooks of one server have the same metrics.
        var deliveries: [ByteString: AlertDelivery] = [:]
        webhooks = settings.webhooks.map { url in
            let webhook = Webhook(
                url,
                externalURL: externalURL,
                credentials,
                logger: logger
            )
            let delivery =
                deliveries[bytesOf: url.origin]
                ?? AlertDelivery(webhook.name, requests: requests, logger: logger)
            deliveries[bytesOf: url.origin] = delivery
            return (webhook, delivery)
        }
    }

    /// Since when any receiver takes no alerts, in milliseconds since the Unix epoch; nil if all do.
    var failingSince: Int64? {
        (alertmanagers.map(\.delivery) + webhooks.map(\.delivery)).compactMap(\.failingSince).min()
    }

    package func send(_ alerts: [AlertNotification], of tenant: TenantID) {
        for set in alertmanagers { set.add(alerts, of: tenant.name) }
        for (webhook, _) in webhooks { webhook.add(alerts, of: tenant.name) }
    }

    func run() async throws {
        guard !alertmanagers.isEmpty || !webhooks.isEmpty else {
            // A service that ends ends the process.
            try? await gracefulShutdown()
            return
        }
        await withDiscardingTaskGroup { tasks in
            for set in alertmanagers { tasks.addTask { await set.run() } }
            for (webhook, delivery) in webhooks { tasks.addTask { await delivery.run(webhook) } }
        }
    }
}
