internal import BlockFormat
internal import ClusterInterface
internal import MetricsModel
internal import PromQL

/// An estimate of the data in blocks that matches a selector, made without reading samples.
struct StoredEstimate: Sendable {
    /// The series that match.
    var series: Set<Fingerprint> = []
    /// The number of series in the metrics that may match, for blocks whose label pages are too large to read.
    ///
    /// A series counts once per block.
    var untriedSeriesCount = 0
    /// Samples in the pages that a query would decode.
    var sampleCount = 0
    /// The stored size in bytes of the pages that a query would decode.
    var size = 0
    /// The timestamp of the last sample of all blocks plus one, in milliseconds.
    var end = Int64.min
    /// The total time that the counted series span, in milliseconds.
    ///
    /// Each block adds its time span multiplied by the number of series that were counted in it.
    fileprivate var covered = 0.0

    /// Average time between two samples of a series, in milliseconds; nil if no block has any.
    var interval: Double? { covered > 0 && sampleCount > 0 ? covered / Double(sampleCount) : nil }
}

extension BlockReader {
    /// The bytes that one fingerprint takes in a `Set`, including its share of the unused capacity.
    private static var setEntrySize: Int { 40 }

    /// Estimates what ``select(_:use:memory:probe:check:)`` would read.
    ///
    /// The matching series are found by reading label pages. The query needs these pages too, and will find them in the
    /// cache. If a block has more than `maximumLabelSize` bytes of such pages, they are not read, and all series of the
    /// metrics that may match are counted.
    func estimate(
        _ request: SelectRequest,
        maximumLabelSize: Int,
        memory: MemoryAccount
    ) async throws -> StoredEstimate {
        let seed = TenantSeed(request.tenant)
        var estimate = StoredEstimate()
        try await QueryError.translating {
            let blocks = try await locate(request)
            var tried: [(demand: PageDemand, selection: BlockSelection)] = []
            for block in blocks {
                estimate.end = max(estimate.end, block.record.range.end)
                let selection = BlockSelection(
                    directory: block.directory,
                    matchers: request.matchers,
                    seed: seed
                )
                let demand = demand(in: block, selection.neededPages(_:))
                if demand.size <= maximumLabelSize {
                    tried.append((demand, selection))
                } else {
                    estimate.addUntried(selection, in: block)
                }
            }
            try await forEachStep(of: tried.map(\.demand), memory: memory) { step in
                let (demand, selection) = tried[step.index]
                let known = estimate.series.count
                try estimate.add(selection.series(in: step.pages), in: demand.block)
                try memory.charge((estimate.series.count - known) * Self.setEntrySize)
            }
        }
        return estimate
    }

    /// For each block that has the requested metrics, its time range and the number of samples of these metrics.
    ///
    /// Only directories are read, so matchers on labels other than the metric name are ignored.
    func metricSampleCounts(
        _ request: SelectRequest
    ) async throws -> [(range: TimeRange, sampleCount: Int)] {
        guard !request.range.isEmpty else { return [] }
        let (names, seed) = (
            request.matchers.filter { $0.name == Labels.metricName }, TenantSeed(request.tenant)
        )
        return try await QueryError.translating { try await locate(request) }.compactMap { block in
            let count = BlockSelection(directory: block.directory, matchers: names, seed: seed)
                .candidates.sampleCount
            return count > 0 ? (block.record.range, count) : nil
        }
    }
}

extension StoredEstimate {
    /// Adds series that match.
    fileprivate mutating func add(_ found: [BlockSeries], in block: LocatedBlock) throws {
        let samples = try block.naming { () throws(BlockFormatError) in
            try BlockSamples(directory: block.directory, series: found)
        }
        size += samples.neededPages.reduce(0) { $0 + $1.range.count }
        series.formUnion(found.map(\.fingerprint))
        count(block, series: found.count, samples: found.reduce(0) { $0 + $1.sampleCount })
    }

    /// Counts all series of the metrics that may match, without testing their labels.
    fileprivate mutating func addUntried(_ selection: BlockSelection, in block: LocatedBlock) {
        let (seriesCount, samples) = selection.candidates
        untriedSeriesCount += seriesCount
        let share = Double(samples) / Double(max(1, block.directory.sampleCount))
        size += Int(Double(block.record.size) * min(1, share))
        count(block, series: seriesCount, samples: samples)
    }

    private mutating func count(_ block: LocatedBlock, series: Int, samples: Int) {
        sampleCount += samples
        let times = Double(block.directory.maxTime - block.directory.minTime)
        covered += times * Double(series)
    }
}
