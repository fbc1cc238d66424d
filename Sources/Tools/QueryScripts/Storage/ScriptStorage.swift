internal import MetricsModel
internal import PromQL
internal import Querying

/// Where the samples of a script are stored while its queries run.
public enum ScriptStorage: String, Sendable, CaseIterable {
    /// Arrays, which are passed to the evaluator directly.
    case memory
    /// A head, read through the querier.
    case head
    /// Blocks that were cut from a head, read through the querier.
    case blocks
    /// Blocks for the first half of the loaded time range and a head for the rest, read through the querier.
    case split

    /// Creates a storage of this kind that holds the given series, which must be sorted by labels.
    func source(of series: [SeriesSamples], features: QueryFeatures) throws -> any ScriptSource {
        switch self {
        case .memory: InMemoryScriptSource(series: series, features: features)
        case .head: try StoreSource(series, cutBefore: nil, features)
        case .blocks: try StoreSource(series, cutBefore: .max, features)
        case .split: try StoreSource(series, cutBefore: Self.middle(of: series), features)
        }
    }

    /// The time halfway between the first and the last sample, in milliseconds; nil if there are no samples.
    private static func middle(of series: [SeriesSamples]) -> Int64? {
        let ends = series.map(\.samples).flatMap { samples in
            [samples.timestamps, samples.histograms.timestamps].flatMap { times in
                [times.first, times.last].compactMap(\.self)
            }
        }
        guard let first = ends.min(), let last = ends.max() else { return nil }
        // Round up, so that the first sample is before the middle even if the last one is only 1 ms later.
        return first + (last - first + 1) / 2
    }
}
