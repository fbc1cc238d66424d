internal import RemoteWrite

/// Limits translation work that the size of the request alone does not bound.
///
/// A long attribute of a resource is used for each scope, metric and bucket, even if nothing is stored in the end.
/// The unit is the copying of one byte.
struct WorkBudget {
    /// Comparing and placing a label, without its bytes.
    static let ofLabel = 16
    /// Writing a float as text.
    static let ofFormatting = 512
    /// Writing one byte of a list or a map as JSON.
    static let ofNestedByte = 64
    /// Adding one bucket to a histogram.
    static let ofBucket = 32
    /// The work budget per byte of the request's limit on key bytes; ordinary requests need less than half of it.
    private static let perKeyByte = 8

    private var remaining: Int

    init(_ limits: WriteRequestLimits) {
        remaining = min(limits.maximumKeyBytes, .max / Self.perKeyByte) * Self.perKeyByte
    }

    @inline(__always)
    mutating func spend(_ work: Int) throws(Fault) {
        guard work <= remaining else {
            throw .request(
                .tooLarge(
                    "attributes and buckets take too much work for one request; send smaller batches"
                )
            )
        }
        remaining -= work
    }
}
