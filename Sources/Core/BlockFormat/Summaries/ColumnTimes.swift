/// The ascending timestamps of a column; evenly spaced timestamps are computed instead of stored.
struct ColumnTimes {
    let count: Int
    private var list: UnsafePointer<Int64>?
    private var first: Int64 = 0
    private var step: Int64 = 0

    /// - Parameter list: The timestamps, at least one. The buffer has to outlive this value.
    init(_ list: UnsafeBufferPointer<Int64>) { (count, self.list) = (list.count, list.baseAddress) }

    init(from first: Int64, every step: Int64, count: Int) {
        (self.count, self.first, self.step) = (count, first, step)
    }

    subscript(index: Int) -> Int64 { list?[index] ?? first &+ Int64(index) &* step }

    /// Whether any two neighbouring timestamps are more than `length` milliseconds apart.
    func hasGap(longerThan length: Int64) -> Bool {
        guard let list else { return step > length }
        // The loop has no branches, so that the compiler can test several distances at a time.
        var signs: Int64 = 0
        for index in 1..<count { signs |= length &- (list[index] &- list[index &- 1]) }
        return signs < 0
    }

    /// The index of the first timestamp at or after `time`; `start` must be a lower bound of the result.
    func index(notBefore time: Int64, from start: Int) -> Int {
        guard time > self[0] else { return 0 }
        guard time <= self[count - 1] else { return count }
        guard let list else {
            return Int(UInt64(bitPattern: time &- first &- 1) / UInt64(bitPattern: step)) + 1
        }
        var (low, high) = (start, count)
        while low < high {
            let middle = (low &+ high) &>> 1
            if list[middle] < time { low = middle &+ 1 } else { high = middle }
        }
        return low
    }
}
