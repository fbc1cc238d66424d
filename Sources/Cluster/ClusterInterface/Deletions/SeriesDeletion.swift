public import MetricsModel

/// A tenant's request to delete the samples of some series in a time range.
///
/// The request applies to the samples that exist when it is made. A sample is kept, even if it is in the range, if its
/// write is acknowledged after the request has reached ``Phase/stored``.
public struct SeriesDeletion: Sendable, Equatable, Codable {
    /// The progress of a deletion.
    public enum Phase: String, Sendable, CaseIterable, Codable {
        /// Pending: ingesters may still hold affected samples, so queries hide the affected samples both in memory and
        /// in blocks.
        case ordered
        /// Flushed: all affected samples are in blocks, to which the deletion has yet to be applied.
        case stored
        /// Processed: no live block has any of the affected samples.
        case done
    }

    public var tenant: TenantID
    /// The request's number, which is positive and unique within the tenant; later requests have greater numbers.
    public var number: Int64
    /// The PromQL selectors of the series to delete from.
    ///
    /// A series is affected if it matches any selector. An empty list selects all series.
    public var selectors: [String]
    /// The time range to delete, in milliseconds.
    public var range: TimeRange
    public var phase: Phase
    /// The time of the request in milliseconds since the Unix epoch, by the store's clock.
    public var requestedAt: Int64
    /// The time at which the request reached ``Phase/done``; nil until then.
    public var finishedAt: Int64?
    /// Samples removed from blocks so far.
    public var removedSamples: Int

    public init(
        tenant: TenantID,
        number: Int64,
        selectors: [String],
        range: TimeRange,
        phase: Phase = .ordered,
        requestedAt: Int64 = 0,
        finishedAt: Int64? = nil,
        removedSamples: Int = 0
    ) {
        self.tenant = tenant
        self.number = number
        self.selectors = selectors
        self.range = range
        self.phase = phase
        self.requestedAt = requestedAt
        self.finishedAt = finishedAt
        self.removedSamples = removedSamples
    }

    /// The request's name in the bucket; unlike its number, the name is the same in every database.
    package var name: String {
        let words = selectors.map { "\($0.utf8.count):\($0)" }.joined()
        let text = "\(requestedAt) \(range.start) \(range.end) \(words)"
        return BlockID(of: Array(text.utf8), tenant: tenant).description
    }

    /// The approximate number of bytes that the request takes in memory.
    package var size: Int { selectors.reduce(128) { $0 + 32 + $1.utf8.count } }

    /// The maximum number of selectors in a request, and the maximum size of each in bytes.
    public static let maximumSelectors = 64
    public static let maximumSelectorSize = 16_384
}
