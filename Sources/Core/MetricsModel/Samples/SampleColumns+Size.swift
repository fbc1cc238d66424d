extension SampleColumns {
    /// The bytes of a decoded float with its timestamp.
    package static let floatSize = 16

    /// The approximate number of bytes of the samples.
    package var memorySize: Int {
        Self.floatSize * timestamps.count + 8 * startTimestamps.count + histograms.memorySize()
    }
}

extension HistogramColumns {
    /// The approximate number of bytes of the histograms from an index on.
    package func memorySize(from start: Int = 0) -> Int {
        var size = 0
        for index in values.indices.dropFirst(start) {
            size += 16 + MemoryLayout<Histogram>.stride + values[index].listSize
        }
        return size
    }

    /// Removes the histograms that are outside of a time range, considering only indexes from `start` on.
    package mutating func keep(_ range: TimeRange, from start: Int) {
        let end = start + timestamps[start...].prefix { $0 < range.end }.count
        let first = start + timestamps[start..<end].prefix { $0 < range.start }.count
        for outside in [end..<timestamps.count, start..<first] where !outside.isEmpty {
            timestamps.removeSubrange(outside)
            values.removeSubrange(outside)
            if !startTimestamps.isEmpty { startTimestamps.removeSubrange(outside) }
        }
    }
}
