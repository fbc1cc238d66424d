internal import ClusterInterface
internal import MetricsModel
internal import Scheduling

/// Decides what is sent to one receiver: each tenant has a queue, and the queues take turns.
///
/// A tenant has at most one request in flight, and backs off independently after a failure. Together, the tenants whose
/// requests are failing may use only half of the concurrency limit, so that hanging requests cannot hold up the other
/// tenants.
///
/// Times are milliseconds since the Unix epoch.
struct TenantQueues: Sendable {
    private struct Lane {
        var queue: any ReceiverQueue
        var memory: MemoryClaim
        var batchSize = QueueLimits.maximumBatchSize
        /// The position in the round-robin order; the lowest is next.
        var turn: Int
        var failure: Failure?
        var lastDrop: (reason: DropReason, time: Int64)?
    }

    /// A run of consecutive failed requests of one tenant.
    private struct Failure {
        let since: Int64
        var cause: String
        var count: Int
        var retryAt: Int64
    }

    /// The maximum number of concurrent requests.
    ///
    /// It equals AsyncHTTPClient's default limit of HTTP/1 connections to one server, which the client for alerts uses.
    static let maximumRequests = 8
    /// The delays between retries for a tenant whose requests fail.
    private static let backoff = Backoff(first: .milliseconds(500), longest: .seconds(15))
    /// How long the error about dropped alerts is shown to a tenant after a drop, in milliseconds.
    private static let dropMemory: Int64 = 900_000

    /// An empty queue, which is copied for each new tenant.
    private let empty: any ReceiverQueue
    private let ledger: MemoryLedger
    private var lanes: [TenantID: Lane] = [:]
    /// The tenants that have alerts waiting for delivery.
    private var waiting: Set<TenantID> = []
    /// The tenants with a request in flight, and whether their previous request had failed.
    private var sending: [TenantID: Bool] = [:]
    private var turn = 0
    private var reports: [(tenant: TenantID, report: QueueReport)] = []

    init(_ empty: any ReceiverQueue, ledger: MemoryLedger = MemoryLedger()) {
        self.empty = empty
        self.ledger = ledger
    }

    /// The number of alerts that wait for delivery.
    var count: Int { waiting.reduce(0) { $0 + (lanes[$1]?.queue.count ?? 0) } }

    /// The earliest time since which some tenant's requests have been failing; nil if none are failing.
    var failingSince: Int64? { waiting.compactMap { lanes[$0]?.failure?.since }.min() }

    /// A copy of these queues without requests in flight and without backoff, for a receiver that replaces this one.
    var inherited: TenantQueues {
        var copy = self
        (copy.sending, copy.reports) = ([:], [])
        for tenant in waiting { copy.lanes[tenant]?.failure = nil }
        for (tenant, lane) in lanes {
            copy.lanes[tenant]?.memory = ledger.claim(of: tenant, for: .notifications)
            copy.lanes[tenant]?.memory.add(lane.queue.size)
        }
        return copy
    }

    mutating func add(_ alerts: [AlertNotification], of group: RuleGroupKey, at now: Int64) {
        var lane =
            lanes.removeValue(forKey: group.tenant)
            ?? Lane(
                queue: empty,
                memory: ledger.claim(of: group.tenant, for: .notifications),
                turn: turn
            )
        // Try to reserve memory for all the new alerts, and halve the amount until the ledger grants it. A smaller
        // amount is often enough, because most new alerts replace queued ones.
        var wanted = alerts.reduce(0) { $0 + $1.size }
        while wanted > 0, (try? lane.memory.take(wanted)) == nil { wanted /= 2 }
        lane.queue.capacity = min(empty.capacity, max(lane.memory.size, QueueLimits.leastCapacity))
        lane.queue.add(alerts, of: group)
        lanes[group.tenant] = lane
        update(group.tenant, at: now)
    }

    /// The next request; nil if none may begin now.
    mutating func take(at now: Int64) -> (tenant: TenantID, batch: AlertBatch)? {
        guard sending.count < Self.maximumRequests else { return nil }
        let mayRetry = sending.values.count(where: \.self) < Self.maximumRequests / 2
        let ready = waiting.filter { tenant in
            guard sending[tenant] == nil else { return false }
            guard let retryAt = lanes[tenant]?.failure?.retryAt else { return true }
            // A retry time beyond the longest backoff means that the clock was set back, so retry at once.
            return mayRetry && (retryAt <= now || retryAt > now + Self.backoff.longest.milliseconds)
        }
        let next = ready.min { (lanes[$0]?.turn ?? 0, $0) < (lanes[$1]?.turn ?? 0, $1) }
        guard let tenant = next, let size = lanes[tenant]?.batchSize,
            let batch = lanes[tenant]?.queue.batch(atMost: size, at: now)
        else { return nil }
        turn += 1
        lanes[tenant]?.turn = turn
        sending[tenant] = lanes[tenant]?.failure != nil
        return (tenant, batch)
    }

    /// Lets the tenants that are backing off after a failure try once more, because the process is stopping.
    mutating func retryAll() {
        for tenant in waiting { lanes[tenant]?.failure?.retryAt = 0 }
    }

    /// Records that the receiver has accepted a batch.
    ///
    /// - Returns: Whether requests of the tenant had failed before.
    mutating func taken(_ batch: AlertBatch, of tenant: TenantID, at now: Int64) -> Bool {
        let (hadFailed, size) = (lanes[tenant]?.failure != nil, lanes[tenant]?.batchSize ?? 1)
        lanes[tenant]?.failure = nil
        lanes[tenant]?.batchSize = min(QueueLimits.maximumBatchSize, 2 * size)
        finish(batch, .taken, of: tenant, at: now)
        return hadFailed
    }

    /// Records that the receiver has rejected a batch permanently.
    ///
    /// The cause may be that the batch is too large, or that one of its alerts is invalid. So the alerts are retried
    /// with half the batch size. An alert is dropped only when it is rejected in a batch of its own.
    ///
    /// - Returns: Whether an alert was dropped.
    mutating func refused(_ batch: AlertBatch, of tenant: TenantID, at now: Int64) -> Bool {
        lanes[tenant]?.batchSize = max(1, batch.alerts.count / 2)
        lanes[tenant]?.failure = nil
        guard batch.alerts.count == 1 else {
            sending[tenant] = nil
            return false
        }
        finish(batch, .refused, of: tenant, at: now)
        return true
    }

    /// Records a failed request, and schedules its retry.
    ///
    /// - Parameter cause: The error text that the tenant sees.
    /// - Returns: Whether this is the first of consecutive failures, or has a different cause than the previous
    ///   failure.
    mutating func failed(
        _ batch: AlertBatch,
        of tenant: TenantID,
        because cause: String,
        at now: Int64
    ) -> Bool {
        let last = lanes[tenant]?.failure
        let count = (last?.count ?? 0) + 1
        lanes[tenant]?.failure = Failure(
            since: last?.since ?? now,
            cause: cause,
            count: count,
            retryAt: now + Self.backoff.wait(afterFailures: count).milliseconds
        )
        finish(batch, .failed, of: tenant, at: now)
        return last?.cause != cause
    }

    mutating func forget(_ groups: Set<RuleGroupKey>, at now: Int64) {
        for tenant in Set(groups.map(\.tenant)).sorted() {
            lanes[tenant]?.queue.forget(groups)
            update(tenant, at: now)
        }
    }

    /// Drops alerts that are too old; call it every few seconds.
    mutating func expire(at now: Int64) {
        for tenant in lanes.keys.sorted() {
            lanes[tenant]?.queue.expire(at: now)
            update(tenant, at: now)
        }
    }

    /// The drops and receipts since the last call.
    mutating func takeReports() -> [(tenant: TenantID, report: QueueReport)] {
        exchange(&reports, with: [])
    }

    /// Why alerts of a tenant are not delivered; nil if they are.
    func deliveryError(of tenant: TenantID) -> String? {
        if let failure = lanes[tenant]?.failure {
            return
                "\(empty.receiver) has taken no alerts since \(AlertText.time(failure.since)): \(failure.cause)"
        }
        return lanes[tenant]?.lastDrop.map {
            "alerts were not delivered to \(empty.receiver), because \($0.reason.text)"
        }
    }

    private mutating func finish(
        _ batch: AlertBatch,
        _ outcome: BatchOutcome,
        of tenant: TenantID,
        at now: Int64
    ) {
        sending[tenant] = nil
        lanes[tenant]?.queue.finish(batch, outcome, at: now)
        update(tenant, at: now)
    }

    /// Collects the report of a queue that has changed, and removes the queue if nothing is left.
    private mutating func update(_ tenant: TenantID, at now: Int64) {
        guard var lane = lanes.removeValue(forKey: tenant) else { return }
        lane.memory.set(lane.queue.size)
        let report = exchange(&lane.queue.report, with: QueueReport())
        if !report.drops.isEmpty || !report.receipts.isEmpty { reports.append((tenant, report)) }
        if let reason = DropReason.allCases.first(where: { report.drops[$0] != nil }) {
            lane.lastDrop = (reason, now)
        } else if let drop = lane.lastDrop, abs(now - drop.time) > Self.dropMemory {
            lane.lastDrop = nil
        }
        if lane.queue.count > 0 {
            waiting.insert(tenant)
        } else {
            waiting.remove(tenant)
            lane.failure = nil
        }
        if !lane.queue.isEmpty || lane.lastDrop != nil { lanes[tenant] = lane }
    }
}
