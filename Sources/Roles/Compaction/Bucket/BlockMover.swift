package import ClusterInterface
internal import MetricsModel

/// Moves the bytes of old blocks into a bucket and back.
///
/// Any number of movers may share a store, and each may die at any step. This is safe because a block's bytes are
/// removed from the database in the same transaction that records its verified object in the catalog. A sweep removes
/// uploads that are never recorded. A mover holds one block in memory.
package struct BlockMover: Sendable {
    /// An event during a pass.
    package enum Event: Sendable {
        case moved(BlockRecord)
        /// The block stays where it is; the pass continues with other blocks.
        case failed(BlockRecord, cause: String)
    }

    /// The result of a pass in either direction.
    package struct Report: Sendable, Equatable {
        package var moved = BlockTotal()
        package var failedCount = 0
    }

    private let uploader: BlockUploader

    private var bucket: ManagedBucket { uploader.bucket }
    private var catalog: any ObjectCatalog { bucket.catalog }

    package init(_ uploader: BlockUploader) { self.uploader = uploader }

    /// Moves to the bucket all blocks whose move is due; does nothing once an operator has moved blocks back to the
    /// database.
    ///
    /// - Throws: `StoreError`, `ObjectStoreError`, `BlockElsewhere` or ``NotOwner`` if the failure is not specific to
    ///   one block.
    package func moveDueBlocks(onEvent: (Event) -> Void) async throws -> Report {
        var report = Report()
        var failed: Set<BlockID> = []
        while true {
            let state = try await catalog.state()
            guard !state.isMovedBack else { return report }
            let due = try await catalog.blocksToMove(
                endingBy: bucket.settings.dueEnd(at: bucket.now()),
                limit: ManagedBucket.pageSize
            )
            let before = report.moved
            for block in due where !failed.contains(block.id) {
                let hasFailed = try await attempt(block, &report, onEvent) {
                    try await bucket.underLease("move/\(block.id)", of: block.tenant) { _ in
                        try await move(block, state.keys)
                    } ?? false
                }
                if hasFailed { failed.insert(block.id) }
            }
            guard due.count == ManagedBucket.pageSize, report.moved != before else { return report }
        }
    }

    /// Stops all moves, and brings the bytes of all blocks back into the database; their objects are released.
    ///
    /// - Throws: As ``moveDueBlocks(onEvent:)``. The next call resumes the work.
    package func moveAllBack(onEvent: (Event) -> Void) async throws -> Report {
        try await catalog.state().check(bucket.objects)
        try await catalog.setMovedBack(true)
        var report = Report()
        var last = ""
        while true {
            let blocks = try await catalog.movedBlocks(after: last, limit: ManagedBucket.pageSize)
            for block in blocks {
                _ = try await attempt(block, &report, onEvent) {
                    try await catalog.moveBack(block, body: bucket.verifiedBody(of: block))
                }
            }
            guard let key = blocks.last?.objectKey else { return report }
            last = key
        }
    }

    /// - Parameter move: Moves the block; returns false if there was nothing to move.
    /// - Returns: Whether the move has failed for a reason that concerns only this block.
    private func attempt(
        _ block: BlockRecord,
        _ report: inout Report,
        _ onEvent: (Event) -> Void,
        _ move: () async throws -> Bool
    ) async throws -> Bool {
        try Task.checkCancellation()
        do {
            guard try await move() else { return false }
            report.moved.add(block)
            onEvent(.moved(block))
            return false
        } catch let error where error.concernsOneBlock || Self.isLostLease(error) {
            report.failedCount += 1
            onEvent(.failed(block, cause: "\(error)"))
            return true
        }
    }

    private func move(_ block: BlockRecord, _ keys: ObjectKeys) async throws -> Bool {
        try await BucketOwner(bucket).require()
        try await uploader.probe(keys)
        let key = keys.key(for: block, random: bucket.random())
        guard try await catalog.beginMove(of: block, to: key) else { return false }
        // Read in pieces, so that no transaction is long and the block is in memory only once.
        var body: [UInt8] = []
        body.reserveCapacity(block.size)
        for piece in RangeRequests.plan([0..<block.size]).map(\.bytes) {
            body += try await catalog.readFromDatabase([BlockRead(block, ranges: [piece])])[0][0]
        }
        try block.verify(body, in: "the database")
        try await uploader.write(body, of: block, as: key)
        return try await catalog.finishMove(of: block, to: key, in: bucket.objects.location)
    }

    private static func isLostLease(_ error: any Error) -> Bool {
        if case StoreError.leaseLost = error { true } else { false }
    }
}
