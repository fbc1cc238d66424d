internal import ClusterInterface
internal import MetricsModel

/// Finds the objects that may still have the samples of blocks that an operator has dropped.
///
/// An object may have become obsolete only because its samples were also in a block that was dropped later. So the
/// search ignores whether the catalog or a retirement mark calls an object obsolete. It returns each intact object that
/// is not live, belongs to the dropped block's tenant, and overlaps that block in time.
struct DroppedBlockSearch {
    private let recovery: CatalogRecovery
    private let losses: [DataLoss]

    /// Returns nil if there is nothing to search for, because no unacknowledged data loss was caused by a dropped
    /// block.
    init?(_ recovery: CatalogRecovery) async throws {
        self.recovery = recovery
        losses = try await recovery.store.unacknowledgedLosses().filter {
            $0.cause == .blockDropped
        }
        if losses.isEmpty { return nil }
    }

    /// Returns the block in an object, if it overlaps a dropped block, is intact, and is not live.
    func block(in object: BucketListing.Block) async throws -> FoundBlock? {
        do {
            return try await verifiedBlock(in: object)
        } catch let error where error.concernsOneBlock {
            // Ignore a damaged object. It is either obsolete or the dropped block itself, whose loss is already
            // recorded.
            return nil
        }
    }

    private func verifiedBlock(in object: BucketListing.Block) async throws -> FoundBlock? {
        guard let size = object.size, let times = ObjectKeys.block(in: object.key)?.times,
            losses.contains(where: { $0.range.overlaps(times) }),
            try await !recovery.isLive(object.key),
            let found = try await FoundBlock.read(
                object.key,
                size: size,
                guessing: nil,
                in: recovery.bucket.objects
            )
        else { return nil }
        let record = found.block.record
        guard losses.contains(where: { $0.affects(record.tenant, in: record.range) }) else {
            return nil
        }
        _ = try await recovery.bucket.verifiedBody(of: record)
        return found
    }
}
