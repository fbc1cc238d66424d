internal import MetricsModel

extension DeltaColumn {
    /// Reads a column of which only some integers are needed.
    ///
    /// - Parameters:
    ///   - order: The column's delta order. It must not be ``DeltaOrder/second``, which requires decoding every
    ///     integer.
    ///   - indexes: The index ranges of the wanted integers; ascending and below `count`.
    ///   - out: Receives the wanted integers, without gaps.
    /// - Returns: true if the integers are known never to decrease; false if they may decrease.
    static func decode(
        _ reader: inout ColumnReader,
        order: DeltaOrder,
        count: Int,
        only indexes: UnsafeBufferPointer<Range<Int>>,
        into out: UnsafeMutablePointer<Int64>
    ) throws(ChunkError) -> Bool {
        // A buffer for one frame is small enough to be allocated on the stack.
        try withUnsafeTemporaryAllocation(of: Int64.self, capacity: IntegerFrames.frameCount) {
            (memory) throws(ChunkError) in
            guard let memory = memory.baseAddress else { return false }
            // `signs` is the bitwise OR of the differences, so it becomes negative if the integers may decrease. A
            // frame that stays packed contributes its `reference`, which is a lower bound of its differences. If the
            // column is not delta-encoded, it has no differences to check, so `signs` starts at -1.
            var signs: Int64 = order == .first ? 0 : -1
            var wanted = WantedIntegers(indexes, areSums: order == .first, into: out)
            if order == .first, count > 0 {
                memory[0] = try reader.signedVarint()
                wanted.take(from: memory, count: 1)
            }
            var sums = PackedSums(width: 0)
            while wanted.start < count {
                let size = min(IntegerFrames.frameCount, count &- wanted.start)
                let frame = try IntegerFrames.openFrame(&reader, count: size, orDecodeInto: memory)
                guard let (packed, reference, width) = frame else {
                    for index in 0..<size { signs |= memory[index] }
                    wanted.take(from: memory, count: size)
                    continue
                }
                signs |= reference
                if width != sums.width { sums = PackedSums(width: width) }
                if order == .first { sums.addUp(packed, count: size, into: memory) }
                wanted.take(count: size) { index in
                    sums.number(at: index, of: packed) &+ reference
                } sumBefore: { index in
                    sums.sum(before: index, of: packed, memory) &+ reference &* Int64(index)
                }
            }
            return signs >= 0
        }
    }
}

/// Extracts the wanted integers from a column, frame by frame.
private struct WantedIntegers {
    private let indexes: UnsafeBufferPointer<Range<Int>>
    /// Whether the frames contain differences, which have to be summed to get the integers.
    private let areSums: Bool
    private var out: UnsafeMutablePointer<Int64>
    /// The index in the column at which the next frame begins.
    private(set) var start = 0
    /// The number of ranges in `indexes` that have been fully extracted.
    private var done = 0
    /// The sum of the differences in all earlier frames; it stays 0 if the frames contain no differences.
    private var total: Int64 = 0

    init(
        _ indexes: UnsafeBufferPointer<Range<Int>>,
        areSums: Bool,
        into out: UnsafeMutablePointer<Int64>
    ) {
        self.indexes = indexes
        self.areSums = areSums
        self.out = out
    }

    /// Extracts the wanted integers from a frame that has already been unpacked.
    @inline(__always)
    mutating func take(from numbers: UnsafePointer<Int64>, count: Int) {
        var (added, sum): (Int, Int64) = (0, 0)
        take(count: count) { index in
            numbers[index]
        } sumBefore: { end in
            for index in added..<end { sum &+= numbers[index] }
            added = end
            return sum
        }
    }

    /// Extracts the wanted integers from a packed or unpacked frame.
    ///
    /// `number` returns the frame's number at an index, and `sumBefore` returns the sum of the numbers before an index.
    /// Both are called with ascending indexes.
    @inline(__always)
    mutating func take(count: Int, number: (Int) -> Int64, sumBefore: (Int) -> Int64) {
        let end = start &+ count
        while done < indexes.count, indexes[done].lowerBound < end {
            let range = indexes[done]
            let part = max(range.lowerBound &- start, 0)..<min(range.upperBound &- start, count)
            if areSums {
                var value = total &+ sumBefore(part.lowerBound)
                for index in part {
                    value &+= number(index)
                    out[index &- part.lowerBound] = value
                }
            } else {
                for index in part { out[index &- part.lowerBound] = number(index) }
            }
            out += part.count
            // A range that extends past this frame is continued in the next one.
            guard range.upperBound <= end else { break }
            done &+= 1
        }
        if areSums { total &+= sumBefore(count) }
        start = end
    }
}
