/// Sizes, checks and comparisons that help encodings store a histogram losslessly.
extension Histogram {
    /// The maximum ``elementCount`` of one histogram, a hundred times what clients usually send.
    public static let maximumElementCount = 1 << 14

    /// The total number of positive buckets, negative buckets and custom bounds.
    public var elementCount: Int {
        positive.counts.count &+ negative.counts.count &+ customBounds.count
    }

    /// The approximate size in bytes of the bucket counts and bounds; the indexes are excluded, as they are usually
    /// shared.
    package var listSize: Int { 8 * elementCount + 96 }

    /// Whether all encodings can store the histogram.
    ///
    /// The schema must be known, the bucket indexes must ascend and have one count each, and there must be at most
    /// ``maximumElementCount`` elements. The float values are not checked.
    public var isStorable: Bool {
        Self.isKnown(schema: schema) && positive.isStorable && negative.isStorable
            && elementCount <= Self.maximumElementCount
    }

    /// Whether a schema is −4…8 or ``customSchema``.
    public static func isKnown(schema: Int8) -> Bool {
        (-4...8).contains(schema) || schema == customSchema
    }

    /// Whether the two histograms are equal bit for bit, ignoring their counter reset hints.
    ///
    /// The hints are ignored because a hint depends on the previous sample, so the same sample may be sent again with a
    /// different hint.
    public func isIdentical(to other: Histogram) -> Bool {
        schema == other.schema
            && sum.bitPattern == other.sum.bitPattern
            && count.bitPattern == other.count.bitPattern
            && zeroCount.bitPattern == other.zeroCount.bitPattern
            && zeroThreshold.bitPattern == other.zeroThreshold.bitPattern
            && positive.isIdentical(to: other.positive)
            && negative.isIdentical(to: other.negative)
            && Self.areIdentical(customBounds, other.customBounds)
    }

    /// Whether both histograms have the same schema, zero threshold, bucket indexes and custom bounds.
    public func hasLayout(of other: Histogram) -> Bool {
        schema == other.schema
            && zeroThreshold.bitPattern == other.zeroThreshold.bitPattern
            && positive.indexes == other.positive.indexes
            && negative.indexes == other.negative.indexes
            && Self.areIdentical(customBounds, other.customBounds)
    }

    fileprivate static func areIdentical(_ left: [Double], _ right: [Double]) -> Bool {
        left.count == right.count
            && zip(left, right).allSatisfy { $0.bitPattern == $1.bitPattern }
    }
}

extension Histogram.Buckets {
    fileprivate var isStorable: Bool {
        indexes.count == counts.count && zip(indexes, indexes.dropFirst()).allSatisfy(<)
    }

    fileprivate func isIdentical(to other: Histogram.Buckets) -> Bool {
        indexes == other.indexes && Histogram.areIdentical(counts, other.counts)
    }
}
