/// A plan to pack a frame with a smaller bit width by storing its outliers separately.
///
/// A counter reset or a missed scrape produces one outlier. Without this plan, all 128 numbers of the frame would need
/// the bit width of that outlier.
struct OutlierPlan {
    /// Width in bits of the packed numbers; 0 … 55.
    let width: Int
    /// The reference that is subtracted from the packed numbers.
    let reference: Int64
    /// How many numbers are listed separately; at least 1.
    let exceptionCount: Int

    /// Finds the width that gives the smallest frame; nil if listing outliers separately saves nothing.
    ///
    /// - Parameter outliersAreHigh: Whether most numbers are at the low end of the range and outliers above
    ///   them.
    init?(
        _ values: UnsafePointer<Int64>,
        count: Int,
        lowest: Int64,
        highest: Int64,
        outliersAreHigh: Bool
    ) {
        // `needing[w]` counts the numbers whose distance needs exactly w bits. The distance is measured from the lowest
        // number if the outliers are high, and otherwise from the highest.
        var needing = InlineArray<65, UInt8>(repeating: 0)
        for index in 0..<count {
            let distance = outliersAreHigh ? values[index] &- lowest : highest &- values[index]
            needing[64 &- distance.leadingZeroBitCount] &+= 1
        }
        var width = BitPacking.width(
            holding: UInt64(bitPattern: highest &- lowest)
        )
        // Estimate the bits that one exception costs: 8 for its index, and about `8 + width + width / 7` for its value.
        // The value is a varint, which takes whole bytes and stores seven bits in each.
        let exceptionBits = 16 &+ width &+ width / 7
        let plainBits = count &* width
        var bestBits = plainBits
        var bestWidth = width
        var bestCount = 0
        var exceptions = 0
        while width > 0 {
            exceptions &+= Int(needing[width])
            width &-= 1
            let bits = count &* width &+ exceptions &* exceptionBits &+ 8
            if bits < bestBits {
                bestBits = bits
                bestWidth = width
                bestCount = exceptions
            }
            guard exceptions &* exceptionBits < plainBits else { break }
        }
        guard bestCount > 0 else { return nil }
        self.width = bestWidth
        self.exceptionCount = bestCount
        self.reference =
            outliersAreHigh ? lowest : highest &- ((1 &<< Int64(bestWidth)) &- 1)
    }

    /// Whether a number fits into the packed width.
    func covers(_ value: Int64) -> Bool {
        UInt64(bitPattern: value &- reference) &>> UInt64(width) == 0
    }
}
