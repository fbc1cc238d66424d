internal import BlockFormat
internal import ClusterInterface
internal import MetricsModel
internal import PromQL

/// Counts large numbers of series without building their labels or decoding their samples.
extension BlockReader {
    /// Whether ``count(_:in:by:into:_:_:)`` supports the time range, and at least `fewest` series may match.
    func canCount(_ request: SelectRequest, atLeast fewest: Int) async throws -> Bool {
        guard SummarySlot.times.contains(request.range.start),
            SummarySlot.times.contains(request.range.end),
            request.range.end - request.range.start <= Int32.max
        else { return false }
        let count = try await locate(request).reduce(0) {
            $0 + selection(request, in: $1).candidates.seriesCount
        }
        return count >= fewest
    }

    /// Adds the newest sample of each matching series in `blocks` to `counts`.
    ///
    /// The blocks are split into parts, and only a few parts are read at a time.
    ///
    /// - Parameter labels: The names of the labels that series are grouped by.
    func count(
        _ request: SelectRequest,
        in blocks: [LocatedBlock],
        by labels: [String],
        into counts: inout MergedSeriesCounts,
        _ memory: MemoryAccount,
        _ check: @escaping @Sendable () throws -> Void
    ) async throws {
        let projection = LabelProjection(keeping: LabelNameSet(labels))
        var parts = blocks.flatMap { block in
            let selection = selection(request, in: block)
            let pages = demand(in: block, selection.neededPages(_:)).pages
            return BlockCount.parts(of: selection, pages, in: request.range, by: projection)
                .map { (block: block, count: $0) }
        }[...]
        try await withThrowingTaskGroup(of: MergedSeriesCounts.Part.self) { group in
            func begin() {
                guard let (block, part) = parts.popFirst() else { return }
                group.addTask { try await count(part, of: block, memory, check) }
            }
            for _ in 0...workers.count { begin() }
            while let part = try await group.next() {
                begin()
                try memory.charge(part.size)
                counts.add(part)
            }
        }
    }

    private func selection(_ request: SelectRequest, in block: LocatedBlock) -> BlockSelection {
        BlockSelection(
            directory: block.directory,
            matchers: request.matchers,
            seed: TenantSeed(request.tenant)
        )
    }

    private func count(
        _ part: BlockCount,
        of block: LocatedBlock,
        _ parent: MemoryAccount,
        _ check: @Sendable () throws -> Void
    ) async throws -> MergedSeriesCounts.Part {
        let memory = parent.part()
        defer { extendLifetime(memory) }
        var part = part
        while let pages = part.neededPages {
            try check()
            let opened = try await open([PageDemand(block: block, pages: pages)], memory)[0]
            try block.naming { () throws(BlockFormatError) in try part.supply(opened) }
        }
        return MergedSeriesCounts.Part(part.rows, groups: part.groups)
    }
}
