public import ChunkCoding
public import MetricsModel

/// Reads series into ``SeriesPage`` values, each of which is a large array that holds many series.
///
/// If each series had its own small arrays, a query of thousands of series would spend a third of its time on
/// allocating and freeing these arrays.
extension Head {
    /// Continues a search, and returns the same series and chunks as ``select(_:limit:)``, packed into pages.
    ///
    /// - Parameter limit: How many candidates to look at.
    public func pack(_ search: inout SeriesSearch, limit: Int) -> [SeriesPage] {
        pack(&search, limit: limit, of: .all, .whole)
    }

    /// Continues a search and packs the matching series that are in `shards`; `content` selects whether the pages
    /// contain labels, chunks or both.
    public func pack(
        _ search: inout SeriesSearch,
        limit: Int,
        of shards: SeriesShards,
        _ content: ItemContent
    ) -> [SeriesPage] {
        var room = PackRoom(.max)
        return pack(&search, limit: limit, of: shards, content, in: &room)
    }

    /// Packs the next matching series until `room` is used up, and lists the rest in ``PackRoom/leftOut``.
    package func pack(
        _ search: inout SeriesSearch,
        limit: Int,
        of shards: SeriesShards,
        _ content: ItemContent,
        in room: inout PackRoom
    ) -> [SeriesPage] {
        var candidates: [(serial: UInt32, number: UInt32)] = []
        visit(&search, limit: limit) { serial, number in candidates.append((serial, number)) }
        if shards != .all {
            for candidate in candidates { records.prefetch(candidate.number) }
            candidates.removeAll { !shards.contains(records[$0.number].pointee.fingerprint) }
        }
        return pack(candidates, in: search.range, content, &room)
    }

    /// Looks up series by fingerprint, and packs those that may have samples in a range into pages.
    public func pack(
        _ fingerprints: ArraySlice<Fingerprint>,
        in range: TimeRange,
        _ content: ItemContent
    ) -> [SeriesPage] {
        var room = PackRoom(.max)
        return pack(fingerprints, in: range, content, in: &room)
    }

    /// Packs the series with these fingerprints until `room` is used up, and lists the rest in ``PackRoom/leftOut``.
    package func pack(
        _ fingerprints: ArraySlice<Fingerprint>,
        in range: TimeRange,
        _ content: ItemContent,
        in room: inout PackRoom
    ) -> [SeriesPage] {
        let numbers = fingerprints.compactMap { find($0) }
        return pack(numbers.map { (records[$0].pointee.serial, $0) }, in: range, content, &room)
    }

    private func pack(
        _ candidates: [(serial: UInt32, number: UInt32)],
        in range: TimeRange,
        _ content: ItemContent,
        _ room: inout PackRoom
    ) -> [SeriesPage] {
        var found: [PackedCandidate] = []
        found.reserveCapacity(candidates.count)
        // The records and chunks are scattered in memory; without prefetching, each series would miss the cache.
        let distance = Self.fetchedCount
        var lists: [UInt32] = []
        for candidate in candidates.prefix(distance) { records.prefetch(candidate.number) }
        for index in candidates.indices {
            if index % distance == 0 {
                let end = min(index + distance, candidates.count)
                fetchChunks(of: candidates[index..<end].lazy.map(\.number), in: range, &lists)
                for candidate in candidates[end...].prefix(distance) {
                    records.prefetch(candidate.number)
                }
            }
            let (serial, number) = candidates[index]
            guard let candidate = measure(serial, number, in: range, content, room: room.size)
            else { continue }
            guard candidate.size <= room.size else {
                room.leftOut = candidates[index...].map { records[$0.number].pointee.fingerprint }
                room.neededSize = candidate.size
                break
            }
            room.size -= candidate.size
            found.append(candidate)
        }
        if content.contains(.labels) { found.sort { $0.fingerprint < $1.fingerprint } }
        var pages: [SeriesPage] = []
        var rest = found[...]
        while let page = Self.takePage(from: &rest) { pages.append(pack(page, in: range)) }
        return pages
    }

    /// The number of series whose chunks are prefetched together.
    private static let fetchedCount = 16

    /// The size limit of a page in bytes, which keeps the offsets in a page within 32 bits.
    private static let pageSize = 64 << 20

    private static func takePage(
        from rest: inout ArraySlice<PackedCandidate>
    ) -> ArraySlice<PackedCandidate>? {
        guard !rest.isEmpty else { return nil }
        var size = 0
        let end = rest.firstIndex { candidate in
            size += candidate.size
            return size > pageSize
        }
        // A series that is larger than a page gets one of its own.
        let count = max(1, (end ?? rest.endIndex) - rest.startIndex)
        defer { rest = rest.dropFirst(count) }
        return rest.prefix(count)
    }

    /// Prefetches the first cell of each chunk of the given series.
    ///
    /// Their chunk lists are walked in an interleaved order, so that the cache misses overlap.
    ///
    /// - Parameter lists: A scratch buffer for the current position in each series' chunk list.
    private func fetchChunks(
        of numbers: some Sequence<UInt32>,
        in range: TimeRange,
        _ lists: inout [UInt32]
    ) {
        lists.removeAll(keepingCapacity: true)
        for number in numbers {
            let record = records[number]
            if record.pointee.spilled != CellArena.none {
                chunks.arena.prefetch(record.pointee.spilled)
            }
            guard record.pointee.chunks != CellArena.none else { continue }
            chunks.arena.prefetch(record.pointee.chunks)
            lists.append(record.pointee.chunks)
        }
        while !lists.isEmpty {
            var count = 0
            for chunk in lists {
                let header = chunks.header(chunk).pointee
                guard header.older != CellArena.none, header.mayReach(range.start) else { continue }
                chunks.arena.prefetch(header.older)
                lists[count] = header.older
                count += 1
            }
            lists.removeLast(lists.count - count)
        }
    }

    /// Finds the size that a series will take in a page; nil if it has no chunks in the range.
    ///
    /// - Parameter room: The bytes that are left in the budget. A series that needs more than this is only measured,
    ///   and its chunks are not copied.
    private func measure(
        _ serial: UInt32,
        _ number: UInt32,
        in range: TimeRange,
        _ content: ItemContent,
        room: Int
    ) -> PackedCandidate? {
        let record = records[number]
        guard record.pointee.newest >= range.start, !range.isEmpty else { return nil }
        var candidate = PackedCandidate(
            fingerprint: record.pointee.fingerprint,
            serial: serial,
            number: number,
            keySize: content.contains(.labels) ? labelIndex.keySize(of: serial) : 0
        )
        guard content.contains(.chunks) else {
            return hasSamples(number, in: range) ? candidate : nil
        }
        // A series' chunks are almost always in time order. If so (`isPlain`), they can be copied directly from their
        // cells, newest first.
        var isPlain = record.pointee.flags.isDisjoint(with: [.outOfOrder, .others, .hasStart])
        var next = Int64.max
        if isOpenChunk(of: number, in: range) {
            candidate.add(chunkOf: EncodedChunk.size(ofStream: record.pointee.streamSize))
            next = record.pointee.firstTimestamp
        }
        visitClosedChunks(of: number, in: range) { _, header in
            if header.minTime > next { isPlain = false }
            next = header.minTime
            candidate.add(chunkOf: Int(header.size))
        }
        if !isPlain, candidate.size <= room { candidate.use(chunks(of: number, in: range)) }
        return candidate.chunkCount > 0 ? candidate : nil
    }

    private func isOpenChunk(of number: UInt32, in range: TimeRange) -> Bool {
        let record = records[number]
        return record.pointee.sampleCount > 0 && record.pointee.firstTimestamp < range.end
    }

    private func pack(
        _ found: ArraySlice<PackedCandidate>,
        in range: TimeRange
    ) -> SeriesPage {
        var copies = ChainCopies()
        var lists: [UInt32] = []
        return SeriesPage(found.map { ($0.fingerprint, $0.size) }) { index, writer in
            // `copies` defers the copying of chunk bytes and does it in batches. After the last item, the remaining
            // bytes must be copied.
            defer { if index == found.count - 1 { copies.finish(in: chunks.arena) } }
            let candidate = found[found.startIndex + index]
            if index % Self.fetchedCount == 0 {
                // Prefetch again, because many series have been evicted from the CPU cache since they were measured.
                let next = found.dropFirst(index).prefix(Self.fetchedCount)
                fetchChunks(of: next.lazy.map(\.number), in: range, &lists)
            }
            writer.writeKey(size: candidate.keySize, chunkCount: candidate.chunkCount) {
                if !$0.isEmpty { labelIndex.writeKey(of: candidate.serial, to: $0) }
            }
            guard candidate.chunkCount > 0 else { return }
            guard candidate.copies.isEmpty else {
                for chunk in candidate.copies.reversed() { writer.writeChunkBefore(chunk) }
                return
            }
            let number = candidate.number
            if isOpenChunk(of: number, in: range) {
                writeOpenChunk(of: number, to: &writer, &copies)
            }
            visitClosedChunks(of: number, in: range) { chunk, header in
                writer.writeChunkBefore(
                    minTime: header.minTime,
                    maxTime: header.maxTime,
                    count: Int(header.count),
                    size: Int(header.size)
                ) { chunks.copy(chunk, size: Int(header.size), to: $0, &copies) }
            }
        }
    }

    private func writeOpenChunk(
        of number: UInt32,
        to writer: inout SeriesItemWriter,
        _ copies: inout ChainCopies
    ) {
        let record = records[number]
        writer.writeChunkBefore(
            minTime: record.pointee.firstTimestamp,
            maxTime: record.pointee.newest,
            count: Int(record.pointee.sampleCount),
            size: EncodedChunk.size(ofStream: record.pointee.streamSize)
        ) { target in
            EncodedChunk.writeStream(to: target) {
                record.copyStream(to: $0, from: chunks.arena, &copies)
            }
        }
    }
}

/// Selects whether the items of a ``SeriesPage`` contain labels, chunks or both.
///
/// Pages without labels are only used to compute checksums, and their items are not sorted.
public struct ItemContent: OptionSet, Sendable {
    public let rawValue: UInt8

    public init(rawValue: UInt8) { self.rawValue = rawValue }

    public static let labels = ItemContent(rawValue: 1)
    public static let chunks = ItemContent(rawValue: 2)
    public static let whole: ItemContent = [.labels, .chunks]
}

/// The byte budget for packing series, and the series that did not fit into it.
package struct PackRoom {
    fileprivate var size: Int
    /// The series that were left for a later call, in their original order.
    package fileprivate(set) var leftOut: [Fingerprint] = []
    /// The size in bytes of the first series in ``leftOut``.
    package fileprivate(set) var neededSize = 0

    package init(_ size: Int) { self.size = size }
}

/// A series that will be packed.
private struct PackedCandidate {
    let fingerprint: Fingerprint
    let serial: UInt32
    let number: UInt32
    let keySize: Int
    private(set) var chunkCount = 0
    private var chunkSize = 0
    /// Copies of all chunks of the series; empty if the chunks can be written directly from their cells.
    private(set) var copies: [EncodedChunk] = []

    init(fingerprint: Fingerprint, serial: UInt32, number: UInt32, keySize: Int) {
        self.fingerprint = fingerprint
        self.serial = serial
        self.number = number
        self.keySize = keySize
    }

    /// The size of the series' item in a page, in bytes.
    var size: Int {
        SeriesPage.leastItemSize + keySize + chunkCount * SeriesPage.chunkHeaderSize + chunkSize
    }

    mutating func add(chunkOf size: Int) {
        chunkCount += 1
        chunkSize += size
    }

    mutating func use(_ chunks: [EncodedChunk]) {
        copies = chunks
        chunkCount = chunks.count
        chunkSize = chunks.reduce(0) { $0 + $1.bytes.count }
    }
}
