/// Encoded columns, one after the other in a single array.
struct ColumnArena: Sendable {
    private(set) var bytes: [UInt8] = []
    /// For each column, the offset in `bytes` at which it ends.
    private var ends: [Int] = []
    /// The number of columns that were removed.
    ///
    /// Column numbers are not reused, so this is also the number of the first column in `bytes`.
    private var forgottenCount = 0

    /// The number of columns appended so far.
    var count: Int { forgottenCount + ends.count }

    subscript(column: Int) -> ArraySlice<UInt8> {
        let index = column - forgottenCount
        return bytes[(index == 0 ? 0 : ends[index - 1])..<ends[index]]
    }

    /// Removes all columns so far, and keeps their memory for new ones.
    ///
    /// Removed columns must not be read.
    mutating func forgetAll() {
        forgottenCount = count
        bytes.removeAll(keepingCapacity: true)
        ends.removeAll(keepingCapacity: true)
    }

    /// Appends one column.
    mutating func append(encode: (_ bytes: inout [UInt8]) -> Void) {
        encode(&bytes)
        ends.append(bytes.count)
    }

    /// Splits `sampleCount` samples into columns of at most ``BlockLayout/samplesPerColumn`` samples, and calls
    /// `encode` to append each column.
    mutating func append(
        _ sampleCount: Int,
        encode: (_ samples: Range<Int>, _ bytes: inout [UInt8]) -> Void
    ) {
        var start = 0
        while start < sampleCount {
            let end = min(start + BlockLayout.samplesPerColumn, sampleCount)
            encode(start..<end, &bytes)
            ends.append(bytes.count)
            start = end
        }
    }
}
