internal import MetricsModel

/// Holds metadata back until a series of its metric is exported, and returns each entry only once.
struct MetadataQueue {
    private var waiting: [ByteString: [MetricMetadata]] = [:]
    private var known: Set<MetricMetadata> = []
    private var lastName: ByteString?

    mutating func add(_ entries: [MetricMetadata]) {
        lastName = nil
        for entry in entries where known.insert(entry).inserted {
            waiting[ByteString(entry.name), default: []].append(entry)
        }
    }

    /// Removes and returns the queued metadata for the metric of the series with these labels.
    mutating func take(for labels: Labels) -> [MetricMetadata] {
        guard !waiting.isEmpty else { return [] }
        let name = labels.name
        guard ByteString(name) != lastName else { return [] }
        lastName = ByteString(name)
        return MetricMetadata.seriesSuffixes.filter(name.hasSuffix).flatMap {
            waiting.removeValue(forKey: ByteString(String(name.dropLast($0.count)))) ?? []
        }
    }
}
