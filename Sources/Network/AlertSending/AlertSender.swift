package import Logging
internal import Machine
internal import MetricsModel
package import OutgoingHTTP
package import Ruling
package import Scheduling
internal import ServiceLifecycle

/// Sends alerts to Alertmanagers and webhooks over HTTP.
///
/// A slow receiver does not delay other receivers, and one tenant's alerts do not delay those of other tenants.
package final class AlertSender: Service {
    private let alertmanagers: [AlertmanagerSet]
    private let choice: AlertmanagerChoice
    private let webhooks:
        [(url: AlertReceiverURL, receiver: AlertReceiver, metrics: DeliveryMetrics)]
    private let transport: AlertTransport
    private let lookupInterval: Duration

    /// - Parameter externalURL: The URL at which users reach Engram or Grafana.
    package init(
        _ settings: AlertSettings,
        externalURL: String = "",
        requests: OutgoingRequests = OutgoingRequests(),
        lookup: ServerLookup = ServerLookup(),
        lookupInterval: Duration = .seconds(15),
        ledger: MemoryLedger = MemoryLedger(),
        logger: Logger
    ) {
        transport = AlertTransport(
            requests: requests,
            credentials: AlertCredentials(settings, logger: logger),
            externalURL: externalURL
        )
        self.lookupInterval = lookupInterval
        // Tenants with the same Alertmanager URL share one `AlertmanagerSet`, with its connections and metrics.
        var sets: [AlertmanagerSet] = []
        func set(at url: AlertReceiverURL) -> any AlertSink {
            if let known = sets.first(where: { $0.url == url }) { return known }
            let new = AlertmanagerSet(
                url,
                getsToken: settings.alertmanagers.contains(url),
                requests: requests,
                lookup: lookup,
                ledger: ledger,
                logger: logger
            )
            sets.append(new)
            return new
        }
        choice = AlertmanagerChoice(
            common: settings.alertmanagers.map(set),
            own: settings.tenantAlertmanagers.mapValues { $0.map(set) }
        )
        alertmanagers = sets
        // Webhooks with the same origin share their metrics.
        var shared: [ByteString: DeliveryMetrics] = [:]
        webhooks = zip(settings.webhooks, settings.webhookIDs).map { url, id in
            let metrics = shared[bytesOf: url.origin] ?? DeliveryMetrics(("webhook", url.origin))
            shared[bytesOf: url.origin] = metrics
            var logger = logger
            logger[metadataKey: "webhook"] = "\(url.origin)"
            return (
                url,
                AlertReceiver(
                    webhook: id,
                    ledger: ledger,
                    metrics: metrics,
                    clock: SystemClock(),
                    logger: logger
                ),
                metrics
            )
        }
    }

    /// The sink that passes alerts on to the Alertmanagers and webhooks.
    package var sink: any AlertSink { [choice] + webhooks.map(\.receiver) as [any AlertSink] }

    /// When the longest-failing receiver began to fail, in milliseconds since the Unix epoch; nil if none is failing.
    var failingSince: Int64? {
        (alertmanagers.map(\.metrics) + webhooks.map(\.metrics)).compactMap(\.failingSince).min()
    }

    func run() async throws {
        guard !alertmanagers.isEmpty || !webhooks.isEmpty else {
            // There are no receivers, but wait for the shutdown anyway: the process exits when any service returns.
            try? await gracefulShutdown()
            return
        }
        await withDiscardingTaskGroup { [transport, lookupInterval] tasks in
            for set in alertmanagers {
                tasks.addTask { await set.run(by: transport, lookupInterval: lookupInterval) }
            }
            for (url, receiver, _) in webhooks {
                tasks.addTask {
                    await transport.serve(receiver, at: AlertEndpoint(url: url, isWebhook: true))
                }
            }
        }
    }
}
