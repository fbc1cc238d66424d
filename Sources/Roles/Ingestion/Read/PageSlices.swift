internal import ChunkCoding
internal import ClusterInterface
internal import HeadStorage
internal import MetricsModel

/// Packs the series of a ``ReplicaRead`` slice by slice, each of about the size of a piece.
struct PageSlices {
    private let request: SelectRequest
    private let content: ItemContent
    private let pieceSize: Int
    /// Series that were asked for by name and are left; nil if there is a search.
    private var wanted: ArraySlice<Fingerprint>?
    private var search: SeriesSearch?
    /// Candidates of the next slice.
    private var limit = 128
    /// The candidates that the search began with.
    private var total = 0

    /// How far the search has come; nil if there is none.
    var progress: ReplicaPiece? { search.map { .progress(total - $0.leftCount, of: total) } }

    /// Whether more series are left than a slice can have.
    var isLarge: Bool { wanted?.count ?? search?.leftCount ?? 0 > TenantHead.seriesPerSlice }

    init(
        _ request: SelectRequest,
        _ detail: ReplicaRead.Detail,
        _ content: ItemContent,
        pieceSize: Int
    ) {
        self.request = request
        self.content = content
        self.pieceSize = pieceSize
        if case .only(let fingerprints) = detail { wanted = fingerprints[...] }
    }

    var isFinished: Bool { wanted?.isEmpty ?? search?.isFinished ?? false }

    /// The pages of the next slice; nil after the last one.
    ///
    /// If the label index was rebuilt, the search begins again, and series come twice.
    mutating func next(of head: borrowing Head) -> [SeriesPage]? {
        guard !isFinished else { return nil }
        let pages: [SeriesPage]
        if let rest = wanted {
            pages = head.pack(rest.prefix(limit), in: request.range, content)
            wanted = rest.dropFirst(limit)
        } else {
            var search = current(in: head)
            pages = head.pack(&search, limit: limit, of: request.shards, content)
            self.search = search
        }
        let size = pages.reduce(1) { $0 + $1.bytes.count }
        limit = min(max(limit * pieceSize / size, 1), TenantHead.seriesPerSlice)
        return pages
    }

    private mutating func current(in head: borrowing Head) -> SeriesSearch {
        if let search = search.take(), head.isCurrent(search) { return search }
        let search = head.search(request.matchers, request.range)
        total = search.leftCount
        return search
    }
}
