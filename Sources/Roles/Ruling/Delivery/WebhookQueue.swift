internal import ClusterInterface
internal import MetricsModel

/// The alerts of a tenant that a webhook has yet to receive; they are sent as one message per rule name.
///
/// A webhook is notified once when an alert fires and once when it is resolved. While the alert fires, the notification
/// is repeated every ``repeatInterval``. Rules pass their alerts to this queue much more often than that. The delivery
/// receipts that are stored with each alert tell the queue what the webhook has already received.
struct WebhookQueue: ReceiverQueue {
    /// Identifies one firing of an alert.
    private struct Key: Hashable {
        let labels: TextMap
        let startsAt: Int64

        init(_ alert: AlertNotification) { (labels, startsAt) = (alert.labels, alert.startsAt) }

        var rule: ByteString { ByteString(labels["alertname"] ?? "") }
    }

    private struct Entry {
        var alert: AlertNotification
        var group: RuleGroupKey
        var receipt: WebhookReceipt
        /// Whether the entry waits for delivery, and so is listed in ``Rule/news``.
        var isWaiting = false
        /// When this queue last delivered the alert, in milliseconds since the Unix epoch.
        ///
        /// This time is needed after the clock was set back. A receipt from before the clock change has a later time,
        /// so it replaces the receipt of a more recent delivery.
        var deliveredAt: Int64?

        var hasNews: Bool {
            receipt.status != .resolved && (receipt.status == .nothing || alert.isResolved)
        }

        func fires(at now: Int64) -> Bool { !alert.isResolved && alert.endsAt > now }

        /// Returns when the webhook last accepted the alert, according to the receipt or else to ``deliveredAt``.
        ///
        /// A time that is too far in the future is ignored, because it was recorded before the clock was set back. The
        /// result is nil if no usable time is left.
        func takenAt(knownAt now: Int64) -> Int64? {
            let latest = now + GroupQueue.clockTolerance
            guard receipt.takenAt > latest else { return receipt.takenAt }
            guard let deliveredAt, deliveredAt <= latest else { return nil }
            return deliveredAt
        }

        /// The next notification to send.
        ///
        /// If the webhook has not yet been told that the alert fired, the alert is reported as firing even if it is
        /// resolved.
        var next: AlertNotification {
            var next = alert
            if receipt.status == .nothing { next.isResolved = false }
            return next
        }
    }

    /// The alerts of one rule name.
    private struct Rule {
        var entries: [Key: Entry] = [:]
        /// The keys of the entries that wait for delivery, oldest first.
        var news: ArraySlice<Key> = []
        /// The position in the round-robin order of rules; the lowest is next.
        var turn = 0
    }

    /// The interval in milliseconds at which firing alerts are sent again; the same as Alertmanager's default.
    static let repeatInterval: Int64 = 4 * 3_600_000
    /// How long rules keep passing an alert to the queue after it is resolved, in milliseconds.
    private static let retention = AlertList.resolvedRetention

    let receiver = "a webhook"
    /// Identifies the webhook in receipts.
    private let webhook: String
    /// The queue size in bytes above which new alerts are dropped; a dropped alert gets another chance when its rule
    /// passes it again.
    var capacity: Int
    private var rules: [ByteString: Rule] = [:]
    private(set) var size = 0
    private var turn = 0
    private(set) var count = 0
    var report = QueueReport()

    init(webhook: String, capacity: Int = QueueLimits.capacity) {
        self.webhook = webhook
        self.capacity = capacity
    }

    var isEmpty: Bool { rules.isEmpty }

    mutating func add(_ alerts: [AlertNotification], of group: RuleGroupKey) {
        for alert in alerts {
            // Skip a resolved alert that has no receipt for this webhook: it ended before the webhook was configured.
            let stored = alert.receipts.first { $0.webhook == webhook }
            guard stored != nil || !alert.isResolved else { continue }
            add(
                Entry(
                    alert: alert,
                    group: group,
                    receipt: stored ?? WebhookReceipt(webhook: webhook)
                )
            )
        }
    }

    private mutating func add(_ new: Entry) {
        let key = Key(new.alert)
        var entry = new
        if let old = rules[key.rule]?.entries[key] {
            entry.isWaiting = old.isWaiting
            entry.deliveredAt = old.deliveredAt
            if old.receipt.isNewer(than: new.receipt) {
                entry.receipt = old.receipt
                report.receipts.append(AlertReceipt(old.receipt, for: new.alert, of: new.group))
            }
            size -= old.alert.size
        } else if new.receipt.status == .resolved {
            return
        } else if size + new.alert.size > capacity {
            if new.hasNews { report.drop(.queueFull) }
            return
        }
        size += entry.alert.size
        let first = Rule(turn: turn)
        rules[key.rule, default: first].entries[key] = entry
        if entry.hasNews { wait(key) }
    }

    private mutating func wait(_ key: Key) {
        guard rules[key.rule]?.entries[key]?.isWaiting == false else { return }
        rules[key.rule]?.entries[key]?.isWaiting = true
        rules[key.rule]?.news.append(key)
        count += 1
    }

    /// The undelivered alerts of one rule, followed by its other firing alerts.
    func batch(atMost count: Int, at now: Int64) -> AlertBatch? {
        let waiting = rules.lazy.filter { !$0.value.news.isEmpty }
        guard
            let rule = waiting.min(by: { ($0.value.turn, $0.key) < ($1.value.turn, $1.key) })?.value
        else { return nil }
        // If an alert has fired again, hold back the new firing until the webhook has been told that the previous one
        // ended.
        var seen: Set<TextMap> = []
        var alerts = rule.news.prefix(count).filter { seen.insert($0.labels).inserted }
            .compactMap { rule.entries[$0]?.next }
        guard rule.news.count < count else {
            return AlertBatch(alerts: alerts, truncatedCount: rule.news.count - count)
        }
        let newest = Dictionary(
            rule.entries.keys.map { ($0.labels, $0.startsAt) },
            uniquingKeysWith: max
        )
        let known = rule.entries.values.filter {
            !$0.isWaiting && $0.fires(at: now) && newest[$0.alert.labels] == $0.alert.startsAt
        }
        .map { (order: ($0.alert.startsAt, $0.alert.fingerprint), alert: $0.alert) }
        .sorted { $0.order < $1.order }.map(\.alert).filter { seen.insert($0.labels).inserted }
        let room = count - alerts.count
        alerts += known.prefix(room)
        return AlertBatch(alerts: alerts, truncatedCount: max(0, known.count - room))
    }

    mutating func finish(_ batch: AlertBatch, _ outcome: BatchOutcome, at now: Int64) {
        guard let name = batch.alerts.first.map({ Key($0).rule }),
            var rule = rules.removeValue(forKey: name)
        else { return }
        defer { rules[name] = rule.entries.isEmpty ? nil : rule }
        turn += 1
        rule.turn = turn
        guard outcome != .failed else { return }
        for alert in batch.alerts {
            let key = Key(alert)
            guard var entry = rule.entries[key], entry.isWaiting else { continue }
            guard outcome == .taken else {
                // Drop the refused alert. It is queued again the next time that its rule passes it to the queue.
                remove(key, from: &rule)
                report.drop(.refused)
                continue
            }
            entry.receipt.status = alert.isResolved ? .resolved : .firing
            entry.receipt.takenAt = now
            entry.deliveredAt = now
            report.receipts.append(AlertReceipt(entry.receipt, for: alert, of: entry.group))
            entry.isWaiting = entry.hasNews
            if !entry.isWaiting { count -= 1 }
            rule.entries[key] = entry
        }
        // Remove the finished entries from the list, and keep the waiting entries in order. Rewrite only the front of
        // the list, to avoid copying all of it.
        let front = Array(rule.news.prefix(QueueLimits.maximumBatchSize))
        let kept = front.filter { rule.entries[$0]?.isWaiting == true }
        rule.news.removeFirst(front.count - kept.count)
        for (index, key) in zip(rule.news.indices, kept) { rule.news[index] = key }
    }

    mutating func forget(_ groups: Set<RuleGroupKey>) {
        _ = removeAll { groups.contains($0.group) }
    }

    mutating func expire(at now: Int64) {
        let gone = removeAll { entry in
            let age = now - entry.alert.endsAt
            guard entry.isWaiting else { return age > Self.retention }
            // Drop a firing alert as soon as its end time has passed. A rule moves that time forward whenever it adds
            // the alert to the queue. So an end time in the past means that the rule has stopped reporting, and the
            // alert may no longer be firing.
            return age > (entry.alert.isResolved ? QueueLimits.maximumAge : 0)
        }
        for entry in gone where entry.hasNews { report.drop(.expired) }
        for rule in rules.values where rule.news.isEmpty {
            // If the time of the last delivery is not known, the reminder is due at once.
            let takenAt = rule.entries.values.compactMap { $0.takenAt(knownAt: now) }.max()
            if let takenAt, now - takenAt < Self.repeatInterval { continue }
            for (key, entry) in rule.entries where entry.fires(at: now) { wait(key) }
        }
    }

    private mutating func remove(_ key: Key, from rule: inout Rule) {
        guard let entry = rule.entries.removeValue(forKey: key) else { return }
        size -= entry.alert.size
        if entry.isWaiting { count -= 1 }
    }

    private mutating func removeAll(where isGone: (Entry) -> Bool) -> [Entry] {
        var removed: [Entry] = []
        for (name, var rule) in rules {
            let gone = rule.entries.filter { isGone($0.value) }
            guard !gone.isEmpty else { continue }
            for key in gone.keys { remove(key, from: &rule) }
            rule.news = rule.news.filter { gone[$0] == nil }[...]
            rules[name] = rule.entries.isEmpty ? nil : rule
            removed += gone.values
        }
        return removed
    }
}
