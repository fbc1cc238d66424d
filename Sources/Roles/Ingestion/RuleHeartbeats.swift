internal import MetricsModel
internal import Synchronization

/// The latest heartbeats of rule-evaluating processes, which let them find each other without the store.
struct RuleHeartbeats {
    private var latest: [ByteString: (text: String, time: Int64)] = [:]

    /// The lifetime of a heartbeat in milliseconds, long enough to tolerate the loss of one heartbeat.
    private static let lifetime: Int64 = 12_000
    private static let maximumCount = 4096
    private static let maximumSize = 1024

    mutating func all(adding text: String, at now: Int64) -> [String] {
        latest = latest.filter { now - $0.value.time < Self.lifetime }
        if latest.count < Self.maximumCount, text.utf8.count <= Self.maximumSize {
            latest[ByteString(String(text.prefix { $0 != " " }))] = (text, now)
        }
        return latest.sorted { $0.key < $1.key }.map(\.value.text)
    }
}

extension Ingester {
    public func ruleHeartbeats(adding own: String) -> [String] {
        heartbeats.withLock { $0.all(adding: own, at: settings.uptime()) }
    }
}
