internal import BlockFormat
internal import ClusterInterface
internal import MetricsModel

/// Looks up the stored samples of series in a day's blocks; lookups must be in block order (metric name, labels).
struct StoredSeries {
    private struct Block {
        let record: BlockRecord
        var scan: BlockScan
        /// The labels of the current series; nil until they are needed.
        var labels: Labels?

        mutating func advance() throws {
            try scan.advance()
            labels = nil
        }
    }

    private let store: (any ImportStore)?
    private let deletions: DeletionRules
    private var blocks: [Block] = []

    init(
        _ records: [BlockRecord],
        in store: (any ImportStore)?,
        deletions: DeletionRules
    ) async throws {
        self.store = store
        self.deletions = deletions
        for record in records {
            let bytes = try await store?.read(record, ranges: [record.directory])
            do {
                let directory = try BlockDirectory(decoding: bytes?.first ?? [])
                let scan = BlockScan(directory: directory, seed: TenantSeed(record.tenant))
                blocks.append(Block(record: record, scan: scan))
            } catch {
                throw ImportError.damagedBlock("\(record.id)", cause: "\(error)")
            }
        }
    }

    /// Returns a series' stored samples in time order, without deleted samples, and its stored exemplars.
    mutating func find(_ labels: Labels) async throws -> (SampleColumns, [Exemplar]) {
        var (all, exemplars) = (SampleColumns(), [Exemplar]())
        for index in blocks.indices {
            do {
                guard try await seek(labels, in: index) else { continue }
                var samples = SampleColumns()
                try blocks[index].scan.decode(into: &samples)
                var found = blocks[index].scan.exemplars
                let seen = blocks[index].record.deletionsSeen
                for range in deletions.hidden(of: labels, in: .block(seen: seen)) {
                    samples.removeAll(where: range.contains)
                    found.removeAll { range.contains($0.timestamp) }
                }
                all.append(samples)
                exemplars += found
            } catch let error as BlockFormatError {
                throw ImportError.damagedBlock("\(blocks[index].record.id)", cause: "\(error)")
            }
        }
        all.putInOrder { _ in }
        return (all, exemplars)
    }

    /// Visits all series of each block that has any of the label `names`.
    ///
    /// This consumes the scans, so ``find(_:)`` must not be called afterwards.
    mutating func visitSeries(inBlocksWith names: [String], _ body: (Labels) -> Void) async throws {
        for index in blocks.indices
        where blocks[index].scan.directory.labelNames.contains(where: names.contains) {
            do {
                while let labels = try await current(in: index) {
                    body(labels)
                    try blocks[index].advance()
                }
            } catch let error as BlockFormatError {
                throw ImportError.damagedBlock("\(blocks[index].record.id)", cause: "\(error)")
            }
        }
    }

    /// Advances a block's scan past all series that sort before `wanted`.
    ///
    /// - Returns: Whether the block has the series, which is then the current one.
    private mutating func seek(_ wanted: Labels, in index: Int) async throws -> Bool {
        while let labels = try await current(in: index) {
            let metrics = labels.withValue(of: Labels.metricName) { own in
                wanted.withValue(of: Labels.metricName) { compareBytes(own, $0) }
            }
            let order = metrics != 0 ? metrics : labels.order(to: wanted)
            guard order < 0 else { return order == 0 }
            try blocks[index].advance()
        }
        return false
    }

    /// The labels of the current series of a block; nil at its end.
    private mutating func current(in index: Int) async throws -> Labels? {
        while blocks[index].labels == nil, !blocks[index].scan.isAtEnd {
            blocks[index].labels = blocks[index].scan.current?.labels
            guard blocks[index].labels == nil else { break }
            try Task.checkCancellation()
            let ranges = blocks[index].scan.neededPages.map(\.range)
            let pages = try await store?.read(blocks[index].record, ranges: ranges)
            try blocks[index].scan.supply(pages ?? [])
        }
        return blocks[index].labels
    }
}
