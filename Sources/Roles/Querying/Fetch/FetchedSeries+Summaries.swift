internal import BlockFormat
internal import ChunkCoding
internal import ClusterInterface
internal import MetricsModel
internal import PromQL

/// Decides which series of a block are read from their summaries instead of their samples; see
/// `docs/design/summaries.md`.
extension FetchedSeries {
    /// Loads the samples or summaries that ``BlockReader/select(_:use:memory:probe:check:)`` has not loaded yet.
    func summarizing(
        _ use: SummaryUse?,
        from blocks: BlockReader,
        memory: MemoryAccount,
        check: @Sendable () throws -> Void
    ) async throws -> FetchedSeries {
        guard let use else { return self }
        let edges = stored.map { $0.edges(of: use) }
        guard hasSummaries || edges.contains(where: { $0 != nil }) else { return self }
        var needed = try zip(stored, edges).map {
            try hiddenSamples(of: $0, hasFewEdges: $1 != nil, check)
        }
        for index in 0..<count where range(of: index).count > 1 {
            try forbidMixed(parts[range(of: index)], &needed)
        }
        var loaded = self
        loaded.needsSums = use.needs.contains(.sums)
        loaded.kept = zip(edges, needed).map { edges, needed in
            edges.map {
                KeptTimes(
                    edges: $0,
                    whole: needed.time,
                    needs: use.needs,
                    omitsFloats: !needed.hasMixedKinds
                )
            }
        }
        guard hasSummaries else { return loaded }
        loaded.stored = try await blocks.load(
            stored,
            summarizing: needed.map(\.allowsSummary),
            needs: use.needs,
            memory: memory,
            check: check
        )
        return loaded
    }

    var hasSummaries: Bool { !kept.isEmpty || stored.contains { $0.summarySlot != nil } }

    /// Describes which samples of a block have to be read individually, whatever the query is, and so cannot be
    /// replaced by a summary.
    private struct NeededSamples {
        /// For each series, whether its stored summary may be read.
        var allowsSummary: [Bool]
        /// The time range that covers the needed samples of all series.
        var time: TimeRange
        /// Whether some series has only floats in this block, but has histograms in another block or in an ingester.
        var hasMixedKinds = false

        mutating func add(_ range: TimeRange, of series: Int) {
            allowsSummary[series] = false
            time = time.union(range)
        }
    }

    /// Marks the samples of a block that retention or deletions hide as needing to be read individually, so that they
    /// can be filtered out.
    private func hiddenSamples(
        of selection: StoredSelection,
        hasFewEdges: Bool,
        _ check: () throws -> Void
    ) throws -> NeededSamples {
        let range = selection.block.range
        let place = DeletionRules.Place.block(seen: selection.block.deletionsSeen)
        let expired = TimeRange(start: range.start, end: oldest ?? .min)
        let isUsable = selection.summarySlot != nil && expired.isEmpty
        var needed = NeededSamples(
            allowsSummary: Array(repeating: isUsable, count: selection.series.count),
            time: expired
        )
        guard isUsable || hasFewEdges, rules.concern(place, within: range) else { return needed }
        var builder = BlockSeriesLabels()
        for (index, series) in selection.series.enumerated() {
            try check()
            for hidden in rules.hidden(of: builder.labels(of: series), in: place)
            where hidden.overlaps(range) {
                needed.add(hidden, of: index)
            }
        }
        return needed
    }

    /// Disables a series' summary in a block if another block or an ingester may have samples of that series in the
    /// block's time range.
    ///
    /// If the series has histograms, its summaries are disabled in all blocks.
    private func forbidMixed(_ parts: ArraySlice<Part>, _ needed: inout [NeededSamples]) throws {
        let inBlocks = parts.prefix { Int($0.place) < stored.count }
        func forbid(overlapping range: TimeRange, except other: Int32 = -1) {
            for part in inBlocks
            where part.place != other && stored[Int(part.place)].block.range.overlaps(range) {
                needed[Int(part.place)].add(range, of: Int(part.index))
            }
        }
        var (end, hasHistograms) = (Int64.min, false)
        for part in inBlocks {
            let selection = stored[Int(part.place)]
            if selection.series[Int(part.index)].histogramCount > 0 { hasHistograms = true }
            if selection.block.range.start < end {
                forbid(overlapping: selection.block.range, except: part.place)
                needed[Int(part.place)].add(
                    TimeRange(start: selection.block.range.start, end: end),
                    of: Int(part.index)
                )
            }
            end = max(end, selection.block.range.end)
        }
        for part in parts.dropFirst(inBlocks.count) where !inBlocks.isEmpty {
            let page = recentItems[Int(part.place) - stored.count]
            var cursor = try page.chunks(at: Int(part.index))
            while let chunk = try page.next(&cursor) {
                if page.view(of: chunk).kind == .histograms { hasHistograms = true }
                guard chunk.minTime < end else { continue }
                forbid(
                    overlapping: TimeRange(start: chunk.minTime, end: min(chunk.maxTime, end) + 1)
                )
            }
        }
        guard hasHistograms else { return }
        for part in inBlocks {
            needed[Int(part.place)].allowsSummary[Int(part.index)] = false
            if stored[Int(part.place)].series[Int(part.index)].histogramCount == 0 {
                needed[Int(part.place)].hasMixedKinds = true
            }
        }
    }
}
