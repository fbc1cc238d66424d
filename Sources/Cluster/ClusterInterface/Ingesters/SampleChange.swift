public import MetricsModel

/// Identifies the most recent change that an ingester has made to a tenant's in-memory samples within a time range.
public struct SampleChange: Sendable, Equatable {
    public var range: TimeRange
    /// The ID of the change, which is unique across ingesters and restarts.
    public var number: UInt64

    public init(range: TimeRange, number: UInt64) {
        self.range = range
        self.number = number
    }
}
