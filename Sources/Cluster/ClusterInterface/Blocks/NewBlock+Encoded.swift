public import BlockFormat
public import MetricsModel

extension NewBlock {
    /// Creates a block with its catalog row from an encoded block, using the hash of the bytes as its id.
    ///
    /// Identical blocks therefore have the same id. As a result, no second copy is stored when a flush is repeated
    /// after a crash, or when another replica flushes the same samples.
    public init(_ block: EncodedBlock, of tenant: TenantID, level: Int) {
        self.init(
            record: BlockRecord(
                tenant: tenant,
                id: BlockID(of: block.body, tenant: tenant),
                range: TimeRange(start: block.minTime, end: block.maxTime + 1),
                level: level,
                seriesCount: block.seriesCount,
                sampleCount: block.sampleCount,
                size: block.body.count,
                directory: block.directory
            ),
            metrics: block.metrics.map(MetricSummary.init),
            body: block.body
        )
    }
}

extension NewBlock {
    /// Creates the catalog row of a block whose bytes are already in the bucket object `key`.
    package init(
        object key: String,
        id: BlockID,
        size: Int,
        directory: BlockDirectory,
        directorySize: Int,
        of tenant: TenantID,
        level: Int
    ) {
        var record = BlockRecord(
            tenant: tenant,
            id: id,
            range: TimeRange(start: directory.minTime, end: directory.maxTime + 1),
            level: level,
            seriesCount: directory.seriesCount,
            sampleCount: directory.sampleCount,
            size: size,
            directory: 0..<directorySize
        )
        record.objectKey = key
        self.init(record: record, metrics: directory.metrics.map(MetricSummary.init), body: [])
    }
}

extension MetricSummary {
    fileprivate init(_ metric: BlockMetric) {
        self.init(
            name: metric.name,
            seriesCount: metric.seriesCount,
            sampleCount: metric.sampleCount
        )
    }
}

extension BlockID {
    /// The hash of a block's bytes.
    package init(of body: [UInt8], tenant: TenantID) {
        let hash = body.withUnsafeBytes { Fingerprint(seed: TenantSeed(tenant), key: $0) }
        self.init(high: hash.high, low: hash.low)
    }
}
