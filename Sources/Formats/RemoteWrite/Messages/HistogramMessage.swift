public import MetricsModel

/// A `Histogram` message of a remote-write request, decoded and checked.
///
/// The rules are those of Prometheus. The buckets of an integer histogram add up to its count, or to less if its sum is
/// NaN. This is not checked for a float histogram, whose counts have rounding errors. No count is negative. Custom
/// buckets have no zero bucket and no negative side. If the schema is above 8 or there are too many buckets, pairs of
/// buckets are merged.
public struct HistogramMessage: Sendable {
    /// Milliseconds since the Unix epoch.
    public let timestamp: Int64
    /// The start timestamp in milliseconds, unchecked; 0 is unknown.
    ///
    /// Messages of 1.0 have none.
    public let startTimestamp: Int64
    /// The histogram, which satisfies ``Histogram/isStorable``.
    public let histogram: Histogram

    /// - Parameter bytes: The content of the message. Not trusted.
    public init(_ bytes: UnsafeRawBufferPointer) throws(HistogramMessageError) {
        var fields = HistogramFields()
        do throws(WireError) {
            try fields.read(bytes)
        } catch {
            throw .malformed(error)
        }
        timestamp = fields.timestamp
        startTimestamp = fields.startTimestamp
        do throws(HistogramFault) {
            histogram = try fields.histogram()
        } catch {
            throw .refused(error, timestamp: fields.timestamp)
        }
    }
}

/// Why a message is not a storable histogram.
public enum HistogramMessageError: Error, Equatable {
    /// The bytes are not a valid message; offsets count from its start.
    case malformed(WireError)
    /// The message is valid, but its values are not.
    case refused(HistogramFault, timestamp: Int64)
}

/// The reason why a histogram is invalid.
public enum HistogramFault: Error, Equatable, Sendable, CustomStringConvertible {
    case unknownSchema(Int64)
    case unknownResetHint(UInt64)
    /// The spans describe more or fewer buckets than the histogram has, or a bucket has an index out of range.
    case spansAndBucketsDiffer
    case negativeSpanOffset(Int32)
    /// A bucket, the zero bucket or the whole histogram has a negative count.
    case negativeCount
    /// The buckets do not add up to the histogram's count.
    case countDiffersFromBuckets(count: Double, buckets: Double)
    /// The zero threshold is negative or NaN.
    case invalidZeroThreshold(Double)
    /// The custom bounds are invalid, or do not fit the rest of the histogram.
    ///
    /// The bounds must be finite, ascending and enough for all buckets. A histogram with custom buckets must have no
    /// zero bucket and no negative side, and an exponential histogram must have no custom bounds.
    case invalidCustomBuckets
    case tooManyBuckets(Int, limit: Int)

    public var description: String {
        switch self {
        case .unknownSchema(let schema): "histogram has the unknown schema \(schema)"
        case .unknownResetHint(let hint): "histogram has the unknown reset hint \(hint)"
        case .spansAndBucketsDiffer: "spans and buckets of the histogram do not match"
        case .negativeSpanOffset(let offset): "span of the histogram has the offset \(offset)"
        case .negativeCount: "histogram has a negative count"
        case .countDiffersFromBuckets(let count, let buckets):
            "histogram has the count \(count), but its buckets add up to \(buckets)"
        case .invalidZeroThreshold(let threshold):
            "histogram has the zero threshold \(threshold)"
        case .invalidCustomBuckets: "custom buckets of the histogram are not valid"
        case .tooManyBuckets(let count, let limit):
            "histogram has \(count) buckets and bounds, limit \(limit)"
        }
    }
}
