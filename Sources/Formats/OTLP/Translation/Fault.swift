internal import MetricsModel
internal import RemoteWrite

/// An error that aborts the translation of a request, or of a part of it.
enum Fault: Error {
    case malformed(WireError)
    /// The request is beyond one of its limits.
    case request(WriteRequestError)
    /// Some data points cannot be translated; only these are lost, and the rest of the request is stored.
    case refused(Refusal)

    var requestError: WriteRequestError {
        switch self {
        case .malformed(let error): .malformed(error.description)
        case .request(let error): error
        case .refused(let refusal): .malformed(refusal.description)
        }
    }

    static func tooLarge(_ problem: WireError.Problem) -> Fault {
        .request(.tooLarge(problem.description))
    }

    /// Returns the refusal if this fault is one; otherwise throws the fault.
    func refusal() throws(Fault) -> Refusal {
        guard case .refused(let refusal) = self else { throw self }
        return refusal
    }
}

/// Why a data point cannot be translated.
///
/// The type is marked `Sendable` only because it is part of an error, and errors must be `Sendable`. Its texts point
/// into the request. This is safe because a refusal never leaves the call that reads the request.
enum Refusal: @unchecked Sendable, CustomStringConvertible {
    case invalidMetricName
    case invalidAttributeName(Bytes)
    case tooManyAttributes(limit: Int)
    case valueTooDeep(key: Bytes)
    case valueTooLarge(key: Bytes)
    case temporalityMissing
    case timeMissing
    case valueMissing
    case tooManyBuckets(limit: Int)
    case scaleTooLow(Int)
    case indexOutOfRange
    case countDiffers(count: UInt64, buckets: Double)
    case invalidBounds
    case deltasIncompatible

    var description: String {
        switch self {
        case .invalidMetricName: "the name is empty, or has no ASCII letter or digit"
        case .invalidAttributeName(let key):
            "the attribute \(key.quoted) cannot be a label, because its name has no ASCII letter or digit"
        case .tooManyAttributes(let limit): "more than \(limit) attributes"
        case .valueTooDeep(let key):
            "the attribute \(key.quoted) has more than \(AttributeValue.maximumDepth) levels"
        case .valueTooLarge(let key):
            "the attribute \(key.quoted) has more than \(AttributeValue.maximumNestedSize) bytes"
        case .temporalityMissing: "the aggregation temporality is neither delta nor cumulative"
        case .timeMissing: "the data point has no time"
        case .valueMissing: "it has no value"
        case .tooManyBuckets(let limit): "more than \(limit) buckets, bounds or quantiles"
        case .scaleTooLow(let scale): "the scale is \(scale), and must be at least -4"
        case .indexOutOfRange: "the index of a bucket does not fit into 32 bits"
        case .countDiffers(let count, let buckets):
            "the count is \(count), but the buckets add up to \(FloatText.plain(buckets))"
        case .invalidBounds: "the bounds are not finite and ascending, or too few for the buckets"
        case .deltasIncompatible:
            "deltas of one series and time have both explicit and exponential buckets"
        }
    }
}
