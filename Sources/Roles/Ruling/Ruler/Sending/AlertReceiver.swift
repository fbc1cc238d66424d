package import ClusterInterface
internal import CoreMetrics
package import Logging
package import MetricsModel
package import Scheduling
internal import ServiceLifecycle
internal import Synchronization

/// Delivers alerts to one Alertmanager address or one webhook, as scheduled by ``TenantQueues``, and reports the
/// outcomes.
package final class AlertReceiver: AlertSink {
    /// Sends one batch.
    ///
    /// - Throws: ``AlertsRefused``, or an error of the connection.
    package typealias Send = @Sendable (AlertBatch, TenantID) async throws -> Void

    /// The dropped alerts of a tenant since the last log line.
    private struct Drops {
        var counts: [DropReason: Int] = [:]
        /// The last response that refused an alert permanently.
        var refusal: String?
    }

    private struct State {
        var queues: TenantQueues
        var receipts: [AlertReceipt] = []
        var drops: [TenantID: Drops] = [:]
        var isGone = false
    }

    private static let interval = Duration.milliseconds(100)
    /// The interval in milliseconds at which queues drop expired alerts and the dropped alerts are logged.
    private static let cleaningInterval: Int64 = 10_000

    private let metrics: DeliveryMetrics
    private let clock: any ProcessClock
    private let logger: Logger
    private let state: Mutex<State>

    /// - Parameters:
    ///   - webhook: One of ``RulingSettings/webhooks``; nil for an Alertmanager.
    ///   - former: A removed receiver whose queued alerts this one takes over.
    ///   - logger: A logger that identifies the receiver in its messages.
    package init(
        webhook: String? = nil,
        replacing former: AlertReceiver? = nil,
        ledger: MemoryLedger = MemoryLedger(),
        metrics: DeliveryMetrics,
        clock: any ProcessClock,
        logger: Logger
    ) {
        self.metrics = metrics
        self.clock = clock
        self.logger = logger
        let empty: any ReceiverQueue =
            webhook.map { WebhookQueue(webhook: $0) } ?? AlertmanagerQueue()
        state = Mutex(
            State(
                queues: former?.state.withLock { $0.queues.inherited }
                    ?? TenantQueues(empty, ledger: ledger)
            )
        )
    }

    /// The number of alerts that wait for delivery.
    package var count: Int { state.withLock { $0.queues.count } }

    package func send(_ alerts: [AlertNotification], of group: RuleGroupKey) {
        state.withLock { $0.queues.add(alerts, of: group, at: clock.wallClock) }
    }

    package func forget(_ groups: Set<RuleGroupKey>) {
        state.withLock { $0.queues.forget(groups, at: clock.wallClock) }
    }

    package func takeReceipts() -> [AlertReceipt] {
        state.withLock { state in
            takeReports(&state)
            return exchange(&state.receipts, with: [])
        }
    }

    package func deliveryError(of tenant: TenantID) -> String? {
        state.withLock { $0.queues.deliveryError(of: tenant) }
    }

    /// Stops delivery, because the receiver was removed.
    package func leave() { state.withLock { $0.isGone = true } }

    /// Sends alerts until the receiver is removed or the process stops.
    ///
    /// When the process stops, it makes one last attempt to send the queued alerts.
    package func run(_ send: @escaping Send) async {
        await withDiscardingTaskGroup { requests in
            var nextCleaning = clock.uptime
            var isStopping = false
            while !isStopping, !state.withLock({ $0.isGone }) {
                isStopping =
                    (try? await clock.sleep(Self.interval)) == nil || Task.isShuttingDownGracefully
                if isStopping { state.withLock { $0.queues.retryAll() } }
                while let first = take() {
                    requests.addTask { await self.deliver(from: first, send) }
                }
                if clock.uptime >= nextCleaning {
                    nextCleaning = clock.uptime + Self.cleaningInterval
                    state.withLock { $0.queues.expire(at: clock.wallClock) }
                    report()
                    logDrops()
                }
                report()
            }
        }
        report()
        logDrops()
        metrics.note(self, nil)
        let left = state.withLock { $0.isGone ? 0 : $0.queues.count }
        guard left > 0 else { return }
        logger.warning(
            "alerts are not sent before the process stops",
            metadata: ["alerts": "\(left)"]
        )
    }

    private func take() -> (tenant: TenantID, batch: AlertBatch)? {
        state.withLock { $0.isGone ? nil : $0.queues.take(at: clock.wallClock) }
    }

    /// Sends one request after the other, until one fails or nothing may be sent.
    private func deliver(
        from first: (tenant: TenantID, batch: AlertBatch),
        _ send: Send
    ) async {
        var next = Optional(first)
        while let (tenant, batch) = next {
            do {
                try await send(batch, tenant)
                taken(batch, of: tenant)
            } catch let error as AlertsRefused where error.isFinal {
                refused(batch, of: tenant, error)
            } catch {
                return failed(batch, of: tenant, error)
            }
            next = take()
        }
    }

    private func taken(_ batch: AlertBatch, of tenant: TenantID) {
        metrics.sent.increment(by: batch.alerts.count)
        guard state.withLock({ $0.queues.taken(batch, of: tenant, at: clock.wallClock) }) else {
            return
        }
        logger.info("alerts are taken again", metadata: ["tenant": "\(tenant.name)"])
    }

    private func refused(_ batch: AlertBatch, of tenant: TenantID, _ error: AlertsRefused) {
        state.withLock { state in
            guard state.queues.refused(batch, of: tenant, at: clock.wallClock) else { return }
            metrics.failures.increment()
            let name = batch.alerts.first?.labels["alertname"] ?? ""
            state.drops[tenant, default: Drops()].refusal = "\(name): \(error)"
        }
    }

    private func failed(_ batch: AlertBatch, of tenant: TenantID, _ error: any Error) {
        metrics.failures.increment()
        // Tenants see this text, so it contains neither addresses nor the receiver's response body.
        let cause = (error as? AlertsRefused).map { "status \($0.status)" } ?? "it does not answer"
        let isNew = state.withLock {
            $0.queues.failed(batch, of: tenant, because: cause, at: clock.wallClock)
        }
        guard isNew else { return }
        logger.warning(
            "alerts have to wait",
            metadata: ["tenant": "\(tenant.name)", "error": "\(error)"]
        )
    }

    /// Brings the metrics up to date.
    private func report() {
        let summary = state.withLock { state in
            takeReports(&state)
            return (state.queues.count, state.queues.failingSince)
        }
        metrics.note(self, summary)
    }

    private func takeReports(_ state: inout State) {
        for (tenant, report) in state.queues.takeReports() {
            state.receipts += report.receipts
            for (reason, count) in report.drops {
                metrics.count(dropped: count, reason, at: clock.wallClock)
                state.drops[tenant, default: Drops()].counts[reason, default: 0] += count
            }
        }
    }

    private func logDrops() {
        for (tenant, drops) in state.withLock({ exchange(&$0.drops, with: [:]) }) {
            for (reason, count) in drops.counts {
                var metadata: Logger.Metadata = [
                    "tenant": "\(tenant.name)", "alerts": "\(count)", "reason": "\(reason.text)",
                ]
                if reason == .refused { metadata["error"] = drops.refusal.map { "\($0)" } }
                logger.error("alerts are not delivered", metadata: metadata)
            }
        }
    }
}
