internal import ClusterInterface

/// The alerts of a tenant that one Alertmanager has not accepted yet, with only the newest state of each.
struct AlertmanagerQueue: ReceiverQueue {
    private struct Entry {
        var alert: AlertNotification
        var group: RuleGroupKey
        /// Whether the Alertmanager has not yet been told that the alert fires.
        var isUnknown: Bool
    }

    let receiver = "an Alertmanager"

    /// The size in bytes above which the oldest alerts are dropped.
    var capacity: Int
    /// The queued alerts, by their labels.
    private var entries: [TextMap: Entry] = [:]
    /// The labels of all entries, oldest first.
    private var order: ArraySlice<TextMap> = []
    private(set) var size = 0
    var report = QueueReport()

    init(capacity: Int = QueueLimits.capacity) { self.capacity = capacity }

    var count: Int { entries.count }

    var isEmpty: Bool { entries.isEmpty }

    mutating func add(_ alerts: [AlertNotification], of group: RuleGroupKey) {
        for alert in alerts {
            var entry = Entry(alert: alert, group: group, isUnknown: alert.isNew)
            if let old = entries[alert.labels] {
                size -= old.alert.size
                if old.alert.startsAt == alert.startsAt {
                    entry.isUnknown = old.isUnknown
                } else if old.isUnknown, old.alert.isResolved {
                    report.drop(.ended)
                }
            } else {
                order.append(alert.labels)
            }
            entries[alert.labels] = entry
            size += alert.size
        }
        while size > capacity, let labels = order.popFirst() {
            remove(labels)
            report.drop(.queueFull)
        }
    }

    func batch(atMost count: Int, at now: Int64) -> AlertBatch? {
        isEmpty ? nil : AlertBatch(alerts: order.prefix(count).compactMap { entries[$0]?.alert })
    }

    mutating func finish(_ batch: AlertBatch, _ outcome: BatchOutcome, at now: Int64) {
        guard outcome != .failed else { return }
        // Skip alerts of the batch that are no longer at the front of the queue: they were dropped during the request.
        for alert in batch.alerts where order.first == alert.labels {
            order.removeFirst()
            guard let entry = entries[alert.labels], entry.alert == alert else {
                if outcome == .taken, entries[alert.labels]?.alert.startsAt == alert.startsAt {
                    entries[alert.labels]?.isUnknown = false
                }
                order.append(alert.labels)
                continue
            }
            remove(alert.labels)
            if outcome == .refused {
                report.drop(.refused)
            } else if entry.isUnknown, alert.isResolved {
                report.drop(.ended)
            }
        }
    }

    mutating func forget(_ groups: Set<RuleGroupKey>) {
        for entry in removeAll(where: { groups.contains($0.group) })
        where entry.isUnknown && entry.alert.isResolved { report.drop(.ended) }
    }

    mutating func expire(at now: Int64) {
        for _ in removeAll(where: { now - $0.alert.endsAt > QueueLimits.maximumAge }) {
            report.drop(.expired)
        }
    }

    private mutating func remove(_ labels: TextMap) {
        size -= entries.removeValue(forKey: labels)?.alert.size ?? 0
    }

    private mutating func removeAll(where isGone: (Entry) -> Bool) -> [Entry] {
        let gone = entries.values.filter(isGone)
        guard !gone.isEmpty else { return [] }
        for entry in gone { remove(entry.alert.labels) }
        order = order.filter { entries[$0] != nil }[...]
        return gone
    }
}
