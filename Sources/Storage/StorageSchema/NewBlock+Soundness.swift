package import ClusterInterface
internal import MetricsModel

extension NewBlock {
    /// Throws if the block's catalog record has an empty time range, or a size that differs from the size of the body.
    ///
    /// The size is not checked for a block that has been uploaded to the bucket.
    ///
    /// - Throws: ``StoreError/corrupt(_:)``.
    package func requireSoundness() throws(StoreError) {
        guard record.size == body.count || record.objectKey != nil, !record.range.isEmpty else {
            throw .corrupt(
                "block \(record.id) with \(body.count) bytes, \(record.size) expected, "
                    + "and times \(record.range)"
            )
        }
    }
}
