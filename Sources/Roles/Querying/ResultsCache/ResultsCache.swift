internal import ClusterInterface
internal import MetricsModel
internal import PromQL
internal import Scheduling
internal import Telemetry

/// Caches the results of range queries, in pieces that each cover a span of steps.
///
/// The key of a piece includes the ``SampleVersion`` of the samples that the piece has read. So a late sample, a merge
/// of blocks or a processed deletion invalidates the piece at once.
struct ResultsCache: Sendable {
    /// Everything that the result of a piece depends on, apart from settings that are fixed while the process runs.
    struct Key: Hashable, Sendable {
        let tenant: TenantID
        let text: ByteString
        let features: QueryFeatures
        let lookbackDelta: Int64?
        /// The first and the last step of the whole piece; pieces of different lengths may begin with the same step.
        let steps: ClosedRange<Int64>
        let step: Int64
        /// The time range of the samples that the result of the whole piece depends on.
        let samples: TimeRange
        /// The version of the data in the time range `samples`.
        let version: SampleVersion.Part
        /// A number that changes when the database may have reverted to an earlier state.
        ///
        /// It is part of the key because, after a revert, an earlier `version` may recur with fewer samples.
        var storeRevision = 0
        /// For each selector, a digest that identifies which series the retention rules hide; empty if the rules hide
        /// none.
        var expired: [Int64] = []
        /// Whether the result may lack steps, because its query covered only part of the piece.
        var isPart = false
    }

    private let cache: ShardedCache<Key, PartialResult>
    /// The size in bytes above which a query's result is not cached, so that the cache has room for many queries.
    private let maximumSize: Int

    /// - Parameter size: The maximum number of bytes of all results.
    init(size: Int, in ledger: MemoryLedger? = nil) {
        maximumSize = size / 8
        cache = ShardedCache(
            limit: size,
            shardCount: 2,
            metrics: CacheMetrics(cache: "results"),
            in: ledger
        )
    }

    /// The cached result for the query's steps in a piece; nil on a cache miss.
    func result(for key: Key, _ piece: StepPieces.Piece) -> PartialResult? {
        if let result = cache[key] { return piece.isWhole ? result : result.part(piece.steps) }
        guard !piece.isWhole else { return nil }
        var key = key
        key.isPart = true
        guard let result = cache[key], result.steps.contains(piece.steps) else { return nil }
        return result.part(piece.steps)
    }

    /// Splits a result by piece, and caches each piece that has a key.
    func insert(
        _ result: PartialResult,
        _ pieces: some Collection<StepPieces.Piece>,
        _ keys: some Collection<Key?>
    ) {
        guard result.size(inPieces: pieces.count) <= maximumSize else { return }
        for case (let piece, var key?) in zip(pieces, keys) {
            let part = result.part(piece.steps)
            key.isPart = !piece.isWhole
            let versionSize = 16 * key.version.blocks.count + 8 * key.version.changes.count
            let size = 512 + key.text.string.utf8.count + versionSize
            cache.insert(part, size: size + part.size(inPieces: 1), for: key, of: key.tenant)
        }
    }
}

/// The result of a range query for some of its steps.
struct PartialResult: Sendable {
    /// Sorted by labels.
    var series: [QueryResult.ResultSeries]
    var infos: [String]
    var steps: ClosedRange<Int64>
    /// The steps that were evaluated together with this result; its info annotations may come from any of them.
    var evaluated: ClosedRange<Int64>

    /// The part of this result that lies within the given steps.
    func part(_ steps: ClosedRange<Int64>) -> PartialResult {
        guard steps != self.steps else { return self }
        return PartialResult(
            series: series.compactMap { $0.part(steps) },
            infos: infos,
            steps: steps,
            evaluated: evaluated
        )
    }

    /// The approximate size in bytes of this result in memory, once it is split into `count` pieces.
    fileprivate func size(inPieces count: Int) -> Int {
        series.reduce(0) { size, one in
            size + count * (200 + one.labels.key.count) + one.pointSize
        }
    }
}

extension QueryResult.ResultSeries {
    /// The approximate number of bytes of the points.
    var pointSize: Int { SampleColumns.floatSize * values.count + histograms.memorySize() }

    /// The points at some steps; nil if there are none.
    fileprivate func part(_ steps: ClosedRange<Int64>) -> QueryResult.ResultSeries? {
        let floats = timestamps.indexes(in: steps)
        let others = histograms.timestamps.indexes(in: steps)
        guard !floats.isEmpty || !others.isEmpty else { return nil }
        var part = self
        part.timestamps = Array(timestamps[floats])
        part.values = Array(values[floats])
        // Start timestamps are not copied, because query results have none.
        part.histograms = HistogramColumns(
            timestamps: Array(histograms.timestamps[others]),
            values: Array(histograms.values[others])
        )
        return part
    }
}

extension [Int64] {
    /// The indexes of the timestamps that lie in a range; the timestamps must be in ascending order.
    fileprivate func indexes(in range: ClosedRange<Int64>) -> Range<Int> {
        let first = partitioningIndex { $0 >= range.lowerBound }
        return first..<Swift.max(first, partitioningIndex { $0 > range.upperBound })
    }
}
