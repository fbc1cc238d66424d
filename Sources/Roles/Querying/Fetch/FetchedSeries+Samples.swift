internal import BlockFormat
internal import ClusterInterface
internal import MetricsModel
internal import PromQL

/// Decodes the parts of a series, and merges them.
extension FetchedSeries {
    func read(_ index: Int, into columns: inout SampleColumns) throws {
        try read(index, needed: .all, into: &columns)
    }

    func read(_ index: Int, needed: NeededValues, into columns: inout SampleColumns) throws {
        var omitted: [OmittedSamples] = []
        try read(index, Need(values: needed), into: &columns, &omitted)
    }

    func read(_ index: Int, in windows: SampleWindows, into columns: inout SampleColumns) throws {
        var omitted: [OmittedSamples] = []
        try read(index, Need(windows: windows), into: &columns, &omitted)
        // Only samples from ingesters need filtering; samples from blocks were filtered during decoding.
        if hasRecent(index) { columns.removeFloats(outside: windows) }
    }

    func read(
        _ index: Int,
        summarizing fact: SummaryFact,
        in windows: SampleWindows?,
        into columns: inout SampleColumns,
        omitted: inout [OmittedSamples]
    ) throws {
        omitted.removeAll(keepingCapacity: true)
        try read(index, Need(windows: windows, fact: fact), into: &columns, &omitted)
        if needsSums, fact == .nothing, !omitted.isEmpty, !columns.hasExactSums {
            omitted.removeAll(keepingCapacity: true)
            try read(index, Need(windows: windows, mayOmit: false), into: &columns, &omitted)
        }
        if let windows, omitted.isEmpty, hasRecent(index) { columns.removeFloats(outside: windows) }
    }

    /// What a reader needs of a series.
    private struct Need {
        var values = NeededValues.all
        /// The query's windows, outside of which floats may be left out; nil if all floats are needed.
        var windows: SampleWindows?
        /// The information that the reader needs about the samples that summaries omit; nil if it needs none.
        var fact: SummaryFact?
        var mayOmit = true
    }

    /// The number of parts that are prefetched together.
    private static let prefetchCount = 16

    /// Prefetches the next parts into the CPU cache, so that their cache misses overlap.
    ///
    /// Misses are likely, because parts are not read in the order in which their block stores them.
    private func prefetch(from first: Int) {
        let next = first..<min(first + Self.prefetchCount, parts.count)
        for number in next where Int(parts[number].place) < stored.count {
            let part = parts[number]
            let isNewest =
                number + 1 == parts.count || parts[number + 1].fingerprint != part.fingerprint
            stored[Int(part.place)].prefetchPosition(Int(part.index), withLabels: isNewest)
        }
        for number in next where Int(parts[number].place) < stored.count {
            stored[Int(parts[number].place)].prefetchBytes(Int(parts[number].index))
        }
    }

    private func read(
        _ index: Int,
        _ need: Need,
        into columns: inout SampleColumns,
        _ omitted: inout [OmittedSamples]
    ) throws {
        if !rules.isEmpty, let labels = try labelsIfHidden(index) {
            return try readAllowed(index, labels, need, into: &columns, &omitted)
        }
        var merge = SampleMerge(emptying: &columns)
        var size = DecodedSize()
        defer { size.release(from: memory) }
        for number in range(of: index) {
            if number.isMultiple(of: Self.prefetchCount), !stored.isEmpty { prefetch(from: number) }
            let part = parts[number]
            let place = Int(part.place) - stored.count
            if place >= 0 {
                try decodeRecent(place, Int(part.index), need.values, into: &merge, &size)
            } else {
                try merge.add { try decodeStored(part, need, into: &$0, &omitted, &size) }
            }
        }
        columns = merge.columns
        if let oldest { columns.removeAll(before: oldest) }
    }

    private func decodeStored(
        _ part: Part,
        _ need: Need,
        into columns: inout SampleColumns,
        _ omitted: inout [OmittedSamples],
        _ size: inout DecodedSize
    ) throws {
        let (selection, index) = (stored[Int(part.place)], Int(part.index))
        if try selection.decodeSummary(index, need.fact, into: &columns, &omitted) { return }
        let before = columns.timestamps.count
        let times = need.mayOmit && !kept.isEmpty ? kept[Int(part.place)] : nil
        if let times,
            try selection.summarize(
                index,
                keeping: times,
                need.fact,
                in: need.windows,
                into: &columns,
                &omitted
            )
        {
            // A summarized series takes at most a megabyte, so it is safe to charge its samples only after they are
            // decoded.
            return try size.grow(
                by: SampleColumns.floatSize * (columns.timestamps.count - before),
                in: memory
            )
        }
        var refusal: MemoryLimitExceeded?
        do {
            let histograms = try selection.decode(
                index,
                need.values,
                in: need.windows,
                within: range,
                keeping: times?.omitsHistograms(for: need.fact) == true ? times : nil,
                isCancelled: isCancelled,
                mayGrow: { bytes in
                    do throws(MemoryLimitExceeded) { try size.grow(by: bytes, in: memory) } catch {
                        refusal = error
                    }
                    return refusal == nil
                },
                into: &columns
            )
            if !histograms.isEmpty { omitted += histograms }
        } catch {
            throw refusal ?? error
        }
    }

    /// Whether ingesters have samples of a series.
    private func hasRecent(_ index: Int) -> Bool {
        // Parts from blocks come first, so checking the last part is enough.
        Int(parts[range(of: index).upperBound - 1].place) >= stored.count
    }

    /// The labels of a series if a deletion or retention rule hides any of its samples; otherwise nil.
    private func labelsIfHidden(_ index: Int) throws -> Labels? {
        // Check for cancellation first, because matching the rules' selectors can take milliseconds per series.
        if isCancelled() { throw QueryError.cancelled }
        let labels = storedLabels(at: index)
        // Test against all rules, by treating the series as part of a block that no deletion has been applied to yet.
        return rules.hidden(of: labels, in: .block(seen: .min)).isEmpty ? nil : labels
    }

    /// Reads a series that deletions or retention affect, dropping from each part the samples that are hidden in its
    /// block or ingester.
    private func readAllowed(
        _ index: Int,
        _ labels: Labels,
        _ need: Need,
        into columns: inout SampleColumns,
        _ omitted: inout [OmittedSamples]
    ) throws {
        var merge = SampleMerge(emptying: &columns)
        var size = DecodedSize()
        defer { size.release(from: memory) }
        var part = SampleColumns()
        for one in parts[range(of: index)] {
            part.removeAll()
            let number = Int(one.place) - stored.count
            let hidden: [TimeRange]
            if number >= 0 {
                hidden = rules.hidden(of: labels, in: .memory)
                var chunks = SampleMerge(emptying: &part)
                try decodeRecent(number, Int(one.index), need.values, into: &chunks, &size)
                part = chunks.columns
            } else {
                let selection = stored[Int(one.place)]
                hidden = rules.hidden(
                    of: labels,
                    in: .block(seen: selection.block.deletionsSeen)
                )
                try decodeStored(one, need, into: &part, &omitted, &size)
            }
            if !hidden.isEmpty {
                part.removeAll { time in hidden.contains { $0.contains(time) } }
            }
            merge.add { $0.append(part) }
        }
        columns = merge.columns
        if let oldest { columns.removeAll(before: oldest) }
    }
}

extension SampleColumns {
    /// Whether the floats are non-negative integers whose sum is exact, so that the order of additions does not matter.
    fileprivate var hasExactSums: Bool {
        var total = 0.0
        for value in values where !StaleMarker.isMarker(value) {
            guard value.sign == .plus, value == value.rounded(.down) else { return false }
            total += value
        }
        return total < 0x1p53
    }
}
