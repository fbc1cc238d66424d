public import MetricsModel

/// Metadata of one tenant's metrics, up to a limit.
///
/// A metric has several entries if clients send different types, help texts or units for it. When a metric has reached
/// its limit of entries, a new entry is accepted only in place of an old one. The old entry must not have been received
/// for more than ``silence`` milliseconds.
public struct MetadataTable: Sendable {
    private struct Entry: Sendable {
        var seen: SeenMetadata
        /// The log segment that contains the entry.
        var segment: UInt64
    }

    private var metrics: [ByteString: [Entry]] = [:]
    /// The maximum number of metrics with entries.
    ///
    /// Lowering the limit does not remove existing entries.
    public var maximumMetrics: Int
    /// The maximum number of entries of one metric.
    ///
    /// Lowering the limit does not remove existing entries.
    public var maximumEntriesPerMetric: Int

    /// The maximum of ``size``; beyond it, new entries are refused.
    package var maximumSize = Int.max
    /// The approximate number of bytes of all entries.
    package private(set) var size = 0

    /// The time in milliseconds after which an entry that was not sent again may be replaced.
    ///
    /// Clients repeat their metadata about every minute.
    public static let silence: Int64 = 900_000

    public init(maximumMetrics: Int, maximumEntriesPerMetric: Int) {
        self.maximumMetrics = maximumMetrics
        self.maximumEntriesPerMetric = maximumEntriesPerMetric
    }

    /// The number of metrics with metadata.
    public var count: Int { metrics.count }

    /// Adds or refreshes an entry.
    ///
    /// - Parameters:
    ///   - seen: The entry and the time at which it was received.
    ///   - segment: The log segment that will contain the entry if it is new.
    public mutating func observe(_ seen: SeenMetadata, segment: UInt64) -> MetadataOutcome {
        let name = ByteString(seen.metadata.name)
        guard var entries = metrics[name] else {
            guard metrics.count < maximumMetrics, seen.size <= maximumSize - size else {
                return .tooManyMetrics
            }
            size += seen.size
            metrics[name] = [Entry(seen: seen, segment: segment)]
            return .stored
        }
        if let index = entries.firstIndex(where: { $0.seen.metadata.hasBytes(of: seen.metadata) }) {
            let newest = max(entries[index].seen.lastSeen, seen.lastSeen)
            metrics[name]?[index].seen.lastSeen = newest
            return .known
        }
        if entries.count >= maximumEntriesPerMetric || seen.size > maximumSize - size {
            let oldest = entries.indices.min {
                entries[$0].seen.lastSeen < entries[$1].seen.lastSeen
            }
            guard let oldest, entries[oldest].seen.isSilent(at: seen.lastSeen) else {
                return .tooManyEntries
            }
            guard seen.size - entries[oldest].seen.size <= maximumSize - size else {
                return .tooManyEntries
            }
            size -= entries.remove(at: oldest).seen.size
        }
        size += seen.size
        entries.append(Entry(seen: seen, segment: segment))
        metrics[name] = entries
        return .stored
    }

    /// Removes all entries that no client has repeated since a time.
    public mutating func forget(notSeenSince time: Int64) {
        for (name, entries) in metrics where entries.contains(where: { $0.seen.lastSeen < time }) {
            let kept = entries.filter { $0.seen.lastSeen >= time }
            size -= Self.size(of: entries) - Self.size(of: kept)
            metrics[name] = kept.isEmpty ? nil : kept
        }
    }

    /// Removes all entries of a metric.
    package mutating func remove(_ metric: String) {
        size -= Self.size(of: metrics.removeValue(forKey: ByteString(metric)) ?? [])
    }

    private static func size(of entries: [Entry]) -> Int { entries.reduce(0) { $0 + $1.seen.size } }

    /// The entries of one metric, or of all metrics, sorted by name and then newest first.
    public func select(_ metric: String? = nil) -> [SeenMetadata] {
        let names = metric.map { [ByteString($0)] } ?? metrics.keys.sorted()
        return names.flatMap { name in
            (metrics[name] ?? []).map(\.seen).sorted { $0.lastSeen > $1.lastSeen }
        }
    }

    /// The newest entry of each metric, sorted by name.
    public var newest: [MetricMetadata] {
        metrics.values.compactMap { entries in
            entries.max {
                (
                    $0.seen.lastSeen, ByteString($0.seen.metadata.help),
                    ByteString($0.seen.metadata.unit)
                )
                    < (
                        $1.seen.lastSeen, ByteString($1.seen.metadata.help),
                        ByteString($1.seen.metadata.unit)
                    )
            }?.seen.metadata
        }.sorted { ByteString($0.name) < ByteString($1.name) }
    }

    // MARK: Log

    /// The oldest log segment that holds the latest copy of any entry; nil if there are no entries.
    public var oldestSegmentNeeded: UInt64? {
        metrics.values.lazy.joined().map(\.segment).min()
    }

    /// The entries that are in log segments before a given one.
    public func entries(before segment: UInt64) -> [SeenMetadata] {
        metrics.values.joined().filter { $0.segment < segment }.map(\.seen)
    }

    /// Records that the entries in log segments before `segment` were written again to the segment `later`.
    public mutating func moveEntries(before segment: UInt64, to later: UInt64) {
        for (name, entries) in metrics {
            for index in entries.indices where entries[index].segment < segment {
                metrics[name]?[index].segment = later
            }
        }
    }
}

extension MetricMetadata {
    /// Whether another entry of the same metric has the same type, help and unit, byte for byte.
    fileprivate func hasBytes(of other: MetricMetadata) -> Bool {
        kind == other.kind && ByteString(help) == ByteString(other.help)
            && ByteString(unit) == ByteString(other.unit)
    }
}

extension SeenMetadata {
    /// The approximate number of bytes of the entry in a table.
    fileprivate var size: Int {
        256 + metadata.name.utf8.count + metadata.help.utf8.count + metadata.unit.utf8.count
    }

    /// Whether the entry may be replaced, because no client has repeated it for some time.
    fileprivate func isSilent(at time: Int64) -> Bool {
        let (gap, isOverflow) = time.subtractingReportingOverflow(lastSeen)
        return isOverflow ? time > lastSeen : gap > MetadataTable.silence
    }
}

/// The result of adding a metadata entry.
public enum MetadataOutcome: Sendable, Equatable {
    /// The entry is new.
    case stored
    case known
    /// The metric is new, and the limit on the number of metrics or on the table's size is reached.
    case tooManyMetrics
    /// The limit on the metric's entries or on the table's size is reached, and no old entry can make room.
    case tooManyEntries
}
