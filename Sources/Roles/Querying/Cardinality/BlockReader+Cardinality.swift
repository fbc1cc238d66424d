internal import BlockFormat
internal import ClusterInterface
internal import MetricsModel
internal import PromQL

extension BlockReader {
    /// The most label pages that are open at the same time, and about their bytes; one page may have 2 MiB.
    private static var step: (count: Int, size: Int) { (32, 8 << 20) }

    /// Passes on the series of all blocks that have samples in the range, block by block and in pieces, so that only
    /// a few pages are in memory.
    ///
    /// Series of a block within the range are counted by their labels alone. If a block extends beyond the range,
    /// timestamps are read too: a series counts only if it has a sample in the range.
    ///
    /// - Parameter rules: Series with only hidden samples in the range are left out.
    func countedSeries(
        _ request: SelectRequest,
        hiding rules: DeletionRules = .none,
        memory: MemoryAccount,
        check: @Sendable () throws -> Void,
        _ body: (CountedSeries) throws -> Void
    ) async throws {
        _ = try await forEachBlock(request) { block, directory in
            let located = LocatedBlock(record: block, directory: directory)
            let range = block.range.intersection(request.range)
            try await forEachSeries(of: located, matching: request.matchers, memory: memory) {
                matching in
                try check()
                let kept = try await undeleted(matching, of: located, in: range, rules)
                let found = try await series(
                    kept,
                    of: located,
                    inside: request.range,
                    memory.part()
                )
                var pieces = LabelColumns.pieces(of: found).map { CountedSeries($0) }
                guard !pieces.isEmpty else { return }
                pieces[0].chunkCount = found.reduce(0) { $0 + $1.chunkCount }
                let end = directory.maxTime == .max ? .max : directory.maxTime + 1
                pieces[0].range = TimeRange(start: directory.minTime, end: end)
                for piece in pieces { try body(piece) }
            }
        }
    }

    /// Passes on the matching series of a block, those of a few label pages at a time.
    ///
    /// - Parameter pages: nil for all label pages that may have such series.
    func forEachSeries(
        of block: LocatedBlock,
        matching matchers: [LabelMatcher],
        in pages: [NeededPage]? = nil,
        memory: MemoryAccount,
        _ body: ([BlockSeries]) async throws -> Void
    ) async throws {
        let selection = BlockSelection(
            directory: block.directory,
            matchers: matchers,
            seed: TenantSeed(block.record.tenant)
        )
        var rest = (pages ?? demand(in: block, selection.neededPages(_:)).pages)[...]
        var count = 4
        while !rest.isEmpty {
            try Task.checkCancellation()
            let (step, part) = (Array(rest.prefix(count)), memory.part())
            rest = rest.dropFirst(count)
            let labels = try await open(step, of: block.record, block.directory, part)
            try await body(selection.series(in: labels))
            count = min(max(1, step.count * Self.step.size / max(1, part.peak)), Self.step.count)
        }
    }

    /// A reader that finds only these blocks, whatever it is asked.
    func only(_ records: [BlockRecord]) -> BlockReader {
        var reader = self
        reader.store = CachedCatalog(store: store) { _, _ in records }
        return reader
    }
}
