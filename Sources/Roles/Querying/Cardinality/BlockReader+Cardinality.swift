internal import BlockFormat
internal import ClusterInterface
internal import MetricsModel
internal import PromQL

extension BlockReader {
    /// Calls `body` with the series in blocks that have samples in the range.
    ///
    /// The series are passed block by block and in pieces, so that only a few pages are in memory.
    ///
    /// If a block lies within the range, its series are counted by their labels alone. If a block extends beyond the
    /// range, timestamps are read too: a series counts only if it has a sample in the range.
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
                let found = try await undeleted(matching, of: located, in: range, rules, memory)
                var pieces = LabelColumns.pieces(of: found).map { CountedSeries($0) }
                guard !pieces.isEmpty else { return }
                pieces[0].chunkCount = found.reduce(0) { $0 + $1.chunkCount }
                let end = directory.maxTime == .max ? .max : directory.maxTime + 1
                pieces[0].range = TimeRange(start: directory.minTime, end: end)
                for piece in pieces { try body(piece) }
            }
        }
    }

    /// A reader that finds only these blocks, regardless of the requested tenant and range.
    func only(_ records: [BlockRecord]) -> BlockReader {
        var reader = self
        reader.store = CachedCatalog(store: store) { _, _ in records }
        return reader
    }
}
