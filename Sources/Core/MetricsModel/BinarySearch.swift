extension RandomAccessCollection where Index == Int {
    /// The first index whose element satisfies a predicate, found by binary search; `endIndex` if there is none.
    ///
    /// The predicate must be false for all elements before that index, and true for all after it.
    @inlinable
    package func partitioningIndex(where predicate: (Element) -> Bool) -> Int {
        var (low, high) = (startIndex, endIndex)
        while low < high {
            let middle = (low + high) / 2
            if predicate(self[middle]) { high = middle } else { low = middle + 1 }
        }
        return low
    }
}

extension [Int64] {
    /// The first index whose element satisfies a predicate.
    ///
    /// The predicate must be false for all elements before it and true for all after it.
    public func partitioningIndex(where predicate: (Int64) -> Bool) -> Int {
        withUnsafeBufferPointer { $0.partitioningIndex(where: predicate) }
    }
}
