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

    /// - Returns: Whether the entry is kept.
    mutating func add(_ entry: MetricMetadata) -> Bool {
        let name = ByteString(entry.name)
        guard entry.isStorable, byName.count < Self.maximumCount || byName[name] != nil else {
            return false
        }
        byName[name] = entry
        return true
    }
}
