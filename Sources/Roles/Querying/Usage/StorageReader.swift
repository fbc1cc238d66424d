internal import BlockFormat
package import ClusterInterface
package import MetricsModel
internal import PromQL
internal import Scheduling

/// The storage that some tenants use in blocks.
package struct MetricUsage: Sendable {
    package struct Metric: Sendable, Equatable {
        package let name: String
        package var sampleCount = 0
        /// The size in bytes.
        package var size = 0
    }

    package var tenants: [StorageUsage] = []
    /// The metrics, largest first and then by name; their sizes add up to the tenants' total.
    package var metrics: [Metric] = []
}

/// Reports the storage use of tenants and metrics.
///
/// A block is attributed to the time of its first sample, so that consecutive time ranges count it only once.
package struct StorageReader: Sendable {
    let gate: ReadGate
    let metricSizes: MetricSizeCache

    /// The maximum number of blocks whose directories and label pages are read together.
    private static let blocksPerStep = 32

    /// Returns the storage that the tenants use in the range, for each tenant and for each metric.
    ///
    /// - Throws: ``QueryError``.
    package func usage(of tenants: TenantSet, in range: TimeRange) async throws -> MetricUsage {
        try await gate.run(QuerySubject(.cardinality, tenants, "", in: range)) { read in
            var usage = MetricUsage()
            var metrics: [ByteString: MetricUsage.Metric] = [:]
            for tenant in tenants.tenants {
                let blocks = try await self.blocks(of: tenant, startingIn: range, read)
                usage.tenants.append(
                    StorageUsage(
                        tenant: tenant,
                        blockCount: blocks.count,
                        sampleCount: blocks.reduce(0) { $0 + $1.sampleCount },
                        size: blocks.reduce(0) { $0 + $1.size }
                    )
                )
                try await self.forEach(blocks, read) { block, sizes in
                    let known = metrics.count
                    for (metric, size) in zip(block.directory.metrics, sizes) {
                        let key = ByteString(metric.name)
                        metrics[key, default: .init(name: key.string)].size += size
                        metrics[key]?.sampleCount += metric.sampleCount
                    }
                    try read.memory.charge(256 * (metrics.count - known))
                }
            }
            usage.metrics = metrics.sorted { ($1.value.size, $0.key) < ($0.value.size, $1.key) }
                .map(\.value)
            return usage
        }.value
    }

    /// Returns the storage use of each tenant that has blocks, sorted by tenant name.
    ///
    /// It reads only the catalog, and no blocks.
    ///
    /// - Throws: ``QueryError``.
    package func usage(
        in range: TimeRange,
        after last: TenantID?,
        limit: Int
    ) async throws -> [StorageUsage] {
        try await QueryError.translating {
            try await retentionStore.usage(startingIn: range, after: last, limit: limit)
        }
    }

    var retentionStore: any RetentionStore {
        get throws {
            guard let store = gate.settings.retentionStore else {
                throw QueryError.unavailable("the store of this querier does not tell that")
            }
            return store
        }
    }

    func blocks(
        of tenant: TenantID,
        startingIn range: TimeRange,
        _ read: TenantRead
    ) async throws -> [BlockRecord] {
        try await QueryError.translating {
            try await read.blockReader().store.blocks(of: tenant, overlapping: range)
        }.filter { range.contains($0.range.start) }
    }

    /// Calls `body` for each block of one tenant, passing the block and the size of each metric in the block's
    /// directory.
    func forEach(
        _ records: [BlockRecord],
        _ read: TenantRead,
        _ body: (LocatedBlock, [Int]) async throws -> Void
    ) async throws {
        for start in stride(from: 0, to: records.count, by: Self.blocksPerStep) {
            let step = Array(records[start...].prefix(Self.blocksPerStep))
            let request = SelectRequest(tenant: step[0].tenant, matchers: [], range: .all)
            try await QueryError.translating {
                let blocks = try await read.blockReader().only(step).locate(request)
                for (block, sizes) in zip(blocks, try await sizes(of: blocks, read)) {
                    try read.check()
                    try await body(block, sizes)
                }
            }
        }
    }

    private func sizes(of blocks: [LocatedBlock], _ read: TenantRead) async throws -> [[Int]] {
        var found = blocks.map { metricSizes[$0.record] }
        let missing = found.indices.filter { found[$0] == nil }
        guard !missing.isEmpty else { return found.compactMap(\.self) }
        let plans = try await read.compute {
            try missing.map { index in
                try read.giveWay()
                return MetricSizes(of: blocks[index])
            }
        }
        let demands = zip(missing, plans).map {
            PageDemand(block: blocks[$0], pages: $1.neededPages)
        }
        for span in BlockReader.spans(of: demands.map(\.size)) {
            let memory = read.memory.part()
            defer { extendLifetime(memory) }
            let opened = try await read.blockReader().open(Array(demands[span]), memory)
            for (index, pages) in zip(span, opened) {
                let block = demands[index].block
                let sizes = try await read.compute {
                    try read.giveWay()
                    return try block.naming { () throws(BlockFormatError) in
                        try plans[index].sizes(pages)
                    }
                }
                metricSizes.insert(sizes, for: block.record)
                found[missing[index]] = sizes
            }
        }
        return found.compactMap(\.self)
    }
}
