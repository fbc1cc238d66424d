internal import ClusterInterface
internal import MetricsModel

/// Why bytes are not a valid message.
enum RPCMessageError: Error, Equatable, CustomStringConvertible {
    /// `needed` bytes must follow at `offset`, but there are fewer.
    case truncated(offset: Int, needed: Int, left: Int)
    /// The message has a version that this process cannot read.
    case unsupportedVersion(found: UInt8)
    /// The message needs features that this process does not have; the value has one bit set for each such feature.
    case unknownNeeds(UInt16)
    case unexpectedKind(expected: UInt8, found: UInt8)
    /// A field has a value that this version never writes.
    case invalidField(String, found: UInt64)
    /// There are bytes after the last field.
    case trailingBytes(Int)
    /// The columns of a batch do not match.
    case inconsistentColumns
    case invalidText(String)
    case invalidTenant(TenantError)
    case invalidLabels(LabelsError)
    case invalidHistogram(HistogramBytesError)
    /// The bytes of an exemplar or of metadata are invalid.
    case invalidExemplar(StoredBytesError)
    /// The bytes of packed series are invalid.
    case invalidSeries(PackedSeriesError)
    /// The regular expression of a matcher is invalid.
    case invalidMatcher(String)

    /// Whether the bytes may be a valid message of a version that this process cannot read.
    var isOfOtherVersion: Bool {
        switch self {
        case .unsupportedVersion, .unknownNeeds: true
        default: false
        }
    }

    var description: String {
        switch self {
        case .truncated(let offset, let needed, let left):
            "message ends too early: \(needed) bytes needed at \(offset), \(left) there"
        case .unsupportedVersion(let found):
            "message has version \(found), this process writes \(WireHeader.version) and reads "
                + "\(WireHeader.readable.lowerBound) to \(WireHeader.readable.upperBound)"
        case .unknownNeeds(let bits):
            "message needs features that this process does not have (bits \(bits))"
        case .unexpectedKind(let expected, let found):
            "message of kind \(found) where kind \(expected) is expected"
        case .invalidField(let field, let found): "message field \(field) cannot be \(found)"
        case .trailingBytes(let count): "\(count) bytes follow the end of the message"
        case .inconsistentColumns: "the columns of the batch do not match"
        case .invalidText(let field): "message field \(field) is not UTF-8"
        case .invalidTenant(let cause): cause.description
        case .invalidLabels(let cause): "a label set is not canonical: \(cause)"
        case .invalidHistogram(let cause): "a histogram is damaged: \(cause)"
        case .invalidExemplar(let cause): "an exemplar or metadata is damaged: \(cause)"
        case .invalidSeries(let cause): cause.description
        case .invalidMatcher(let cause): "a matcher is not valid: \(cause)"
        }
    }
}
