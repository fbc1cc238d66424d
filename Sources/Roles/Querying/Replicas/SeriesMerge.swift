internal import ChunkCoding
internal import ClusterInterface
internal import MetricsModel

/// Merges the series of several ingesters while they arrive, each stream sorted by fingerprint.
///
/// If replicas send the same bytes for a series, one copy is kept. If the bytes differ, each distinct chunk is kept.
/// This only saves memory: samples are merged when a series is read, and duplicates do not change the result.
struct SeriesMerge {
    /// The pieces from one ingester that have not been merged yet.
    private struct Stream {
        var pieces: [PackedSeries] = []
        /// The next item of the first piece.
        var position = 0
        /// The fingerprint of the last item that arrived.
        var last: Fingerprint?
        /// Whether the stream has ended.
        var isOver = false
        /// Whether the merge continues without waiting for this stream, because it held up the other streams for too
        /// long.
        var isBehind = false

        var head: Fingerprint? { pieces.first?.fingerprints[position] }

        mutating func step() {
            position += 1
            guard position == pieces[0].count else { return }
            pieces.removeFirst()
            position = 0
        }
    }

    /// The maximum number of pieces that are buffered for one ingester while the others catch up.
    static let maximumPieces = 4
    /// The maximum size in bytes of a page of merged series, unless a single series is larger.
    private static let pageSize = 1 << 20

    private let seed: TenantSeed
    private var streams: [Stream]
    private var page = PackedSeries()
    /// Pages that are full.
    private var pages: [PackedSeries] = []
    private var pageBytes = 0
    private var pieceBytes = 0
    /// The number of merge steps so far, which is used to detect progress; it only grows.
    private(set) var mergedCount = 0
    /// The number of float samples in the merged series.
    private(set) var floatCount = 0
    private(set) var histogramCount = 0
    /// The first error of each ingester that has sent a damaged series, keyed by the ingester's index.
    ///
    /// A damaged series is detected only if the merge needs that ingester's copy.
    private(set) var damage: [Int: PackedSeriesError] = [:]
    private var same: [Int] = []

    init(streams count: Int, seed: TenantSeed) {
        streams = Array(repeating: Stream(), count: count)
        self.seed = seed
    }

    /// Approximate bytes in memory.
    var size: Int { pieceBytes + pageBytes + page.size }

    /// The merged series.
    var merged: [PackedSeries] { page.isEmpty ? pages : pages + [page] }

    /// Whether there are merged series to hand over.
    var hasFullPages: Bool { !pages.isEmpty }

    /// Hands over the merged series whose pages are full, or all of them.
    mutating func takePages(all: Bool) -> [PackedSeries] {
        let taken = all ? merged : pages
        pages = []
        pageBytes = 0
        if all { page = PackedSeries() }
        return taken
    }

    /// Whether an ingester is so far ahead that it should wait for others.
    func isFull(_ stream: Int) -> Bool { streams[stream].pieces.count >= Self.maximumPieces }

    /// Adds the next piece of an ingester.
    ///
    /// - Throws: An error if the piece does not continue the order of the stream; the piece is then ignored.
    mutating func add(_ piece: PackedSeries, from stream: Int) throws(PackedSeriesError) {
        guard let first = piece.fingerprints.first, let last = piece.fingerprints.last,
            !streams[stream].isOver
        else { return }
        if let before = streams[stream].last, first < before {
            throw .notAscending(first, after: before)
        }
        streams[stream].last = last
        streams[stream].pieces.append(piece)
        // With a full buffer, the stream has caught up with the others or is ahead of them, so it is no longer behind.
        if isFull(stream) { streams[stream].isBehind = false }
        pieceBytes += piece.size
    }

    /// Ends a stream, whether it is complete or broke off.
    ///
    /// Series that arrived before are valid in both cases.
    mutating func end(_ stream: Int) { streams[stream].isOver = true }

    /// Lets the merge continue without waiting for the ingesters that have no pieces buffered.
    ///
    /// Pieces that they send later are still merged.
    mutating func passLaggards() {
        for index in streams.indices where !streams[index].isOver && streams[index].pieces.isEmpty {
            streams[index].isBehind = true
        }
    }

    /// Merges series in fingerprint order, and stops when a stream could still send a series that sorts before the next
    /// one.
    mutating func advance() {
        while let next = next() {
            same.removeAll(keepingCapacity: true)
            for index in streams.indices where streams[index].head == next { same.append(index) }
            keep(same)
            for index in same where !streams[index].pieces.isEmpty {
                let piece = streams[index].pieces[0]
                streams[index].step()
                if streams[index].position == 0 { pieceBytes -= piece.size }
            }
            mergedCount += 1
        }
    }

    /// The smallest fingerprint that is not merged yet; nil if an ingester may still send a smaller one.
    private func next() -> Fingerprint? {
        var smallest: Fingerprint?
        for stream in streams {
            guard let head = stream.head else {
                if stream.isOver || stream.isBehind { continue }
                return nil
            }
            if smallest.map({ head < $0 }) ?? true { smallest = head }
        }
        return smallest
    }

    /// Merges the copies of one series from the given streams into the current page.
    private mutating func keep(_ holders: [Int]) {
        var leader: Int?
        var differing: [Int] = []
        for holder in holders {
            if let leader, haveSameBytes(leader, holder) { continue }
            guard isSound(holder) else { continue }
            if leader == nil { leader = holder } else { differing.append(holder) }
        }
        guard let leader else { return }
        let (piece, index) = item(of: leader)
        makeRoom(for: piece.fingerprints[index], piece.range(of: index).count)
        guard !differing.isEmpty else {
            page.append(index, of: piece)
            count(page.count - 1, of: page)
            return
        }
        page.append(merging: ([leader] + differing).map(item))
        count(page.count - 1, of: page)
    }

    private func item(of stream: Int) -> (piece: PackedSeries, index: Int) {
        (streams[stream].pieces[0], streams[stream].position)
    }

    private func haveSameBytes(_ left: Int, _ right: Int) -> Bool {
        let (left, right) = (item(of: left), item(of: right))
        return left.piece.hasSameBytes(left.index, as: right.index, of: right.piece)
    }

    /// Whether the next item of an ingester is valid; if not, the ingester counts as failed.
    private mutating func isSound(_ stream: Int) -> Bool {
        let (piece, index) = item(of: stream)
        do throws(PackedSeriesError) {
            try piece.check(index, seed: seed)
            return true
        } catch {
            damage[stream] = damage[stream] ?? error
            return false
        }
    }

    /// Starts a new page if the current one is full, or if `fingerprint` sorts before the page's last series.
    ///
    /// The second case occurs when a slow ingester sends a series after the merge has moved past it.
    private mutating func makeRoom(for fingerprint: Fingerprint, _ size: Int) {
        guard let last = page.fingerprints.last else { return }
        guard page.bytes.count + size > Self.pageSize || fingerprint < last else { return }
        pages.append(page)
        pageBytes += page.size
        let count = page.count
        page = PackedSeries()
        page.reserveCapacity(items: count, bytes: Self.pageSize)
    }

    private mutating func count(_ index: Int, of series: PackedSeries) {
        guard var cursor = try? series.chunks(at: index) else { return }
        while let chunk = (try? series.next(&cursor)) ?? nil {
            if series.bytes[chunk.range].first == EncodedChunk.Kind.histograms.rawValue {
                histogramCount += chunk.count
            } else {
                floatCount += chunk.count
            }
        }
    }
}
