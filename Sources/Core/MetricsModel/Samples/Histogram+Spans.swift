extension Histogram.Buckets {
    /// Runs of neighbouring buckets, as Prometheus writes them.
    ///
    /// The offset of the first one is its index; the others have the number of buckets since the one before.
    package var spans: [(offset: Int32, length: UInt32)] {
        var spans: [(offset: Int32, length: UInt32)] = []
        var next: Int32?
        for index in indexes {
            if let next, index == next {
                spans[spans.count - 1].length += 1
            } else {
                spans.append((index - (next ?? 0), 1))
            }
            next = index + 1
        }
        return spans
    }
}
