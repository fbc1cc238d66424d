internal import BlockFormat
internal import MetricsModel
internal import PromQL

extension BlockReader {
    /// Loads the data of the selections so that they can be decoded: summaries if possible, and otherwise samples.
    ///
    /// - Parameter allowed: For each series of each selection, whether its summary may be read instead of its samples.
    func load(
        _ found: [StoredSelection],
        summarizing allowed: [[Bool]],
        needs: SummaryUse.Needs,
        memory: MemoryAccount,
        check: @Sendable () throws -> Void
    ) async throws -> [StoredSelection] {
        var loaded = found
        let summaries = zip(found, allowed).map { selection, allowed in
            BlockSummaries(
                directory: selection.location.directory,
                rows: allowed.indices.filter { allowed[$0] }.map { selection.series[$0].row }
            )
        }
        let demands = zip(found, summaries).map {
            PageDemand(block: $0.location, pages: $1.neededPages)
        }
        for span in Self.spans(of: demands.map(\.size)) {
            try check()
            let opened = try await QueryError.translating {
                try await open(Array(demands[span]), memory)
            }
            for (index, pages) in zip(span, opened) where !pages.isEmpty {
                var summaries = summaries[index]
                summaries.supply(pages)
                let positions = try found[index].positions(in: summaries, allowed[index], needs)
                try memory.charge(positions.count * MemoryLayout<BlockSummaries.Position?>.stride)
                loaded[index] = StoredSelection(found[index], summaries: summaries, at: positions)
            }
        }
        let rest = loaded.map(\.unsummarized)
        let lacking = rest.indices.filter { !rest[$0].isEmpty }
        let more = try await load(
            lacking.map { loaded[$0] },
            lacking.map { rest[$0] },
            memory: memory,
            check: check
        )
        for (index, selection) in zip(lacking, more) { loaded[index] = selection }
        return loaded
    }
}

extension StoredSelection {
    fileprivate func positions(
        in summaries: BlockSummaries,
        _ allowed: [Bool],
        _ needs: SummaryUse.Needs
    ) throws(QueryError) -> [BlockSummaries.Position?] {
        guard let slot = summarySlot else { return [] }
        return try location.naming { () throws(BlockFormatError) in
            try series.indices.map { (index) throws(BlockFormatError) in
                guard allowed[index] else { return nil }
                return try summaries.position(of: series[index], slot: slot, needs: needs)
            }
        }
    }
}
