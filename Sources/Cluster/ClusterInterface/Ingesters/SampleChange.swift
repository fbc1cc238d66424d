public import MetricsModel

/// The last change of a tenant's samples in a time range, in the memory of an ingester.
public struct SampleChange: Sendable, Equatable {
    public var range: TimeRange
    /// The ID of the change, which is unique across ingesters and restarts.
    public var number: UInt64

    public init(range: TimeRange, number: UInt64) {
        self.range = range
        self.number = number
    }
}
