internal import Glibc

/// Computes the bounds of buckets with exponential schemas.
///
/// The functions accept any index and schema, because histograms arrive over the network and may contain any values.
/// Storage does not accept schemas above 8. For such a schema, each bound is rounded down to a bound of schema 8.
enum BucketBounds {
    /// The upper bound of a positive bucket: 2^(index · 2^−schema).
    ///
    /// A bound of 2^1024 is replaced by the largest finite float, because infinite observations belong to the next
    /// bucket.
    static func upper(_ index: Int, schema: Int8) -> Double {
        if schema < 0 {
            // Beyond these limits all bounds are 0 or infinite.
            let exponent = max(-4096, min(4096, index)) << min(-Int(schema), 12)
            return exponent == 1024 ? .greatestFiniteMagnitude : power(1, exponent)
        }
        let scale = min(Int(schema), 54)
        let exponent = index >> scale
        let fraction = index & ((1 << scale) - 1)
        if fraction == 0, exponent == 1024 { return .greatestFiniteMagnitude }
        return power(significands[(fraction << 8) >> scale], exponent)
    }

    /// The index of the bucket that contains bucket `index` in a schema that is lower by `steps`.
    static func lowered(_ index: Int32, by steps: Int) -> Int32 {
        // Compute in 64 bits, because `index - 1` can overflow `Int32`; the final result always fits.
        Int32(truncatingIfNeeded: ((Int(index) - 1) >> steps) + 1)
    }

    /// The bounds of schema 8 from 1 to 2: 2^(i/256) for each i.
    ///
    /// Each bound is a product of repeated square roots of 2, one for each set bit of i: the highest bit stands for √2,
    /// the next for the square root of √2, and so on. √2 is computed as 2/√2, and the factors are multiplied from the
    /// highest bit to the lowest. This method gives exactly the bounds of Prometheus, whereas most results of `exp2`
    /// differ from those bounds in the last digit.
    private static let significands: [Double] = {
        var roots = [2 / 2.0.squareRoot()]
        while roots.count < 8 { roots.append(roots[roots.count - 1].squareRoot()) }
        return (0..<256).map { index in
            roots.enumerated().reduce(1) { product, root in
                index >> (7 - root.offset) & 1 == 1 ? product * root.element : product
            }
        }
    }()

    private static func power(_ significand: Double, _ exponent: Int) -> Double {
        scalbn(significand, max(-4096, min(4096, exponent)))
    }
}
