/// Quantiles of floats.
enum Quantile {
    /// The quantile with linear interpolation.
    ///
    /// NaN counts as the smallest value.
    ///
    /// Changes the order of `values`. Usually takes linear time.
    static func value(_ quantile: Double, of values: inout [Double]) -> Double {
        if !values.isEmpty, isValid(quantile) {
            let rank = Int(quantile * Double(values.count - 1))
            if !values.withUnsafeMutableBufferPointer({ select(rank, in: $0) }) { sort(&values) }
        }
        return value(quantile, ofSorted: values)
    }

    /// The quantile of sorted values; reads only the two values around the quantile's rank.
    static func value(_ quantile: Double, ofSorted values: [Double]) -> Double {
        guard !values.isEmpty, !quantile.isNaN else { return .nan }
        if quantile < 0 { return -.infinity }
        if quantile > 1 { return .infinity }
        let last = Double(values.count - 1)
        let rank = quantile * last
        let lower = max(0, rank.rounded(.down))
        let upper = min(last, lower + 1)
        let weight = rank - rank.rounded(.down)
        return values[Int(lower)] * (1 - weight) + values[Int(upper)] * weight
    }

    /// Sorts values; equal ones, such as 0 and -0, keep their order.
    static func sort(_ values: inout [Double]) { values.sort { precedes($0, $1) } }

    /// Moves the values with ranks `rank` and `rank + 1` to their positions in sorted order.
    ///
    /// This is Hoare's quickselect. It does not keep the order of equal values. That order matters for NaN and -0, so
    /// lists that contain NaN or -0 are left unchanged.
    ///
    /// - Returns: false if the values have to be sorted instead.
    private static func select(_ rank: Int, in values: UnsafeMutableBufferPointer<Double>) -> Bool {
        guard !values.contains(where: { $0.isNaN || $0.bitPattern == (-0.0).bitPattern }) else {
            return false
        }
        var (low, high) = (0, values.count)
        // Limit the total work, so that bad pivots cannot make the time quadratic. If the budget runs out, the caller
        // sorts instead.
        var budget = 12 * values.count
        while high - low > 1 {
            budget -= high - low
            guard budget >= 0 else { return false }
            let (first, last) = (values[low], values[high - 1])
            let pivot = max(min(first, last), min(max(first, last), values[(low + high) / 2]))
            let equal = partition(low..<high, of: values) { $0 < pivot }
            if rank < equal {
                high = equal
            } else {
                low = partition(equal..<high, of: values) { $0 == pivot }
                if rank < low { break }
            }
        }
        if let next = values.indices.dropFirst(rank + 1).min(by: { values[$0] < values[$1] }) {
            values.swapAt(rank + 1, next)
        }
        return true
    }

    /// Moves the values that pass a test to the front of a range, and returns where the others begin.
    ///
    /// The loop does not branch on the test's result, because the processor could not predict that branch.
    @inline(__always)
    private static func partition(
        _ range: Range<Int>,
        of values: UnsafeMutableBufferPointer<Double>,
        by passes: (Double) -> Bool
    ) -> Int {
        var border = range.lowerBound
        for index in range {
            let value = values[index]
            values[index] = values[border]
            values[border] = value
            border &+= passes(value) ? 1 : 0
        }
        return border
    }

    /// The sort order of values: NaN comes first.
    static func precedes(_ left: Double, _ right: Double) -> Bool {
        left < right || (left.isNaN && !right.isNaN)
    }

    /// Whether a quantile is between 0 and 1; any other value causes a warning.
    static func isValid(_ quantile: Double) -> Bool { quantile >= 0 && quantile <= 1 }
}
