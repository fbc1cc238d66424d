package import ClusterInterface
internal import MetricsModel

extension NewBlock {
    /// Throws if the block's catalog record is inconsistent with its bytes.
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
