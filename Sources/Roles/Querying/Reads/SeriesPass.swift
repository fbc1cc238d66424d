internal import ClusterInterface
internal import MetricsModel
internal import PromQL

/// Goes through the series of one tenant in the order of their labels.
struct SeriesPass {
    /// The parameters that all series of a pass share.
    struct Frame {
        let tenant: TenantID
        let range: TimeRange
        /// Samples before this time are left out; nil keeps all.
        var oldest: Int64?
        var rules = DeletionRules.none
        /// Changes the labels of each series.
        var rename: (@Sendable (Labels) -> Labels)?
    }

    let frame: Frame
    /// The series from ingesters; nil if only blocks are read.
    var recent: SortedSeries?
    /// The series from blocks; nil if only ingesters are read.
    var stored: LabelPages?

    /// The next batch of series, whose samples in blocks are not loaded yet; nil at the end.
    ///
    /// - Parameters:
    ///   - size: The approximate number of bytes of samples to take from ingesters.
    ///   - memory: Accounts for these samples.
    mutating func next(
        size: Int,
        _ memory: MemoryAccount,
        _ check: @escaping @Sendable () throws -> Void
    ) async throws -> FetchedSeries? {
        try await stored?.fill(check)
        var end = recent?.labels == nil && stored?.blocks.count == 1 ? nil : stored?.end
        var found: [SelectedSeries] = []
        var sum = 0
        while let labels = recent?.labels, end.map({ labels <= $0 }) ?? true {
            if sum >= size {
                end = found.last?.labels
                break
            }
            guard let series = try recent?.next() else { break }
            found.append(series)
            sum += series.packedSize
        }
        try memory.charge(sum)
        let blocks = stored?.take(through: end) ?? []
        guard !found.isEmpty || !blocks.isEmpty else { return nil }
        return FetchedSeries(
            stored: blocks,
            recent: SeriesPages(found, seed: TenantSeed(frame.tenant)),
            range: frame.range,
            oldest: frame.oldest,
            rules: frame.rules,
            rename: frame.rename,
            memory: memory,
            isCancelled: {
                do { try check() } catch { return true }
                return false
            }
        )
    }
}

extension Fetcher {
    /// Begins to read all samples of the series that match.
    ///
    /// - Parameters:
    ///   - size: The approximate number of bytes of labels from blocks to hold in memory.
    ///   - newSorter: Creates sorters for the series of ingesters.
    func pass(
        _ request: SelectRequest,
        size: Int,
        oldest: Int64?,
        memory: MemoryAccount,
        rename: (@Sendable (Labels) -> Labels)?,
        newSorter: () -> SeriesSorter
    ) async throws -> SeriesPass {
        try await withIngesterFallback(request) { fetcher in
            let known = try await fetcher.deletions(request)
            let recent = try await fetcher.sortedRecent(request, memory, newSorter)
            let stored = try await LabelPages(
                request,
                in: fetcher.blocks,
                size: size,
                memory: memory
            )
            let frame = SeriesPass.Frame(
                tenant: request.tenant,
                range: request.range,
                oldest: oldest,
                rules: try await fetcher.rules(request, known, stored.blocks),
                rename: rename
            )
            return SeriesPass(frame: frame, recent: recent, stored: stored)
        }
    }
}

extension SeriesPass {
    /// This pass, split if necessary into several passes that are each in label order.
    ///
    /// Blocks sort series by metric, and by labels within a metric. That differs from the order of whole label sets if
    /// a label name sorts before `__name__`, such as `Zone`, or if some series have no metric name.
    var sorted: [SeriesPass] {
        guard let stored, !stored.isSorted else { return [self] }
        return [SeriesPass(frame: frame, recent: recent)]
            + stored.separate.map { SeriesPass(frame: frame, stored: $0) }
    }
}
