internal import BlockFormat
internal import ClusterInterface
internal import MetricsModel
internal import PromQL
internal import Scheduling

/// Reads what a query needs from a tenant's blocks: first the catalog, then the block directories, and then only the
/// pages that match the query's labels and time range.
///
/// Each of these steps reads all blocks at once. If the blocks are large, they are read in a few groups instead.
struct BlockReader: Sendable {
    var store: any BlockStore
    /// A local cache of the blocks' bytes; nil if there is none.
    let nearby: (any BlockBytesCache)?
    let directories: DirectoryCache
    let pages: PageCache
    let answers: LabelAnswerCache
    let workers: any EvaluationWorkers
    /// The approximate number of bytes of label pages that are opened together.
    var stepSize: Int

    /// - Parameters:
    ///   - cacheSize: The size of the page cache in bytes. In addition, the cache of directories gets a quarter of that
    ///     size, and the cache of label names and values gets an eighth, but at least 1 MiB.
    ///   - workers: The threads that check and decompress pages.
    init(
        store: any BlockStore,
        nearby: (any BlockBytesCache)? = nil,
        cacheSize: Int,
        workers: any EvaluationWorkers,
        stepSize: Int = .max,
        ledger: MemoryLedger? = nil
    ) {
        self.store = store
        self.nearby = nearby
        self.workers = workers
        self.stepSize = stepSize
        directories = DirectoryCache(limit: cacheSize / 4, in: ledger)
        pages = PageCache(limit: cacheSize, in: ledger)
        answers = LabelAnswerCache(limit: max(cacheSize / 8, 1 << 20), in: ledger)
    }

    /// The matching series of each block, oldest block first, ready to be decoded.
    ///
    /// - Parameters:
    ///   - use: How the query can use summaries. If the query can use the summaries of at least one block, no samples
    ///     are loaded yet; see ``FetchedSeries/summarizing(_:from:memory:check:)``.
    ///   - memory: Accounts for the bytes of open pages.
    ///   - probe: Receives the size of the selection before samples are read.
    func select(
        _ request: SelectRequest,
        use: SummaryUse? = nil,
        memory: MemoryAccount,
        probe: SizeProbe? = nil,
        check: @Sendable () throws -> Void
    ) async throws -> [StoredSelection] {
        var found = try await find(request, use: use, memory: memory, check: check)
        // A range that ends at midnight includes just the first millisecond of the next day's block. Few series have a
        // sample at exactly that time. So read only the timestamps of such a block first, and drop the series without a
        // sample in the range.
        for (index, selection) in found.enumerated()
        where selection.block.range.start &+ 1 == request.range.end && selection.summarySlot == nil
        {
            let block = selection.location
            let series = try await series(
                selection.series,
                of: block,
                inside: request.range,
                memory
            )
            found[index] = StoredSelection(block: block, series: series, tables: selection.tables)
        }
        found.removeAll { $0.series.isEmpty }
        try probe?.add(found)
        guard found.allSatisfy({ $0.summarySlot == nil }) else { return found }
        return try await load(found, found.map(\.series), memory: memory, check: check)
    }

    /// The series of a block that have a sample in a range; reads only their timestamps.
    func series(
        _ series: [BlockSeries],
        of block: LocatedBlock,
        inside range: TimeRange,
        _ memory: MemoryAccount
    ) async throws -> [BlockSeries] {
        let directory = block.directory
        if series.isEmpty || block.isInside(range) { return series }
        var times = try block.naming { () throws(BlockFormatError) in
            try BlockSamples(directory: directory, timesOf: series)
        }
        let demand = PageDemand(block: block, pages: times.neededPages)
        times.supply(try await QueryError.translating { try await open([demand], memory)[0] })
        return try block.naming { () throws(BlockFormatError) in
            try times.series(series, withSamplesIn: range)
        }
    }

    /// The matching series of each block, oldest block first, without their samples.
    ///
    /// - Parameter memory: See ``select(_:use:memory:probe:check:)``.
    func find(
        _ request: SelectRequest,
        use: SummaryUse? = nil,
        memory: MemoryAccount,
        check: @Sendable () throws -> Void
    ) async throws -> [StoredSelection] {
        try await QueryError.translating {
            try await selections(request, memory: memory, check: check)
                .filter { !$0.selection.series.isEmpty }
                .map { StoredSelection(block: $0.block, selection: $0.selection, use: use) }
        }
    }

    /// Loads the samples of some series of each selection, and returns the selections with these samples.
    ///
    /// - Parameters:
    ///   - wanted: The series to load, for each selection.
    ///   - memory: See ``select(_:use:memory:probe:check:)``.
    func load(
        _ found: [StoredSelection],
        _ wanted: [[BlockSeries]],
        memory: MemoryAccount,
        check: @Sendable () throws -> Void
    ) async throws -> [StoredSelection] {
        try await QueryError.translating {
            var samples = try zip(found, wanted).map { selection, series in
                try selection.location.naming { () throws(BlockFormatError) in
                    try BlockSamples(directory: selection.location.directory, series: series)
                }
            }
            let demands = zip(found, samples).map {
                PageDemand(block: $0.location, pages: $1.neededPages)
            }
            for span in Self.spans(of: demands.map(\.size)) {
                try check()
                for (index, pages) in zip(span, try await open(Array(demands[span]), memory)) {
                    samples[index].supply(pages)
                }
            }
            try memory.charge(samples.reduce(0) { $0 + $1.sharedSize })
            return zip(found, samples).map { StoredSelection($0, samples: $1) }
        }
    }

    /// Label sets of the matching series in all blocks, each once, in no particular order.
    ///
    /// - Parameter rules: Which samples of blocks are deleted.
    func series(
        _ request: SelectRequest,
        memory: MemoryAccount = .unbounded(),
        _ rules: ([BlockRecord]) async throws -> DeletionRules = { _ in .none }
    ) async throws -> [Labels] {
        if let limit = request.limit { return try await firstSeries(limit, request, memory, rules) }
        return try await QueryError.translating {
            let selections = try await selections(request, memory: memory) {
                try Task.checkCancellation()
            }
            let rules = try await rules(selections.map(\.block.record))
            var known: Set<Fingerprint> = []
            var found: [Labels] = []
            var builder = BlockSeriesLabels()
            for (block, selection) in selections {
                let range = TimeRange(
                    start: max(request.range.start, block.record.range.start),
                    end: min(request.range.end, block.record.range.end)
                )
                for series in try await undeleted(
                    selection.series,
                    of: block,
                    in: range,
                    rules,
                    memory
                )
                where known.insert(series.fingerprint).inserted {
                    let labels = builder.labels(of: series)
                    try memory.charge(labels.sizeInList)
                    found.append(labels)
                }
            }
            return found
        }
    }

    /// The first matching label sets in sorted order; only a few label pages are in memory at a time.
    private func firstSeries(
        _ count: Int,
        _ request: SelectRequest,
        _ memory: MemoryAccount,
        _ rules: ([BlockRecord]) async throws -> DeletionRules
    ) async throws -> [Labels] {
        try await QueryError.translating {
            let located = try await locate(request)
            let rules = try await rules(located.map(\.record))
            var (first, builder, charged) = (FirstLabels(limit: count), BlockSeriesLabels(), 0)
            for block in located {
                let range = block.record.range.intersection(request.range)
                try await forEachSeries(of: block, matching: request.matchers, memory: memory) {
                    for series in try await undeleted($0, of: block, in: range, rules, memory) {
                        first.add(builder.labels(of: series))
                        guard first.size > charged else { continue }
                        try memory.charge(first.size - charged)
                        charged = first.size
                    }
                }
            }
            return first.finish()
        }
    }

    /// The label names of each block, sorted.
    func labelNames(
        _ request: SelectRequest,
        memory: MemoryAccount = .unbounded()
    ) async throws -> [[String]] {
        try await ask(.labelNames, request, memory)
    }

    /// The values of one label in each block, sorted.
    func labelValues(
        _ name: String,
        _ request: SelectRequest,
        memory: MemoryAccount = .unbounded()
    ) async throws -> [[String]] {
        try await ask(.labelValues(name), request, memory)
    }

    /// The matching series of each block.
    private func selections(
        _ request: SelectRequest,
        memory: MemoryAccount,
        check: @Sendable () throws -> Void
    ) async throws -> [(block: LocatedBlock, selection: BlockSelection)] {
        let seed = TenantSeed(request.tenant)
        var found = try await locate(request).map { block in
            let selection = BlockSelection(
                directory: block.directory,
                matchers: request.matchers,
                seed: seed,
                shards: request.shards
            )
            return (block: block, selection: selection)
        }
        let demands = found.map { demand(in: $0.block, $0.selection.neededPages(_:)) }
        try await forEachStep(of: demands, memory: memory) { step in
            try memory.charge(try found[step.index].selection.add(step.pages, check: check))
        }
        return found
    }

    private func ask(
        _ question: BlockLabelQuery.Question,
        _ request: SelectRequest,
        _ memory: MemoryAccount
    ) async throws -> [[String]] {
        try await QueryError.translating {
            let blocks = try await locate(request)
            func key(_ block: LocatedBlock) -> LabelAnswerCache.Lookup {
                LabelAnswerCache.Lookup(question, request, of: block.record.id)
            }
            func limited(_ answer: [String]) -> [String] {
                request.limit.map { Array(answer.prefix($0)) } ?? answer
            }
            var found = blocks.map { answers[key($0)].map(limited) }
            let missing = found.indices.filter { found[$0] == nil }
            let queries = missing.map {
                BlockLabelQuery(
                    question,
                    directory: blocks[$0].directory,
                    matchers: request.matchers
                )
            }
            let demands = zip(missing, queries).map {
                demand(in: blocks[$0], $1.neededPages(_:))
            }
            var (current, copies) = (BlockLabelQuery?.none, memory.part())
            try await forEachStep(of: demands, memory: memory) { step in
                var query = current.take() ?? queries[step.index]
                query.supply(step.pages)
                // Truncate only a large result. A small result stays complete, because only complete results can be
                // cached.
                if let limit = request.limit, query.size > stepSize { query.keepFirst(limit) }
                try copies.charge(max(0, query.size - copies.current))
                guard step.isLast else {
                    current = query
                    return
                }
                try copies.charge(query.size)
                let (answer, index) = (query.answer, missing[step.index])
                if !query.isCutOff { answers.insert(answer, for: key(blocks[index])) }
                found[index] = limited(answer)
                copies = memory.part()
                try memory.charge(found[index]?.sizeInList ?? 0)
            }
            return found.compactMap(\.self)
        }
    }
}
