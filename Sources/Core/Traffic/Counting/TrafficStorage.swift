package import MetricsModel
package import PromQL

/// The stored series that one request may read.
package protocol TrafficStorage: Sendable {
    var memory: MemoryAccount { get }
    /// The time up to which samples are expected to exist, in milliseconds since the Unix epoch.
    var now: Int64 { get }
    /// Whether the request sees all series of exactly one tenant.
    ///
    /// Only such a request may use recordings, because a recording is a sum over all series of the tenant.
    var isWholeTenant: Bool { get }

    /// Whether the response will carry a warning that samples in `range` are lost or were not read.
    func mayLackSamples(in range: TimeRange) async -> Bool

    /// The warning that samples of a range are or may be lost; nil if there is none.
    func lossWarning(in range: TimeRange) async -> String?

    /// Returns the deletions and retention cutoffs that may have removed samples of `selectors` in `range`.
    func removals(of selectors: [[LabelMatcher]], in range: TimeRange) async throws -> Removals

    /// Returns one entry for each selector and each block that contains the selector's metric.
    ///
    /// An entry holds the block's time range and the number of samples of that metric in the block.
    func blocks(
        with selectors: [[LabelMatcher]],
        in range: TimeRange
    ) async throws -> [(range: TimeRange, sampleCount: Int)]

    /// Whether ingesters have samples that match any of the selectors.
    func hasUnflushedSamples(
        of selectors: [[LabelMatcher]],
        in range: TimeRange
    ) async throws -> Bool

    /// - Parameter use: How block summaries may replace raw samples; nil if all samples are needed.
    func series(
        _ matchers: [LabelMatcher],
        in range: TimeRange,
        use: SummaryUse?,
        memory: MemoryAccount
    ) async throws -> any SeriesSource

    func values(
        of label: String,
        matching matchers: [LabelMatcher],
        in range: TimeRange
    ) async throws -> [String]

    /// Returns the labels of the matching series that have samples in `range`, reading only the index.
    ///
    /// This adds no warnings about lost samples to the request, because `range` may be far from the range that the
    /// response is about.
    func seriesLabels(_ matchers: [LabelMatcher], in range: TimeRange) async throws -> [Labels]

    /// The exemplars of matching series; only the newest ones if the range has too many.
    func exemplars(
        _ matchers: [LabelMatcher],
        in range: TimeRange
    ) async throws -> [(Labels, [Exemplar])]

    /// Yields to other requests if the time slice is used up, and throws if this request must stop.
    ///
    /// Call it only from work inside ``compute(_:)``.
    func giveWay() throws

    /// Runs long work in the time slices of the tenant; the work must call `check` often.
    func compute<Value: Sendable>(
        _ work: @escaping @Sendable (_ check: () throws -> Void) throws -> Value
    ) async throws -> Value
}

/// The error for a traffic request that is invalid or too large.
package struct TrafficError: Error, CustomStringConvertible {
    package let description: String

    package init(_ description: String) { self.description = description }
}
