/// Stores floats in the open chunk as long as their start timestamp stays the same, as is usual for counters.
extension Head {
    /// The start timestamp of all samples in the open chunk; 0 if it is unknown.
    func openStart(of number: UInt32) -> Int64 {
        records[number].pointee.flags.contains(.hasStart) ? latestStarts[number].pointee : 0
    }

    /// Appends an in-order sample to the open chunk, unless the start timestamp seems to change with every sample.
    ///
    /// A start timestamp that changes with every sample is typical of series with delta temporality.
    ///
    /// - Returns: Whether the sample was appended.
    mutating func appendToOpenChunk(
        _ timestamp: Int64,
        _ value: Double,
        start: Int64,
        of number: UInt32
    ) -> Bool {
        let record = records[number]
        let isSame = number < latestStarts.count && latestStarts[number].pointee == start
        if isSame, record.pointee.flags.contains(.hasStart),
            record.push(timestamp: timestamp, value: value, in: &chunks.arena)
        {
            return true
        }
        let count = record.pointee.sampleCount
        guard isSame || count > 1 || count == 0 && !record.pointee.flags.contains(.others) else {
            return false
        }
        startChunk(timestamp, value, number)
        setLatestStart(start, of: number)
        record.pointee.flags.insert(.hasStart)
        return true
    }

    /// Records `start` as the most recent start timestamp of a series' floats.
    ///
    /// - Precondition: All samples of the open chunk, if there are any, have the start timestamp `start`.
    mutating func setLatestStart(_ start: Int64, of number: UInt32) {
        while latestStarts.count <= number { latestStarts.append(0) }
        latestStarts[number].pointee = start
    }
}
