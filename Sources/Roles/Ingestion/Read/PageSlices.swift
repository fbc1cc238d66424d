internal import ChunkCoding
internal import ClusterInterface
internal import HeadStorage
internal import MetricsModel
internal import Scheduling

/// Packs the series of a ``ReplicaRead`` in slices, each about as large as one piece of the streamed response.
struct PageSlices {
    private let request: SelectRequest
    private let content: ItemContent
    private let pieceSize: Int
    /// The series that were requested by fingerprint and are not packed yet; nil if the series are found by a search
    /// instead.
    private var wanted: ArraySlice<Fingerprint>?
    private var search: SeriesSearch?
    /// The maximum number of candidate series in the next slice.
    private var limit = 128
    /// The number of candidate series at the start of the search.
    private var total = 0
    private var sliceCount = 0
    /// The series that did not fit into the last slice, and the size in bytes of the first of these series.
    private var leftOut: (series: [Fingerprint], size: Int) = ([], 0)
    /// The memory claim for a slice that has a very large series.
    private var claim: MemoryClaim?

    /// The progress of the search; nil if there is no search, or if the next report is not due yet.
    var progress: ReplicaPiece? {
        guard isPause, !isFinished, let search else { return nil }
        return .progress(total - search.leftCount, of: total)
    }

    /// Whether to yield now.
    ///
    /// The task yields only about once a millisecond, because a yield takes as long as a small slice.
    private var isPause: Bool { sliceCount > 0 && sliceCount.isMultiple(of: 4) }

    /// Whether more series are left than a slice can have.
    private var isLarge: Bool { wanted?.count ?? search?.leftCount ?? 0 > HeadRead.seriesPerSlice }

    /// - Parameter search: The part of a search that is to be packed; nil for all of it.
    init(
        _ request: SelectRequest,
        _ detail: ReplicaRead.Detail,
        _ content: ItemContent,
        pieceSize: Int,
        search: SeriesSearch? = nil
    ) {
        self.search = search
        self.request = request
        self.content = content
        self.pieceSize = pieceSize
        if case .only(let fingerprints) = detail { wanted = fingerprints[...] }
    }

    private var isFinished: Bool {
        leftOut.series.isEmpty && (wanted?.isEmpty ?? search?.isFinished ?? false)
    }

    /// The pages of the next slice; nil after the last one.
    ///
    /// If the label index was rebuilt, the search begins again, and some series are returned twice.
    mutating func next(in read: HeadRead) async throws -> [SeriesPage]? {
        guard !isFinished else { return nil }
        if isPause { await Task.yield() }
        try Task.checkCancellation()
        if isLarge { try read.checkMemory() }
        sliceCount += 1
        claim = nil
        // Claim three times the size: chunks are copied before they are packed, and again when the page is split.
        if leftOut.size > HeadRead.sliceSize { claim = try read.claim(3 * leftOut.size) }
        var room = PackRoom(HeadRead.sliceSize + leftOut.size)
        let pages = read.state.withReadLock { next(of: $0.head, in: &room) }
        leftOut = (room.leftOut, room.neededSize)
        return pages
    }

    private mutating func next(of head: borrowing Head, in room: inout PackRoom) -> [SeriesPage] {
        guard leftOut.series.isEmpty else {
            return head.pack(leftOut.series[...], in: request.range, content, in: &room)
        }
        let pages: [SeriesPage]
        if let rest = wanted {
            pages = head.pack(rest.prefix(limit), in: request.range, content, in: &room)
            wanted = rest.dropFirst(limit)
        } else {
            var search = current(in: head)
            pages = head.pack(&search, limit: limit, of: request.shards, content, in: &room)
            self.search = search
        }
        let size = pages.reduce(1) { $0 + $1.bytes.count }
        limit = min(
            max((limit - room.leftOut.count) * pieceSize / size, 1),
            HeadRead.seriesPerSlice
        )
        return pages
    }

    private mutating func current(in head: borrowing Head) -> SeriesSearch {
        if let search = search.take(), head.isCurrent(search) { return search }
        let search = head.search(request.matchers, request.range)
        total = search.leftCount
        return search
    }
}
