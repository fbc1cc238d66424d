internal import ClusterInterface
internal import MetricsModel

/// Verifies successor objects before a recovery gives up the objects that they replace.
///
/// Each object is read whole, and only once.
struct SuccessorCheck {
    private let bucket: ManagedBucket
    /// The sizes of the complete objects that the catalog has never known.
    private let unknownSizes: [ByteString: Int]
    private var verified: Set<ByteString> = []

    init(_ bucket: ManagedBucket, unknown: [BucketListing.Block]) {
        self.bucket = bucket
        let sizes = unknown.compactMap { block in block.size.map { (ByteString(block.key), $0) } }
        unknownSizes = Dictionary(sizes) { first, _ in first }
    }

    /// - Throws: An error for which `concernsOneBlock` is true, if the object is lost or damaged.
    mutating func verify(_ block: BlockRecord) async throws {
        let key = ByteString(block.objectKey ?? "")
        guard !verified.contains(key) else { return }
        _ = try await bucket.verifiedBody(of: block)
        verified.insert(key)
    }

    /// Whether an object is intact and unknown to the catalog.
    ///
    /// Such an object stays in the bucket until a recovery adds it to the catalog.
    mutating func willBeEntered(_ key: String) async throws -> Bool {
        if verified.contains(ByteString(key)) { return true }
        do {
            guard let size = unknownSizes[ByteString(key)],
                let found = try await FoundBlock.read(
                    key,
                    size: size,
                    guessing: nil,
                    in: bucket.objects
                )
            else { return false }
            try await verify(found.block.record)
            return true
        } catch let error where error.concernsOneBlock {
            return false
        }
    }
}
