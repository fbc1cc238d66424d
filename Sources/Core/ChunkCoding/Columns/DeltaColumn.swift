internal import MetricsModel

/// The order of delta encoding that is applied to numbers before they are bit-packed.
enum DeltaOrder: UInt8 {
    /// The numbers themselves; best for a gauge that changes irregularly.
    case none = 0
    /// Differences; best for a counter, and for timestamps with jitter.
    case first = 1
    /// Differences of differences; best for numbers that grow evenly.
    case second = 2
}

/// Encodes integers in bit-packed frames, using the ``DeltaOrder`` that packs best.
///
/// The column begins with as many signed varints as its delta order: 0, 1 or 2. The remaining numbers are stored in
/// ``IntegerFrames``. Additions and subtractions wrap around, so that every integer can be restored.
enum DeltaColumn {
    /// The number of consecutive values in each run that is examined to choose the delta order.
    ///
    /// Only every third run of a column is examined.
    private static let lookedAt = 32

    // MARK: Writing

    /// Estimates which delta order gives the smallest spread, and therefore packs into the fewest bits.
    ///
    /// - Parameter allowsNone: Whether ``DeltaOrder/none``, which packs the numbers without delta encoding, may be
    ///   chosen.
    static func bestOrder(
        of values: UnsafeMutableBufferPointer<Int64>,
        allowsNone: Bool
    ) -> DeltaOrder {
        guard values.count > 4 else { return .first }
        var logarithms = (none: 0, first: 0, second: 0)
        var looked = 0
        var start = 2
        while start < values.count {
            let end = min(start &+ lookedAt, values.count)
            let spread = Spread(values, from: start, to: end)
            logarithms.none &+= (end &- start) &* spread.logarithm(spread.none)
            logarithms.first &+= (end &- start) &* spread.logarithm(spread.first)
            logarithms.second &+= (end &- start) &* spread.logarithm(spread.second)
            looked &+= end &- start
            start &+= 3 &* lookedAt
        }
        // The estimate uses the mean deviation, but the packed width depends on the outliers. Differences of
        // independent numbers have more outliers than the numbers themselves, so each higher order gets a penalty of
        // half a bit per number.
        let handicap = looked &* Spread.logarithmOfTwo / 2
        let first = logarithms.first &+ handicap
        let second = logarithms.second &+ 2 &* handicap
        if allowsNone, logarithms.none <= min(first, second) { return .none }
        return first <= second ? .first : .second
    }

    /// Appends the encoded integers to `out`.
    ///
    /// The differences are computed in place, so `values` is overwritten.
    static func encode(
        _ values: UnsafeMutableBufferPointer<Int64>,
        order: DeltaOrder,
        into out: inout [UInt8]
    ) {
        let leading = min(Int(order.rawValue), values.count)
        for step in 0..<Int(order.rawValue) {
            var index = values.count &- 1
            while index > step {
                values[index] &-= values[index &- 1]
                index &-= 1
            }
        }
        for index in 0..<leading { out.appendSignedVarint(values[index]) }
        IntegerFrames.encode(
            UnsafeMutableBufferPointer(rebasing: values[leading...]),
            into: &out
        )
    }

    // MARK: Reading

    /// Reads exactly `count` integers into `out`.
    static func decode(
        _ reader: inout ColumnReader,
        order: DeltaOrder,
        count: Int,
        into out: UnsafeMutablePointer<Int64>
    ) throws(ChunkError) {
        let leading = min(Int(order.rawValue), count)
        for index in 0..<leading { out[index] = try reader.signedVarint() }
        try IntegerFrames.decode(&reader, count: count &- leading, into: out + leading)
        guard count > leading else {
            if leading == 2 { out[1] &+= out[0] }
            return
        }
        switch order {
        case .none: break
        case .first:
            var value = out[0]
            for index in 1..<count {
                value &+= out[index]
                out[index] = value
            }
        case .second:
            var value = out[0]
            var step: Int64 = 0
            for index in 1..<count {
                step &+= out[index]
                value &+= step
                out[index] = value
            }
        }
    }

    /// For each delta order, the sum of the absolute deviations of a run's numbers from a typical value.
    ///
    /// A single outlier affects this sum much less than it affects the range from the lowest to the highest number.
    private struct Spread {
        /// The amount by which ``logarithm(_:)`` grows when a sum doubles.
        static let logarithmOfTwo = 8

        private(set) var none: UInt64 = 0
        private(set) var first: UInt64 = 0
        private(set) var second: UInt64 = 0
        private let count: Int

        /// - Parameter start: The index of the run's first number, which must be at least 2 and below `end`.
        init(_ values: UnsafeMutableBufferPointer<Int64>, from start: Int, to end: Int) {
            let middle = (start &+ end) / 2
            let none = Self.median(values[start], values[middle], values[end &- 1])
            let first = Self.median(
                Self.step(values, start),
                Self.step(values, middle),
                Self.step(values, end &- 1)
            )
            count = end &- start
            var previous = values[start &- 1]
            var step = previous &- values[start &- 2]
            for index in start..<end {
                let value = values[index]
                let nextStep = value &- previous
                self.none &+= Self.distance(value, none)
                self.first &+= Self.distance(nextStep, first)
                self.second &+= Self.distance(nextStep, step)
                previous = value
                step = nextStep
            }
        }

        /// Approximately eight times the binary logarithm of the mean deviation, `sum / count`, plus a constant.
        ///
        /// The constant is the same for all delta orders, so it does not affect their comparison.
        func logarithm(_ sum: UInt64) -> Int {
            let mean = Double(sum) / Double(count)
            // A double's exponent, followed by the highest bits of its mantissa, approximates its binary logarithm.
            return Int((mean + 0.125).bitPattern &>> 49)
        }

        private static func step(
            _ values: UnsafeMutableBufferPointer<Int64>,
            _ index: Int
        ) -> Int64 {
            values[index] &- values[index &- 1]
        }

        private static func median(_ one: Int64, _ two: Int64, _ three: Int64) -> Int64 {
            max(min(one, two), min(max(one, two), three))
        }

        /// The distance of two numbers, limited so that the sum of a run cannot overflow.
        @inline(__always)
        private static func distance(_ one: Int64, _ other: Int64) -> UInt64 {
            let difference = one &- other
            let sign = difference &>> 63
            return min(UInt64(bitPattern: (difference ^ sign) &- sign), 1 &<< 56)
        }
    }
}
