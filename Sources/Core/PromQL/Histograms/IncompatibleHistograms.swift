/// Two histograms cannot be added, because one has exponential and the other one custom buckets.
public struct IncompatibleHistograms: Error, Hashable, Sendable {
    /// The schema of the left operand of the addition; ``otherSchema`` is that of the right operand.
    public let schema: Int8
    public let otherSchema: Int8
}
