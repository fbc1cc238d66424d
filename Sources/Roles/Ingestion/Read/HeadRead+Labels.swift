internal import ClusterInterface
internal import HeadStorage
internal import MetricsModel

extension HeadRead {
    /// The values of a label, or the names of all labels, sorted by their bytes and cut off at the request's limit.
    ///
    /// - Parameter name: The label; nil for the names of all labels.
    func labels(_ name: String?, cachedIn answers: LabelAnswers) async throws -> [String] {
        let (isWhole, limit) = (request.matchers.isEmpty, request.limit ?? .max)
        if isWhole, let known = answers[name, of: head],
            state.withReadLock({ $0.head.holds(known, in: request.range) })
        {
            return Array(known.strings.prefix(limit))
        }
        let list = try await run {
            HeadLabelList(name, request, in: $0)
        } slice: { head, list in
            list.advance(in: head)
        } settle: {
            $0.keepFirst(limit)
            return $0.size
        }
        let strings = list.strings.sortedByBytes()
        if isWhole, let search = list.search,
            let answer = state.withReadLock({ $0.head.lasting(search, strings) })
        {
            answers.keep(answer, for: name, of: head)
        }
        return Array(strings.prefix(limit))
    }
}

/// Finds label names or label values in a head and then copies them, doing both in slices.
private struct HeadLabelList {
    /// The search in the head; nil if no series has the label.
    private(set) var search: LabelSearch?
    /// The names or values that were copied so far, in no particular order.
    private(set) var strings: [String] = []
    /// The memory in bytes that the copies need while they are being sorted.
    private(set) var size = 0
    /// The position of the next result to copy; nil while the search continues.
    private var position: Int?

    init(_ name: String?, _ request: SelectRequest, in head: borrowing Head) {
        if let name {
            search = head.searchLabelValues(name, request.matchers, request.range)
        } else {
            search = head.searchLabelNames(request.matchers, request.range)
        }
    }

    mutating func advance(in head: borrowing Head) -> HeadRead.Progress {
        guard var search = search.take() else { return .finished }
        defer { self.search = search }
        guard head.isCurrent(search) else { return .outdated }
        if position == nil, head.continueSearch(&search, limit: HeadRead.seriesPerSlice) {
            return .more
        }
        let (copies, next) = head.strings(of: search, from: position ?? 0, size: HeadRead.sliceSize)
        strings += copies
        size += copies.sizeWhileSorted
        position = next
        return next == nil ? .finished : .more
    }

    /// Sorts the strings and keeps only the first `count`, if the list has grown large.
    ///
    /// A short list is left complete, so that it can be cached.
    mutating func keepFirst(_ count: Int) {
        guard size > HeadRead.sliceSize, strings.count / 2 > count else { return }
        strings = Array(strings.sortedByBytes().prefix(count))
        size = strings.sizeWhileSorted
    }
}
