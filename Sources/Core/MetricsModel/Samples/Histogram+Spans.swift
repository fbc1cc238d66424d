extension Histogram.Buckets {
    /// The bucket indexes as Prometheus spans, each of which is a run of consecutive buckets.
    ///
    /// The first span's offset is the index of its first bucket; each later offset is the number of buckets skipped
    /// since the previous span. If a gap is too wide for one `Int32` offset, a span of length 0 is inserted to cover
    /// part of the gap.
    package var spans: [(offset: Int32, length: UInt32)] {
        var spans: [(offset: Int32, length: UInt32)] = []
        var next: Int64 = 0
        for index in indexes {
            var gap = Int64(index) - next
            next = Int64(index) + 1
            if gap == 0, !spans.isEmpty {
                spans[spans.count - 1].length += 1
                continue
            }
            if gap > Int32.max {
                spans.append((.max, 0))
                gap -= Int64(Int32.max)
            }
            // At most 2 × `Int32.max` buckets lie between two indexes. So after at most one span of length 0, the
            // remaining gap fits into `Int32`.
            spans.append((Int32(gap), 1))
        }
        return spans
    }
}
