internal import BlockFormat
internal import ClusterInterface
internal import MetricsModel
internal import PromQL

/// Lists the label names and values of series that have samples in the range, other than deleted or expired ones.
extension Fetcher {
    /// Label names of the matching series, sorted.
    func labelNames(_ request: SelectRequest) async throws -> [String] {
        try await withIngesterFallback(request) { try await $0.labels(nil, request) }
    }

    /// Values of one label of the matching series, sorted.
    func labelValues(_ name: String, _ request: SelectRequest) async throws -> [String] {
        try await withIngesterFallback(request) { try await $0.labels(name, request) }
    }

    /// - Parameter name: The label whose values are listed; nil to list the names of all labels.
    private func labels(_ name: String?, _ request: SelectRequest) async throws -> [String] {
        let known = try await deletions(request)
        let (recent, reader): ([[String]], BlockReader)
        if known.isEmpty, listCutoffs(request) == nil {
            let asked = try await recentLabels(name, request)
            (recent, reader) = ([asked.answer], blocks(after: asked))
        } else {
            (recent, reader) = (try await visibleRecentLabels(name, request, known), blocks)
        }
        return try await QueryError.translating {
            let located = try await reader.locate(request)
            return SortedUnion.strings(
                try await storedLabels(name, request, known, in: located, addedTo: recent)
            )
        }
    }

    private func labels(
        _ name: String?,
        _ request: SelectRequest,
        in reader: BlockReader
    ) async throws -> [[String]] {
        guard let name else { return try await reader.labelNames(request, memory: lists) }
        return try await reader.labelValues(name, request, memory: lists)
    }

    /// The label names or values from ingesters, without those of deleted or expired series.
    ///
    /// The retention cutoffs divide the requested range into spans, and the result has one list for each span.
    private func visibleRecentLabels(
        _ name: String?,
        _ request: SelectRequest,
        _ known: [SeriesDeletion]
    ) async throws -> [[String]] {
        let (deleted, cutoffs) = (try pendingRules(request, known).hiding(nil), cutoffs(request))
        var found: [[String]] = []
        for span in cutoffs?.spans(of: request.range) ?? [request.range] {
            var (part, fetcher) = (request, self)
            part.range = span
            let expired = cutoffs?.expired(at: span.start)
            guard deleted.concern(.memory) || expired?.isEmpty == false else {
                found.append(try await recentLabels(name, part).answer)
                continue
            }
            // Fetch the whole label sets, because they are needed to tell which series are deleted or expired. Fetch
            // them without a limit, because the value that sorts first may belong to the last series.
            (part.limit, fetcher.lists) = (nil, lists.part())
            var texts = LabelTexts(of: name, limit: request.limit, in: lists)
            for labels in try await fetcher.visibleRecentSeries(part, deleted).answer
            where expired?.contains(labels) != true {
                try texts.add(labels)
            }
            found.append(texts.sorted)
        }
        return found
    }

    /// Returns the lists of label names or values in `recent`, together with the lists from the blocks.
    ///
    /// A block needs extra work only if it has deleted or expired series, or if the requested range starts or ends
    /// inside it.
    private func storedLabels(
        _ name: String?,
        _ request: SelectRequest,
        _ known: [SeriesDeletion],
        in located: [LocatedBlock],
        addedTo recent: [[String]]
    ) async throws -> [[String]] {
        var found = recent
        var whole: [BlockRecord] = []
        /// The blocks whose time range contains a retention cutoff, or the start or end of the requested range.
        ///
        /// `atMost` lists the label names or values that the block would contribute if the timestamps of its samples
        /// were ignored. It is a superset of what the block really contributes.
        var cut: [(block: LocatedBlock, atMost: [String])] = []
        let rules = try await listRules(request, known, located.map(\.record))
        func visibleTexts(of block: LocatedBlock) async throws -> [String] {
            let range = block.record.range.intersection(request.range)
            return try await texts(name, request, of: block) {
                try await blocks.undeleted($0, of: block, in: range, rules, lists)
            }.sorted
        }
        let cutoffs = listCutoffs(request)
        let doubtful =
            cutoffs == nil ? [] : try await mayHaveExpiredSeries(located.map(\.record), request)
        for block in located {
            let range = block.record.range.intersection(request.range)
            if rules.hiding(nil).concern(.block(seen: block.record.deletionsSeen)) {
                found.append(try await visibleTexts(of: block))
                continue
            }
            guard block.isInside(request.range) else {
                let atMost = try await labels(name, request, in: blocks.only([block.record]))
                cut.append((block, SortedUnion.strings(atMost)))
                continue
            }
            guard let cutoffs, doubtful.contains(block.record.id),
                case let touched = cutoffs.expired(at: block.record.range.start),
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
        found += try await labels(name, request, in: blocks.only(whole))
        func addsTo(_ found: [[String]], _ texts: [String]) -> Bool {
            let known = SortedUnion.strings(found)
            return SortedUnion.strings([known, texts]).count > known.count
        }
        // Read a block's timestamps only if the block could add to the answer. First try two rounded ranges, whose
        // results can be cached because these ranges stay the same while the range of a repeated query moves a little.
        // The labels in the slightly narrower range `inner` certainly belong to the answer. The exact range is needed
        // only if the slightly wider range `outer` has labels that were not found yet.
        for (block, atMost) in cut where addsTo(found, atMost) {
            if !rules.concern(.block(seen: block.record.deletionsSeen), within: block.record.range)
            {
                let (inner, outer) = block.record.range.rounded(part: request.range)
                found.append(try await labels(name, request, of: block, inside: inner))
                guard addsTo(found, atMost),
                    addsTo(found, try await labels(name, request, of: block, inside: outer))
                else { continue }
            }
            found.append(try await visibleTexts(of: block))
        }
        return found
    }

    private func labels(
        _ name: String?,
        _ request: SelectRequest,
        of block: LocatedBlock,
        without expired: ExpiredSeries
    ) async throws -> [String] {
        let key = LabelAnswerCache.Lookup(
            name.map { .labelValues($0) } ?? .labelNames,
            request,
            of: block.record.id,
            expired: expired.digest
        )
        if let known = blocks.answers[key] { return known }
        var builder = BlockSeriesLabels()
        let texts = try await texts(name, request, of: block) { series in
            try series.filter {
                try Task.checkCancellation()
                return !expired.contains(builder.labels(of: $0))
            }
        }
        let answer = texts.sorted
        if !texts.isCutOff { blocks.answers.insert(answer, for: key) }
        return answer
    }

    private func labels(
        _ name: String?,
        _ request: SelectRequest,
        of block: LocatedBlock,
        inside range: TimeRange
    ) async throws -> [String] {
        let key = LabelAnswerCache.Lookup(
            name.map { .labelValues($0) } ?? .labelNames,
            request,
            of: block.record.id,
            range: range
        )
        if let known = blocks.answers[key] {
            let answer = Array(known.prefix(request.limit ?? .max))
            try lists.charge(answer.sizeInList)
            return answer
        }
        let texts = try await texts(name, request, of: block) {
            try await blocks.series($0, of: block, inside: range, lists.part())
        }
        let answer = texts.sorted
        if !texts.isCutOff { blocks.answers.insert(answer, for: key) }
        return answer
    }

    /// - Parameter keep: Filters a batch of the matching series.
    private func texts(
        _ name: String?,
        _ request: SelectRequest,
        of block: LocatedBlock,
        keep: ([BlockSeries]) async throws -> [BlockSeries]
    ) async throws -> LabelTexts {
        var texts = LabelTexts(of: name, limit: request.limit, in: lists)
        var builder = BlockSeriesLabels()
        // Require the label, so that metrics without it are not read.
        let labelled = try name.map { try LabelMatcher(name: $0, operation: .notEqual, value: "") }
        let matchers = request.matchers + [labelled].compactMap(\.self)
        try await blocks.forEachSeries(of: block, matching: matchers, memory: lists) { series in
            for one in try await keep(series) { try texts.add(builder.labels(of: one)) }
        }
        return texts
    }
}

extension TimeRange {
    /// The intersection with another range, with its ends rounded inwards (`inner`) and outwards (`outer`).
    ///
    /// Rounding keeps both results the same while the other range moves a little.
    fileprivate func rounded(part other: TimeRange) -> (inner: TimeRange, outer: TimeRange) {
        let part = intersection(other)
        guard !part.isEmpty, start > .min / 4, end < .max / 4 else { return (part, part) }
        let mask = Int64(1) << max(0, 60 - (part.end - part.start).leadingZeroBitCount) - 1
        return (
            TimeRange(
                start: part.start == start ? start : (part.start + mask) & ~mask,
                end: part.end == end ? end : part.end & ~mask
            ),
            TimeRange(start: part.start & ~mask, end: (part.end + mask) & ~mask)
        )
    }
}
