internal import CoreMetrics
internal import Logging
internal import Machine
internal import QueryClient
internal import ServiceLifecycle
internal import Synchronization
internal import Telemetry

/// Sends what waits for receivers that have the same label in metrics, and tries again what fails.
final class AlertDelivery: Sendable {
    private static let interval = Duration.milliseconds(100)
    /// The shortest and the longest wait between two tries.
    private static let waits = Duration.milliseconds(500)...Duration.seconds(15)

    private let requests: OutgoingRequests
    private let logger: Logger
    private let sent: Counter
    private let failures: Counter
    private let failingSinceGauge: Gauge
    /// For each receiver whose last request failed, when the first of its failures in a row was.
    private let failing = Mutex<[ObjectIdentifier: Int64]>([:])

    /// - Parameter name: The name and the value of the metrics' label.
    init(_ name: (String, String), requests: OutgoingRequests, logger: Logger) {
        self.requests = requests
        self.logger = logger
        sent = Counter(
            label: "engram_rules_alerts_sent_total",
            help: "Alerts sent, by Alertmanager or webhook; each may be sent many times.",
            dimensions: [name]
        )
        failures = Counter(
            label: "engram_rules_alert_failures_total",
            help:
                "Requests with alerts that failed, by Alertmanager or webhook; they are tried again.",
            dimensions: [name]
        )
        failingSinceGauge = Gauge(
            label: "engram_rules_alerts_failing_since_timestamp_seconds",
            help: "Since when an Alertmanager or webhook takes no alerts; 0 while it does.",
            dimensions: [name]
        )
        failingSinceGauge.record(0)
    }

    /// The number of alerts that wait for a receiver with this label.
    static func waitingGauge(_ name: (String, String)) -> Gauge {
        Gauge(
            label: "engram_rules_alerts_waiting",
            help: "Alerts that wait to be sent, by Alertmanager or webhook.",
            dimensions: [name]
        )
    }

    /// Since when a receiver takes no alerts, in milliseconds since the Unix epoch; nil if all do.
    var failingSince: Int64? { failing.withLock { $0.values.min() } }

    /// Serves a receiver until it is gone or the process stops.
    ///
    /// When the process stops, it sends what it can at once.
    func run(_ receiver: some AlertReceiver) async {
        let endpoint = receiver.endpoint
        // The delivery itself throws nothing.
        try? await requests.withClient(for: endpoint.text, address: endpoint.server?.address) {
            await run(receiver, by: $0)
        }
        note(receiver, failingSince: nil)
    }

    private func run(_ receiver: some AlertReceiver, by client: OutgoingRequests.Client) async {
        var wait = Duration.zero
        while !receiver.isGone {
            let isStopping = Task.isShuttingDownGracefully || Task.isCancelled
            do {
                guard let count = try await receiver.sendNext(by: client) else {
                    // What could not be sent may have expired.
                    if wait > .zero { note(receiver, failingSince: nil) }
                    wait = .zero
                    if isStopping { return }
                    try? await Task.sleep(for: Self.interval)
                    continue
                }
                sent.increment(by: count)
                if wait > .zero {
                    logger.info("alerts are taken again", metadata: receiver.metadata)
                    note(receiver, failingSince: nil)
                }
                wait = .zero
            } catch {
                failures.increment()
                if isStopping { return }
                if wait == .zero {
                    logger.warning(
                        "alerts have to wait",
                        metadata: receiver.metadata.merging(["error": "\(error)"]) { $1 }
                    )
                    note(receiver, failingSince: SystemClock.now())
                }
                wait = min(max(wait * 2, Self.waits.lowerBound), Self.waits.upperBound)
                await Self.pause(wait)
            }
        }
    }

    /// Notes whether alerts cannot be sent to a receiver; an earlier time of it stays.
    func note(_ receiver: AnyObject, failingSince time: Int64?) {
        let key = ObjectIdentifier(receiver)
        failing.withLock { failing in
            failing[key] = time.map { failing[key] ?? $0 }
            failingSinceGauge.record(Double(failing.values.min() ?? 0) / 1000)
        }
    }

    /// Sleeps, but not longer than the process runs.
    static func pause(_ duration: Duration) async {
        await cancelWhenGracefulShutdown { _ = try? await Task.sleep(for: duration) }
    }
}
