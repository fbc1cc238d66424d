internal import ChunkCoding
internal import MetricsModel

/// Closed chunks of series.
extension Head {
    /// Returns the series' newest closed chunk; nil if there is none.
    ///
    /// Chunks that belong to a finished cut and are only waiting to be freed are skipped.
    func newestChunk(of number: UInt32) -> (chunk: UInt32, header: ClosedChunks.Header)? {
        chunk(records[number].pointee.chunks)
    }

    /// Returns the first chunk that is still in use, starting at `chunk` and moving to older chunks of its series.
    ///
    /// A chunk is out of use if it belongs to a finished cut and is only waiting to be freed.
    func chunk(_ chunk: UInt32) -> (chunk: UInt32, header: ClosedChunks.Header)? {
        var candidate = chunk
        while candidate != CellArena.none {
            let header = chunks.header(candidate).pointee
            if header.cut == 0 || header.cut != finishing?.cut.mark { return (candidate, header) }
            candidate = header.older
        }
        return nil
    }

    func encodeOpenChunk(_ number: UInt32) -> EncodedChunk {
        records[number].encodeOpenChunk(start: openStart(of: number), in: chunks.arena)
    }

    /// Encodes the open chunk and removes its samples from the series.
    mutating func takeOpenChunk(_ number: UInt32) -> EncodedChunk {
        let chunk = encodeOpenChunk(number)
        records[number].dropOpenChunk(in: &chunks.arena)
        return chunk
    }

    /// Moves the open chunk to the series' closed chunks, and merges the newest closed chunks if there are enough of
    /// them.
    mutating func closeOpenChunk(_ number: UInt32) {
        let chunk = takeOpenChunk(number)
        add(merged(chunk, of: number) ?? chunk, to: number)
    }

    /// Adds a chunk to the series' closed chunks.
    mutating func add(_ chunk: EncodedChunk, to number: UInt32) {
        let record = records[number]
        chunks.insert(chunk, into: &record.pointee.chunks)
    }

    /// Removes the series' newest `chunksPerMerge - 1` closed chunks and merges them with `next`.
    ///
    /// - Returns: The merged chunk; nil, with nothing changed, if there are too few chunks to merge.
    private mutating func merged(_ next: EncodedChunk, of number: UInt32) -> EncodedChunk? {
        let wanted = settings.chunksPerMerge - 1
        guard wanted > 0 else { return nil }
        let windowStart = settings.windowStart(of: next.minTime)
        var oldest: UInt32 = CellArena.none
        var start = next.minTime
        var chunk = records[number].pointee.chunks
        var found = 0
        while found < wanted {
            guard chunk != CellArena.none else { return nil }
            let header = chunks.header(chunk).pointee
            // A chunk with more than `samplesPerChunk` samples is the result of an earlier merge, and is not merged
            // again.
            guard header.cut == 0, header.count <= settings.samplesPerChunk,
                header.minTime >= windowStart, header.maxTime < start,
                chunks.kind(chunk) == next.kind
            else { return nil }
            start = header.minTime
            oldest = chunk
            chunk = header.older
            found += 1
        }
        return merge(next, from: oldest, of: number)
    }

    private mutating func merge(
        _ next: EncodedChunk,
        from oldest: UInt32,
        of number: UInt32
    ) -> EncodedChunk {
        let record = records[number]
        var parts = [next]
        var samples = SampleColumns()
        while true {
            let chunk = record.pointee.chunks
            parts.append(chunks.encoded(chunk))
            record.pointee.chunks = chunks.header(chunk).pointee.older
            chunks.arena.give(backChain: chunk)
            if chunk == oldest { break }
        }
        let count = parts.reduce(0) { $0 + $1.count }
        samples.timestamps.reserveCapacity(count)
        samples.values.reserveCapacity(count)
        for part in parts.reversed() { OwnChunks.decode(part, into: &samples) }
        return samples.floatChunk(0..<count)
    }
}
