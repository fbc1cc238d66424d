/// The alerts that one Alertmanager has not taken yet: of each alert only the newest state.
public struct AlertQueue: Sendable {
    /// Alerts of one tenant that are sent together.
    public struct Batch: Sendable, Equatable {
        public var tenant: String
        public var alerts: [AlertNotification]
    }

    private struct Key: Hashable {
        var tenant: String
        var labels: TextMap
    }

    /// The most alerts of one request.
    static let maximumBatchSize = 256

    /// The most alerts that wait; when there are more, the oldest are dropped.
    public let capacity: Int
    public private(set) var droppedCount = 0
    private var waiting: [Key: AlertNotification] = [:]
    /// In the order in which the alerts came; some of them may have been taken.
    private var order: [Key] = []

    public init(capacity: Int = 10_000) {
        self.capacity = capacity
    }

    public var count: Int { waiting.count }

    public mutating func add(_ alerts: [AlertNotification], of tenant: String) {
        for alert in alerts {
            let key = Key(tenant: tenant, labels: alert.labels)
            if waiting.updateValue(alert, forKey: key) == nil { order.append(key) }
        }
        while waiting.count > capacity, !order.isEmpty {
            if waiting.removeValue(forKey: order.removeFirst()) != nil { droppedCount += 1 }
        }
    }

    /// Takes the alerts that have waited longest; nil if none wait.
    public mutating func takeBatch() -> Batch? {
        guard let tenant = order.first?.tenant else { return nil }
        var batch = Batch(tenant: tenant, alerts: [])
        var rest: [Key] = []
        for key in order {
            if key.tenant == tenant, batch.alerts.count < Self.maximumBatchSize {
                if let alert = waiting.removeValue(forKey: key) { batch.alerts.append(alert) }
            } else {
                rest.append(key)
            }
        }
        order = rest
        return batch
    }

    /// Puts back what could not be sent, except alerts with a newer state.
    public mutating func putBack(_ batch: Batch) {
        var keys: [Key] = []
        for alert in batch.alerts {
            let key = Key(tenant: batch.tenant, labels: alert.labels)
            guard waiting[key] == nil else { continue }
            waiting[key] = alert
            keys.append(key)
        }
        order = keys + order
    }
}
