/// Two histograms cannot be added, because one has exponential and the other one custom buckets.
public struct IncompatibleHistograms: Error, Hashable, Sendable {
    /// The schema of the histogram to which the other one was added.
    public let schema: Int8
    public let otherSchema: Int8
}
