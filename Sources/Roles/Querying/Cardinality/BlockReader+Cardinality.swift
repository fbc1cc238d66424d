internal import BlockFormat
internal import ClusterInterface
internal import MetricsModel
internal import PromQL

extension BlockReader {
    /// Label pages that are open at the same time, each of at most about 2 MiB.
    private static var pagesPerStep: Int { 32 }

    /// Passes on the series of all blocks that have samples in the range, block by block and in pieces, so that only
    /// a few pages are in memory.
    ///
    /// Series of a block within the range are counted by their labels alone. If a block extends beyond the range,
    /// timestamps are read too: a series counts only if it has a sample in the range.
    func countedSeries(
        _ request: SelectRequest,
        check: @Sendable () throws -> Void,
        _ body: (CountedSeries) throws -> Void
    ) async throws {
        let seed = TenantSeed(request.tenant)
        _ = try await forEachBlock(request) { block, directory in
            let selection = BlockSelection(
                directory: directory,
                matchers: request.matchers,
                seed: seed
            )
            let located = LocatedBlock(record: block, directory: directory)
            let pages = demand(in: located, selection.neededPages(_:)).pages
            for start in stride(from: 0, to: pages.count, by: Self.pagesPerStep) {
                try check()
                let step = Array(pages[start..<min(start + Self.pagesPerStep, pages.count)])
                let labels = try await open(step, of: block, directory, .unbounded())
                let found = try await series(
                    selection.series(in: labels),
                    of: located,
                    inside: request.range,
                    .unbounded()
                )
                var pieces = LabelColumns.pieces(of: found).map { CountedSeries($0) }
                guard !pieces.isEmpty else { continue }
                pieces[0].chunkCount = found.reduce(0) { $0 + $1.chunkCount }
                let end = directory.maxTime == .max ? .max : directory.maxTime + 1
                pieces[0].range = TimeRange(start: directory.minTime, end: end)
                for piece in pieces { try body(piece) }
            }
        }
    }
}
