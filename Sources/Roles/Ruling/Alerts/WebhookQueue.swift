internal import MetricsModel

/// What a webhook does not know yet of the alerts of all tenants: one message for each rule name.
///
/// A webhook is told when an alert begins to fire and when it is resolved, and again after ``repeatInterval`` while it
/// fires. Rules hand over the same alerts much more often.
///
/// Times are milliseconds since the Unix epoch.
public struct WebhookQueue: Sendable {
    public struct Message: Sendable, Equatable {
        public var tenant: String
        public var rule: String
        /// Those of which there is news first.
        public var alerts: [AlertNotification]
        /// How many alerts of the rule are not in the message because they are too many.
        public var truncatedCount: Int
    }

    private struct Key: Hashable {
        var tenant: String
        var rule: ByteString
    }

    private struct Entry {
        var alert: AlertNotification
        var isKnown: Bool
    }

    /// The alerts of one rule name.
    private struct Group {
        /// By labels.
        var entries: [TextMap: Entry] = [:]
        var sentAt: Int64 = 0
        /// Whether it is in ``WebhookQueue/order``.
        var isWaiting = false

        var hasNews: Bool { entries.values.contains { !$0.isKnown } }
    }

    /// The most alerts of one message.
    static let maximumMessageSize = 256
    /// How often firing alerts are sent again; that of Alertmanager's default.
    static let repeatInterval: Int64 = 4 * 3_600_000
    /// How long alerts are remembered after their end; rules repeat resolved ones for 15 minutes.
    static let retention: Int64 = 3_600_000
    /// The time between two searches for alerts that are to be repeated or forgotten.
    private static let searchInterval: Int64 = 60_000

    /// The most alerts of all rules; others are left out until there is room.
    public let capacity: Int
    private var groups: [Key: Group] = [:]
    /// The groups with news, each once, the oldest news first.
    private var order: [Key] = []
    private var alertCount = 0
    private var searchedAt: Int64 = 0

    public init(capacity: Int = 10_000) {
        self.capacity = capacity
    }

    /// The alerts that the webhook has to be told of.
    public var count: Int {
        order.reduce(0) { sum, key in
            sum + (groups[key]?.entries.values.count { !$0.isKnown } ?? 0)
        }
    }

    public mutating func add(_ alerts: [AlertNotification], of tenant: String) {
        for alert in alerts {
            let key = Key(tenant: tenant, rule: ByteString(alert.labels["alertname"] ?? ""))
            let old = groups[key]?.entries[alert.labels]
            if old == nil {
                guard alertCount < capacity else { continue }
                alertCount += 1
            }
            let isSame =
                old?.alert.isResolved == alert.isResolved && old?.alert.startsAt == alert.startsAt
            let entry = Entry(alert: alert, isKnown: isSame && old?.isKnown == true)
            groups[key, default: Group()].entries[alert.labels] = entry
            if !entry.isKnown { wait(key) }
        }
    }

    /// Takes the oldest news; nil if there is none.
    public mutating func takeMessage(at now: Int64) -> Message? {
        if now - searchedAt >= Self.searchInterval {
            searchedAt = now
            search(at: now)
        }
        guard let key = order.first, var group = groups[key] else { return nil }
        let relevant = group.entries.values.filter { entry in
            !entry.isKnown || !entry.alert.isResolved && entry.alert.endsAt > now
        }.sorted {
            ($0.isKnown ? 1 : 0, $0.alert.startsAt) < ($1.isKnown ? 1 : 0, $1.alert.startsAt)
        }
        let sent = relevant.prefix(Self.maximumMessageSize).map(\.alert)
        for alert in sent { group.entries[alert.labels]?.isKnown = true }
        group.sentAt = now
        group.isWaiting = group.hasNews
        groups[key] = group
        if !group.isWaiting { order.removeFirst() }
        return Message(
            tenant: key.tenant,
            rule: key.rule.string,
            alerts: sent,
            truncatedCount: relevant.count - sent.count
        )
    }

    /// Puts back a message that could not be sent; alerts that have changed since stay as they are now.
    public mutating func putBack(_ message: Message) {
        let key = Key(tenant: message.tenant, rule: ByteString(message.rule))
        for alert in message.alerts { groups[key]?.entries[alert.labels]?.isKnown = false }
        if groups[key]?.hasNews == true { wait(key) }
    }

    private mutating func wait(_ key: Key) {
        guard groups[key]?.isWaiting == false else { return }
        groups[key]?.isWaiting = true
        order.append(key)
    }

    /// Forgets alerts that ended long ago, and finds groups that are to be sent again.
    private mutating func search(at now: Int64) {
        for (key, var group) in groups {
            group.entries = group.entries.filter { $0.value.alert.endsAt + Self.retention > now }
            if now - group.sentAt >= Self.repeatInterval {
                for (labels, entry) in group.entries
                where !entry.alert.isResolved && entry.alert.endsAt > now {
                    group.entries[labels]?.isKnown = false
                }
            }
            groups[key] = group.entries.isEmpty ? nil : group
            if group.hasNews { wait(key) }
        }
        alertCount = groups.values.reduce(0) { $0 + $1.entries.count }
        order.removeAll { key in
            guard groups[key]?.hasNews != true else { return false }
            groups[key]?.isWaiting = false
            return true
        }
    }
}
