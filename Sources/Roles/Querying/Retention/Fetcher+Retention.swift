internal import BlockFormat
internal import ClusterInterface
internal import MetricsModel
internal import PromQL

/// Applies retention rules: above all, leaves out label names and values that only expired series have.
extension Fetcher {
    /// What retention rules hide of a request; nil if nothing.
    func cutoffs(_ request: SelectRequest) -> RetentionCutoffs? {
        guard !request.range.isEmpty else { return nil }
        return retention.cutoffs(
            of: request.tenant,
            matching: request.matchers,
            from: request.range.start
        )
    }

    /// Those of some blocks that are past a cutoff, and that compaction has not marked as free of these series.
    func mayHaveExpiredSeries(
        _ blocks: [BlockRecord],
        _ request: SelectRequest
    ) async throws -> Set<BlockID> {
        guard let cutoffs = retention.policy(request.tenant)?.cutoffs(at: retention.now()) else {
            return []
        }
        let old = blocks.filter { $0.range.start < cutoffs.latest }
        guard let retentionStore, !old.isEmpty else { return Set(old.map(\.id)) }
        let marks = try await QueryError.translating {
            try await retentionStore.marks(of: request.tenant, overlapping: request.range)
        }
        return Set(
            old.filter { marks[$0.id] != cutoffs.expired(at: $0.range.start).digest }.map(\.id)
        )
    }

    /// The values of a label, sorted.
    ///
    /// - Parameter name: nil for the names of all labels.
    func labels(
        _ name: String?,
        _ request: SelectRequest,
        _ cutoffs: RetentionCutoffs
    ) async throws -> [String] {
        var found: [[String]] = []
        for span in cutoffs.spans(of: request.range) {
            var part = request
            part.range = span
            let expired = cutoffs.expired(at: span.start)
            if expired.isEmpty {
                found.append(try await recentLabels(name, part).answer)
            } else {
                var texts = LabelTexts(of: name, in: lists)
                for labels in try await recentSeries(part).answer
                where !expired.contains(labels) {
                    try texts.add(labels)
                }
                found.append(texts.sorted)
            }
        }
        let stored = try await QueryError.translating {
            try await storedLabels(name, request, cutoffs)
        }
        return SortedUnion.strings(found + stored)
    }

    /// The answers of blocks; only those with expired series cost more than usual, and most of them only once.
    private func storedLabels(
        _ name: String?,
        _ request: SelectRequest,
        _ cutoffs: RetentionCutoffs
    ) async throws -> [[String]] {
        var found: [[String]] = []
        var whole: [BlockRecord] = []
        /// Blocks with a cutoff inside, and their answers if all series that have it there count.
        var cut: [(block: LocatedBlock, atMost: [String])] = []
        let located = try await blocks.locate(request)
        let doubtful = try await mayHaveExpiredSeries(located.map(\.record), request)
        for block in located {
            let range = block.record.range.intersection(request.range)
            let touched = cutoffs.expired(at: range.start)
            guard doubtful.contains(block.record.id),
                !touched.labelPages(in: block.directory, matching: request.matchers).isEmpty
            else {
                whole.append(block.record)
                continue
            }
            found.append(try await labels(name, request, of: block, without: touched))
            let gone = cutoffs.expired(before: range.end)
            guard gone.digest != touched.digest else { continue }
            let atMost = try await labels(name, request, of: block, without: gone)
            cut.append((block, atMost))
        }
        let reader = blocks.only(whole)
        if let name {
            found += try await reader.labelValues(name, request, memory: lists)
        } else {
            found += try await reader.labelNames(request, memory: lists)
        }
        // Timestamps are read only if they can change the answer; its cutoff moves, so it is not cached.
        for (block, atMost) in cut {
            let known = SortedUnion.strings(found)
            guard SortedUnion.strings([known, atMost]).count > known.count else { continue }
            let range = block.record.range.intersection(request.range)
            let rules = DeletionRules.none.hiding(cutoffs)
            let texts = try await texts(name, request, of: block) {
                try await blocks.undeleted($0, of: block, in: range, rules, lists)
            }
            found.append(texts)
        }
        return found
    }

    private func labels(
        _ name: String?,
        _ request: SelectRequest,
        of block: LocatedBlock,
        without expired: ExpiredSeries
    ) async throws -> [String] {
        let key = LabelAnswerCache.Question(
            name.map { .labelValues($0) } ?? .labelNames,
            request,
            of: block.record.id,
            expired: expired.digest
        )
        if let known = blocks.answers[key] { return known }
        var builder = BlockSeriesLabels()
        let answer = try await texts(name, request, of: block) { series in
            try series.filter {
                try Task.checkCancellation()
                return !expired.contains(builder.labels(of: $0))
            }
        }
        blocks.answers.insert(answer, for: key)
        return answer
    }

    /// - Parameter keep: Chooses among some of the matching series.
    private func texts(
        _ name: String?,
        _ request: SelectRequest,
        of block: LocatedBlock,
        keep: ([BlockSeries]) async throws -> [BlockSeries]
    ) async throws -> [String] {
        var texts = LabelTexts(of: name, in: lists)
        var builder = BlockSeriesLabels()
        // Metrics without the label need not be read.
        let labelled = try name.map { try LabelMatcher(name: $0, operation: .notEqual, value: "") }
        let matchers = request.matchers + [labelled].compactMap(\.self)
        try await blocks.forEachSeries(of: block, matching: matchers, memory: lists) { series in
            for one in try await keep(series) { try texts.add(builder.labels(of: one)) }
        }
        return texts.sorted
    }
}

/// Collects the values of a label, or the names of all.
private struct LabelTexts {
    private let name: String?
    private let memory: MemoryAccount
    private var texts: Set<ByteString> = []

    init(of name: String?, in memory: MemoryAccount) {
        self.name = name
        self.memory = memory
    }

    mutating func add(_ labels: Labels) throws {
        guard let name else {
            for pair in labels.pairs { try add(text: pair.name) }
            return
        }
        if let value = labels.value(of: name) { try add(text: value) }
    }

    private mutating func add(text: String) throws {
        if texts.insert(ByteString(text)).inserted { try memory.charge(text.utf8.count + 64) }
    }

    var sorted: [String] { texts.sorted().map(\.string) }
}

extension TimeRange {
    func intersection(_ other: TimeRange) -> TimeRange {
        TimeRange(start: max(start, other.start), end: min(end, other.end))
    }
}
