internal import ChunkCoding
public import MetricsModel

/// Reads the series of a cut, from which one block is built for each time window.
extension Head {
    /// The series of a cut that have samples in a window, in no particular order.
    ///
    /// Labels and chunks are copied, so that chunks can be decoded without a lock on the head. Callers read one slice
    /// at a time, so that they hold the lock only briefly.
    ///
    /// - Parameter slice: The series to read, as indexes in 0 ..< ``cutSeriesCount(_:)``. A series keeps its index for
    ///   the lifetime of the cut.
    public func cutSeries(_ id: UInt64, window: Int64, slice: Range<Int>) -> [CutSeries] {
        guard let cut = cut(id) else { return [] }
        var list: [UInt32] = []
        return cut.series[slice.clamped(to: cut.series.indices)].compactMap { number in
            findChunks(of: cut, window: window, from: records[number].pointee.chunks, into: &list)
            return list.isEmpty ? nil : series(number, with: list[...])
        }
    }

    /// Like ``cutSeries(_:window:slice:)``, but faster for a cut with many windows if the windows are read newest
    /// first.
    ///
    /// For each series, the cut remembers how far the previous read got in the chunk list, and the next read continues
    /// from there. This saves each read from walking past the chunks of all newer windows.
    ///
    /// - Parameters:
    ///   - count: The maximum number of series to look at.
    ///   - size: A soft limit in bytes: no further series is copied once the result has reached this size. A single
    ///     series that exceeds the limit is returned in parts, over several calls.
    package mutating func readCutSeries(
        _ id: UInt64,
        window: Int64,
        at position: inout CutPosition,
        count: Int,
        size: Int
    ) -> [CutSeries] {
        guard let index = cuts.firstIndex(where: { $0.id == id }) else {
            position.series = 0..<0
            return []
        }
        let remembers = cuts[index].windows.count > 1
        if remembers,
            window > cuts[index].lastRead || cuts[index].reached.count != cuts[index].series.count
        {
            let count = cuts[index].series.count
            cuts[index].reached = [UInt32](repeating: CellArena.none, count: count)
        }
        cuts[index].lastRead = window
        var (found, list, room) = ([CutSeries](), [UInt32](), size)
        for place in position.series.prefix(count) where room > 0 {
            let number = cuts[index].series[place]
            var start = remembers ? cuts[index].reached[place] : CellArena.none
            if start == CellArena.none { start = records[number].pointee.chunks }
            findChunks(of: cuts[index], window: window, from: start, into: &list)
            var (end, taken) = (position.chunkCount, 0)
            while end < list.count, taken < size {
                taken += Int(chunks.header(list[end]).pointee.size)
                end += 1
            }
            if let newest = list.last {
                if remembers { cuts[index].reached[place] = newest }
                var series = series(number, with: list[position.chunkCount..<end])
                series.isPart = series.chunks.count < list.count
                room -= taken + series.labels.key.count
                found.append(series)
            }
            position.chunkCount = end < list.count ? end : 0
            if end == list.count { position.series.removeFirst() }
        }
        return found
    }

    /// Calls the body with each series of a cut in a window and its samples, which are ascending and unique.
    public func forEachCutSeries(
        _ id: UInt64,
        window: Int64,
        body: (Labels, Fingerprint, _ samples: SampleColumns) -> Void
    ) {
        let count = cutSeriesCount(id)
        for start in stride(from: 0, to: count, by: 256) {
            for series in cutSeries(id, window: window, slice: start..<start + 256) {
                var samples = SampleColumns()
                series.decode(into: &samples)
                body(series.labels, series.fingerprint, samples)
            }
        }
    }

    /// Lists the chunks that a series has in a cut and a window, the oldest first.
    ///
    /// - Parameter start: The chunk at which the walk from newer to older chunks begins. It must not be older than any
    ///   wanted chunk.
    private func findChunks(
        of cut: HeadCut,
        window: Int64,
        from start: UInt32,
        into list: inout [UInt32]
    ) {
        let end = settings.windowEnd(ofStart: window)
        list.removeAll(keepingCapacity: true)
        var chunk = start
        while chunk != CellArena.none {
            let header = chunks.header(chunk)
            // The series' chunks are linked in descending order of start time, so no further chunk can be in the
            // window.
            guard header.pointee.minTime >= window else { break }
            if header.pointee.cut == cut.mark, header.pointee.minTime < end { list.append(chunk) }
            chunk = header.pointee.older
        }
        list.reverse()
    }

    private func series(_ number: UInt32, with list: ArraySlice<UInt32>) -> CutSeries {
        CutSeries(
            labels: labelIndex.labels(of: records[number].pointee.serial),
            fingerprint: records[number].pointee.fingerprint,
            chunks: list.map { chunks.encoded($0) }
        )
    }
}

/// The unread remainder of one window of a cut.
package struct CutPosition: Sendable {
    /// The series that are still to be read, as indexes in 0 ..< ``Head/cutSeriesCount(_:)``.
    package var series: Range<Int>
    /// The number of chunks that were already read from the first series in ``series``.
    fileprivate var chunkCount = 0

    package init(_ series: Range<Int>) { self.series = series }
}
