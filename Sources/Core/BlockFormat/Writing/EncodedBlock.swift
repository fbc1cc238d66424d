public import MetricsModel

/// A finished block: its bytes and the data for the catalog.
public struct EncodedBlock: Sendable {
    /// Header, directory and pages, as described in `docs/reference/formats/block.md`.
    public let body: [UInt8]
    /// The position of header and directory in the body.
    ///
    /// ``BlockDirectory/init(decoding:)`` decodes these bytes.
    public let directory: Range<Int>
    /// The window the block was built for, half-open, in milliseconds.
    public let range: TimeRange
    /// Timestamp of the earliest sample, in milliseconds.
    public let minTime: Int64
    /// Timestamp of the latest sample (inclusive), in milliseconds.
    public let maxTime: Int64
    public let seriesCount: Int
    public let sampleCount: Int
    /// The metrics, in order of name.
    public let metrics: [BlockMetric]
}
