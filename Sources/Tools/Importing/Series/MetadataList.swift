internal import BlockFormat
internal import MetricsModel

/// The newest metadata of each metric of a source.
struct MetadataList {
    private var byName: [ByteString: MetricMetadata] = [:]

    private static let maximumCount = 50_000

    static let refusal =
        "metadata is left out: a text has more than \(MetricMetadata.maximumTextSize) bytes, "
        + "or there are more than \(maximumCount) metrics"

    /// The entries, in order of name.
    var entries: [MetricMetadata] { MetricMetadata.merge([Array(byName.values)]) }

    /// Adds an entry, replacing any earlier entry for the same metric.
    ///
    /// - Returns: false if the entry is refused, because it is not storable or the list is full.
    mutating func add(_ entry: MetricMetadata) -> Bool {
        let name = ByteString(entry.name)
        guard entry.isStorable, byName.count < Self.maximumCount || byName[name] != nil else {
            return false
        }
        byName[name] = entry
        return true
    }
}
