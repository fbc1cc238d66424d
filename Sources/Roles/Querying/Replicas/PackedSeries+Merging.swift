internal import ChunkCoding
internal import ClusterInterface
internal import MetricsModel

extension PackedSeries {
    typealias Item = (piece: PackedSeries, index: Int)

    /// Appends one series with the chunks of all its copies in `items`, leaving out duplicate chunks.
    ///
    /// The items must already have been validated.
    mutating func append(merging items: [Item]) {
        append(labels: (items[0].piece, items[0].index), chunks: Self.distinctChunks(items))
    }

    func keeping(_ shards: SeriesShards) -> PackedSeries {
        shards == .all ? self : keeping(where: shards.contains)
    }

    func keeping(where isKept: (Fingerprint) -> Bool) -> PackedSeries {
        guard !fingerprints.allSatisfy(isKept) else { return self }
        var kept = PackedSeries()
        for index in 0..<count where isKept(fingerprints[index]) { kept.append(index, of: self) }
        return kept
    }

    /// Combines the pages from two rounds of fetching, without the chunks that were received twice.
    ///
    /// Duplicates do not change a result. Removing them only saves memory, and lets limits count each sample once.
    static func merge(_ first: [PackedSeries], _ later: [PackedSeries]) -> [PackedSeries] {
        var once: Set<Fingerprint> = []
        var repeated: Set<Fingerprint> = []
        for fingerprint in later.lazy.flatMap(\.fingerprints)
        where !once.insert(fingerprint).inserted {
            repeated.insert(fingerprint)
        }
        repeated.formUnion(first.lazy.flatMap(\.fingerprints).filter(once.contains))
        var items: [Fingerprint: [Item]] = [:]
        var pages = (first + later).map { page in
            for (index, fingerprint) in page.fingerprints.enumerated()
            where repeated.contains(fingerprint) {
                items[fingerprint, default: []].append((page, index))
            }
            return page.keeping { !repeated.contains($0) }
        }
        var page = PackedSeries()
        for (_, items) in items.sorted(by: { $0.key < $1.key }) {
            page.append(merging: items)
            guard page.bytes.count >= pieceSize else { continue }
            pages.append(page)
            page = PackedSeries()
        }
        return (pages + [page]).filter { !$0.isEmpty }
    }

    /// The chunks of several items of one series, without duplicates.
    ///
    /// If two chunks have different values for one timestamp, their order decides which value wins. So the chunks are
    /// sorted in a way that does not depend on the order of the items.
    private static func distinctChunks(
        _ items: [Item]
    ) -> [(series: PackedSeries, chunk: PackedSeries.Chunk)] {
        var kept: [(series: PackedSeries, chunk: PackedSeries.Chunk)] = []
        for (piece, index) in items {
            let before = kept.count
            // This does not throw, because the piece has already been validated.
            guard var cursor = try? piece.chunks(at: index) else { continue }
            while let chunk = (try? piece.next(&cursor)) ?? nil {
                let bytes = piece.bytes[chunk.range]
                var isNew = true
                for number in 0..<before where isNew && kept[number].chunk.minTime == chunk.minTime
                {
                    let known = kept[number].series.bytes[kept[number].chunk.range]
                    if known == bytes || SampleStream.isPrefix(bytes, of: known) {
                        isNew = false
                    } else if SampleStream.isPrefix(known, of: bytes) {
                        kept[number] = (piece, chunk)
                        isNew = false
                    }
                }
                if isNew { kept.append((piece, chunk)) }
            }
        }
        return kept.sorted { left, right in
            guard left.chunk.minTime == right.chunk.minTime else {
                return left.chunk.minTime < right.chunk.minTime
            }
            return left.series.bytes[left.chunk.range]
                .lexicographicallyPrecedes(right.series.bytes[right.chunk.range])
        }
    }
}
