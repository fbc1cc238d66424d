package import ClusterInterface
internal import MetricsModel
internal import Synchronization

/// Uploads blocks to the bucket, verifies the uploads, and writes an ``ObjectDescription`` for each.
///
/// Before it uploads, it tests that the bucket works.
package final class BlockUploader: Sendable {
    /// Where the samples of a new block come from.
    package enum Source {
        /// The samples come from blocks in the database; if the upload fails, the new block is stored in the database
        /// too.
        case database
        /// The samples come from existing blocks, of which at least one is in the bucket.
        case bucket
        case `import`
    }

    private struct State {
        var isProbed = false
        /// The key of a probe object that could not be deleted; the next probe reuses it, so that none pile up.
        var leftProbe: String?
        /// When an upload last failed, in milliseconds since the Unix epoch.
        var failedAt = Int64.min
    }

    package let bucket: ManagedBucket
    private let isRecovery: Bool
    private let state = Mutex(State())

    /// How long optional uploads are skipped after a failure, in milliseconds.
    private static let pause: Int64 = 60_000

    /// - Parameter isRecovery: Whether the uploader works for a recovery. A recovery stores a new block in the database
    ///   in two additional cases. The first is that the catalog already lists the block. The second is that the block
    ///   was made from blocks in the bucket, and the database is still waiting to become the bucket's owner. Outside a
    ///   recovery, ``place(_:from:)`` throws ``NotOwner`` in the second case.
    package init(_ bucket: ManagedBucket, isRecovery: Bool = false) {
        self.bucket = bucket
        self.isRecovery = isRecovery
    }

    /// Tests the bucket by writing, reading, listing and deleting a small object.
    ///
    /// The test is skipped if it has already succeeded since the last failure.
    ///
    /// - Throws: `ObjectStoreError` with the step that has failed.
    package func probe(_ keys: ObjectKeys) async throws {
        guard !state.withLock(\.isProbed) else { return }
        let objects = bucket.objects
        let key = state.withLock { $0.leftProbe.take() } ?? keys.probe(random: bucket.random())
        let bytes = Array(key.utf8)
        var step = "write"
        do {
            try await objects.put(bytes, as: key)
            step = "read"
            var isRight = try await objects.read(key, range: 0..<bytes.count, for: nil) == bytes
            if isRight {
                step = "list"
                isRight = try await objects.list(prefix: key, from: nil).objects.map(\.key) == [key]
            }
            guard isRight else {
                throw ObjectStoreError(
                    .refused,
                    at: objects.location,
                    cause: "the response lacks what was written"
                )
            }
            step = "delete"
            if bucket.settings.removesObjects { try await objects.delete([key]) }
        } catch var error as ObjectStoreError {
            if step == "read" || step == "list" { try? await objects.delete([key]) }
            if step == "delete", error.kind == .refused { state.withLock { $0.leftProbe = key } }
            if error.kind == .missing { error.kind = .refused }
            error.cause = "a probe cannot \(step) \(key): \(error.cause)"
            throw error
        }
        state.withLock { $0.isProbed = true }
    }

    /// Uploads a new block if it is old enough to belong in the bucket.
    ///
    /// - Returns: The block with the key of its object, or the unchanged block if it is to be stored in the database.
    /// - Throws: `StoreError`. Unless `source` is `.database`, it also throws the errors of the bucket and
    ///   ``NotOwner``.
    package func place(_ block: NewBlock, from source: Source) async throws -> NewBlock {
        // A restored catalog may already contain a block with the same bytes. That block's object may have been retired
        // or removed after the backup was made. The new block must not depend on that object, so store the bytes in the
        // database.
        if isRecovery, let same = try await bucket.catalog.currentRecords(of: [block.record]).first
        {
            _ = try await bucket.catalog.moveBack(same, body: block.body)
        }
        let now = bucket.now()
        guard bucket.settings.movesBlocks, block.record.range.end <= bucket.settings.dueEnd(at: now)
        else {
            return block
        }
        guard source == .database else {
            return try await upload(block, from: source)
        }
        // A failure far in the future means that the clock was set back, and must not prolong the pause.
        let failedAt = state.withLock(\.failedAt)
        let isPaused = failedAt >= now - Self.pause && failedAt <= now + Self.pause
        guard block.record.level >= CompactionPlan.dayLevel, !isPaused else { return block }
        do {
            return try await upload(block, from: source)
        } catch let error where !(error is StoreError || error is CancellationError) {
            // Store the block in the database instead; `BlockMover` will hit the same failure and report it.
            state.withLock { $0.failedAt = bucket.now() }
            return block
        }
    }

    /// Stores a block's object, verifies it and writes its description; the upload must have been announced in the
    /// catalog.
    func write(_ body: [UInt8], of block: BlockRecord, as key: String) async throws {
        do {
            try await bucket.objects.put(body, as: key)
            for piece in RangeRequests.plan([0..<block.size]).map(\.bytes) {
                guard try await bucket.objects.read(key, range: piece, for: nil)[...] == body[piece]
                else {
                    throw CompactionError.damaged(
                        block: block.id,
                        cause: "the bucket returns other bytes than were uploaded as \(key)"
                    )
                }
            }
        } catch {
            state.withLock { $0.isProbed = false }
            throw error
        }
        // The description is written last, so that an object with a description is known to be complete.
        try await BucketDescriber(bucket).describe(block, as: key)
    }

    private func upload(_ block: NewBlock, from source: Source) async throws -> NewBlock {
        let state = try await bucket.catalog.state()
        // A block that is already in the catalog keeps its stored bytes, so it needs no upload.
        guard !state.isMovedBack,
            try await bucket.catalog.currentRecords(of: [block.record]).isEmpty
        else {
            return block
        }
        switch try await BucketOwner(bucket).claim() {
        case .owner: break
        case .waiting(let time) where source == .bucket && !isRecovery:
            throw NotOwner(.waiting(milliseconds: time))
        case .waiting, .copy: return block
        }
        try await probe(state.keys)
        var block = block
        block.record.deletionsSeen = block.deletionsSeen ?? block.record.deletionsSeen
        let key = state.keys.key(for: block.record, random: bucket.random())
        try await bucket.catalog.beginUpload(of: block.record, to: key, isImport: source == .import)
        try await write(block.body, of: block.record, as: key)
        block.record.objectKey = key
        return block
    }
}
