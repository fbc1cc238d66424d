internal import BlockFormat
internal import ClusterInterface
internal import MetricsModel
internal import PromQL

/// Reads label pages in steps, because the label pages of one block may exceed the memory limit of a query.
extension BlockReader {
    /// The pages of one block in one step.
    struct PageStep {
        /// The index of the block in the `demands` argument of `forEachStep`.
        let index: Int
        let pages: [OpenPage]
        /// Whether no more pages of the block follow.
        let isLast: Bool
    }

    /// The maximum number of bytes of label pages in one step, if the caller builds the label sets of all series in
    /// these pages.
    private static var seriesStepSize: Int { 4 << 20 }

    /// Calls `body` with the pages of each block in `demands`, in order and a step at a time.
    ///
    /// The body is also called for a block that has no pages to read.
    ///
    /// - Parameter memory: Accounts for the pages during their step; `body` itself must charge any memory that it keeps
    ///   after the step.
    func forEachStep(
        of demands: [PageDemand],
        memory: MemoryAccount,
        _ body: (PageStep) async throws -> Void
    ) async throws {
        for parts in steps(of: demands) {
            let memory = memory.part()
            defer { extendLifetime(memory) }
            let wanted = parts.map { index, pages in
                PageDemand(block: demands[index].block, pages: Array(demands[index].pages[pages]))
            }
            for (part, pages) in zip(parts, try await open(wanted, memory)) {
                try Task.checkCancellation()
                let isLast = part.pages.upperBound == demands[part.index].pages.count
                try await body(PageStep(index: part.index, pages: pages, isLast: isLast))
            }
        }
    }

    /// Calls `body` with the matching series of a block, a few label pages at a time.
    ///
    /// - Parameter pages: The label pages to read; nil for all that may have matching series.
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
        let pages = pages ?? demand(in: block, selection.neededPages(_:)).pages
        guard !pages.isEmpty else { return }
        var reader = self
        reader.stepSize = min(stepSize, Self.seriesStepSize)
        try await reader.forEachStep(of: [PageDemand(block: block, pages: pages)], memory: memory) {
            try await body(selection.series(in: $0.pages))
        }
    }

    private func steps(of demands: [PageDemand]) -> [[(index: Int, pages: Range<Int>)]] {
        var steps: [[(index: Int, pages: Range<Int>)]] = []
        var step: [(index: Int, pages: Range<Int>)] = []
        var (stored, open) = (0, 0)
        for (index, demand) in demands.enumerated() {
            var start = 0
            for (number, page) in demand.pages.enumerated() {
                if open >= max(1, stepSize) || stored >= Self.fetchSize {
                    if number > start { step.append((index, start..<number)) }
                    steps.append(step)
                    (step, start, stored, open) = ([], number, 0, 0)
                }
                stored += page.range.count
                open += page.size + page.expectedOpenSize
            }
            step.append((index, start..<demand.pages.count))
        }
        return step.isEmpty ? steps : steps + [step]
    }
}
