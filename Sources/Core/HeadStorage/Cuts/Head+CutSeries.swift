internal import ChunkCoding
public import MetricsModel

/// The series of a cut, for the blocks of its windows.
extension Head {
    /// The series of a cut that have samples in a window, in no particular order.
    ///
    /// Labels and chunks are copied, so that chunks can be decoded without a lock on the head. Reading slice by
    /// slice keeps the lock short.
    ///
    /// - Parameter slice: Positions in the cut, in 0 ..< ``cutSeriesCount(_:)``; they do not change.
    public func cutSeries(_ id: UInt64, window: Int64, slice: Range<Int>) -> [CutSeries] {
        guard let cut = cut(id) else { return [] }
        return cut.series[slice.clamped(to: cut.series.indices)].compactMap { number in
            series(number, of: cut, window: window, from: records[number].pointee.chunks)?.series
        }
    }

    /// Like ``cutSeries(_:window:slice:)``, but quick for a cut of many windows, which are read from the newest to the
    /// oldest.
    ///
    /// It remembers a chunk of each series from which the older windows are reached. Otherwise each window would take a
    /// walk over the chunks of all newer ones.
    package mutating func readCutSeries(
        _ id: UInt64,
        window: Int64,
        slice: Range<Int>
    ) -> [CutSeries] {
        guard let index = cuts.firstIndex(where: { $0.id == id }), cuts[index].windows.count > 1
        else { return cutSeries(id, window: window, slice: slice) }
        if window > cuts[index].lastRead || cuts[index].reached.count != cuts[index].series.count {
            let count = cuts[index].series.count
            cuts[index].reached = [UInt32](repeating: CellArena.none, count: count)
        }
        cuts[index].lastRead = window
        var found: [CutSeries] = []
        for position in slice.clamped(to: cuts[index].series.indices) {
            let number = cuts[index].series[position]
            var start = cuts[index].reached[position]
            if start == CellArena.none { start = records[number].pointee.chunks }
            guard
                let (series, newest) = series(number, of: cuts[index], window: window, from: start)
            else { continue }
            cuts[index].reached[position] = newest
            found.append(series)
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

    /// A series of a cut in a window, and its newest chunk there; nil if it has none.
    ///
    /// - Parameter start: A chunk of the series that is not older than those of the window.
    private func series(
        _ number: UInt32,
        of cut: HeadCut,
        window: Int64,
        from start: UInt32
    ) -> (series: CutSeries, newest: UInt32)? {
        let end = settings.windowEnd(ofStart: window)
        var found: [EncodedChunk] = []
        var newest = CellArena.none
        var chunk = start
        while chunk != CellArena.none {
            let header = chunks.header(chunk)
            // Older chunks start earlier.
            guard header.pointee.minTime >= window else { break }
            if header.pointee.cut == cut.mark, header.pointee.minTime < end {
                if found.isEmpty { newest = chunk }
                found.append(chunks.encoded(chunk))
            }
            chunk = header.pointee.older
        }
        guard !found.isEmpty else { return nil }
        let record = records[number]
        let series = CutSeries(
            labels: labelIndex.labels(of: record.pointee.serial),
            fingerprint: record.pointee.fingerprint,
            chunks: found.reversed()
        )
        return (series, newest)
    }
}
