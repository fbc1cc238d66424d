internal import RemoteWrite

/// Limits the work of a translation, which can be far greater than the size of the request suggests.
///
/// For example, a long attribute of a resource is used for each scope, metric and bucket, even if nothing is stored in
/// the end. One unit of work is the cost of copying one byte.
struct WorkBudget {
    /// The cost of comparing and inserting a label, excluding the cost of its bytes.
    static let ofLabel = 16
    /// The cost of formatting a float.
    static let ofFormatting = 512
    /// The cost of converting one byte of a list or a map to JSON.
    static let ofNestedByte = 64
    /// The cost of adding one bucket to a histogram.
    static let ofBucket = 32
    /// The units of work allowed for each byte of the limit `maximumKeyBytes`.
    ///
    /// Ordinary requests need less than half of the resulting budget.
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
