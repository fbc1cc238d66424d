internal import ClusterInterface
internal import MetricsModel

/// The steps of one recovery that change the catalog; a dry run only counts.
struct RecoveryRun {
    private let recovery: CatalogRecovery
    private let keys: ObjectKeys
    private let deletions: RecoveredDeletions
    private(set) var report: RecoveryReport
    /// The blocks that this run has added to the catalog, whole or without their deleted samples.
    private var entered: Set<BlockID> = []
    /// The keys of the objects that this run has added to the catalog although they have retirement marks.
    private(set) var enteredMarked: Set<ByteString> = []
    /// The blocks of the catalog that this run has retired, or that a dry run would have retired.
    private(set) var retired: Set<BlockID> = []
    private let marks: RetirementMarks
    private var successors: SuccessorCheck

    private var bucket: ManagedBucket { recovery.bucket }
    private var options: RecoveryOptions { recovery.options }
    private var rewriter: BlockRewriter { BlockRewriter(recovery: recovery) }

    init(
        _ recovery: CatalogRecovery,
        keys: ObjectKeys,
        deletions: RecoveredDeletions,
        marks: RetirementMarks,
        successors: SuccessorCheck,
        report: RecoveryReport
    ) {
        self.recovery = recovery
        self.keys = keys
        self.deletions = deletions
        self.report = report
        self.marks = marks
        self.successors = successors
    }

    // MARK: Blocks of the catalog

    /// Reapplies the deletion requests that a restored database has lost, and records all requests that the database
    /// lacks.
    ///
    /// The lost requests are applied to the blocks that are already in the catalog. This step has to process all of
    /// these blocks, because servers assume that a recorded request has been applied to all live blocks.
    mutating func repeatDeletions(_ onProgress: CatalogRecovery.Progress) async throws {
        let lacking = deletions.all.filter { !$0.isKnown }
        report.deletionCount = lacking.count
        let repeated = lacking.filter(\.isRepeated)
        var notice = RepeatedDeletionNotice(recovery)
        // Announce the possible data losses of all tenants first. An announcement waits until queries warn of the
        // losses, and this way the recovery does not wait once for each tenant.
        try await notice.announce(repeated.map(\.deletion))
        for (tenant, own) in Dictionary(grouping: repeated.map(\.deletion), by: \.tenant)
            .sorted(by: { $0.key < $1.key })
        {
            var done: Set<BlockID> = []
            // Repeat until no new blocks appear, because a compactor may replace a block meanwhile.
            while true {
                let blocks = try await recovery.store.blocks(of: tenant, overlapping: .all)
                    .filter { done.insert($0.id).inserted }
                guard !blocks.isEmpty else { break }
                // Announce again after each listing, because servers keep storing new blocks during the recovery.
                try await notice.announce(
                    own.filter { deletion in blocks.contains { $0.range.overlaps(deletion.range) } }
                )
                for (index, block) in blocks.enumerated() {
                    onProgress(
                        0,
                        "deletions of tenant \(tenant), block \(index + 1) of \(blocks.count)"
                    )
                    guard
                        deletions.unseen(by: block, nil).contains(
                            where: \.isRepeated
                        )
                    else { continue }
                    if try await retireBeforeSuccessors(block) { continue }
                    done.formUnion(try await repeatDeletions(on: block))
                }
            }
        }
        guard !options.isDryRun else { return }
        for found in lacking {
            var deletion = found.deletion
            if found.isUndone { deletion.phase = .ordered }
            try await bucket.catalog.noteRecovered(deletion)
        }
    }

    /// Retires a block instead of rewriting it, if the bucket has intact successors of the block that the recovery will
    /// add later.
    ///
    /// Until the successors are added, queries warn that the bucket has objects that the catalog does not know.
    private mutating func retireBeforeSuccessors(_ block: BlockRecord) async throws -> Bool {
        var check = successors
        defer { successors = check }
        let isReplaced = try await marks.isReplaced(block.objectKey ?? "") {
            [recovery] key in
            guard ObjectKeys.block(in: key)?.id != block.id else { return false }
            return try await recovery.isLive(key) ? true : check.willBeEntered(key)
        }
        guard isReplaced else { return false }
        let unseen = try await unseen(by: block)
        guard unseen.contains(where: \.isRepeated), !unseen.contains(where: \.isUndone) else {
            return false
        }
        try await retire(block)
        return true
    }

    /// - Returns: The IDs of the blocks that have replaced `block`.
    private mutating func repeatDeletions(on block: BlockRecord) async throws -> [BlockID] {
        let unseen = try await unseen(by: block).filter(\.isRepeated).map(\.deletion)
        guard !unseen.isEmpty else { return [] }
        guard !options.isDryRun else {
            report.rewrittenCount += 1
            return []
        }
        do {
            let children = try await rewriter.stage(block, without: unseen) {
                [recovery] children, lease in
                try await recovery.store.replace(
                    [block],
                    with: children,
                    under: lease,
                    grace: recovery.settings.grace
                )
            }
            if children != nil { report.rewrittenCount += 1 }
            return children?.map(\.id) ?? []
        } catch StoreError.notLive {
            return []
        } catch let error where error.concernsOneBlock {
            throw RecoveryRefusal(
                description:
                    "a deletion cannot be repeated: \(error); put the block back or drop it, and try again"
            )
        }
    }

    /// Retires a block of the catalog whose object is marked as retired, if this run has added its successors.
    private mutating func retireIfReplaced(_ block: BlockRecord) async throws {
        let live = try await recovery.store.blocks(of: block.tenant, overlapping: block.range)
        guard let block = live.first(where: { $0.objectKey == block.objectKey }),
            let key = block.objectKey, !retired.contains(block.id)
        else { return }
        let isNew = marks.successors(of: key).contains {
            ObjectKeys.block(in: $0).map { entered.contains($0.id) } ?? false
        }
        // Do not retire a block that this run has added, because the block may be its own successor. That happens if
        // the block was moved back to the database, and was later moved to the bucket again as a new object.
        guard isNew, !entered.contains(block.id), try await isReplaced(key),
            try await !unseen(by: block).contains(where: \.isUndone)
        else { return }
        try await retire(block)
    }

    private mutating func retire(_ block: BlockRecord) async throws {
        retired.insert(block.id)
        report.replacedCount += 1
        if !options.isDryRun { try await rewriter.retire(block) }
    }

    // MARK: Objects

    /// Adds the live objects to the catalog first, and then handles the retired objects that they replaced.
    ///
    /// - Parameter count: The approximate number of blocks in the bucket listing, for progress reports.
    mutating func enterObjects(of count: Int, _ onProgress: CatalogRecovery.Progress) async throws {
        var marked: [BlockRecord] = []
        for isRetired in [false, true] {
            var (listing, passed) = (BucketListing(bucket.objects), 0)
            while let page = try await listing.next() {
                let own = page.blocks.filter {
                    keys.owns(store: $0.store) && $0.isRetired == isRetired
                }
                let sorted = try await BucketSurvey.sort(own, by: bucket.catalog)
                if isRetired { marked += sorted.named.map(\.record) }
                // Also add the objects whose upload the catalog lists as unfinished. An upload that was running when
                // the backup was made may be the only copy of its samples.
                let lacking = sorted.unknown + sorted.uploaded
                for first in stride(from: 0, to: lacking.count, by: 16) {
                    try await enter(lacking[first...].prefix(16))
                    let share = min(1, Double(passed + first) / Double(max(1, count)))
                    onProgress(
                        isRetired ? 0.9 + share / 10 : share * 0.9,
                        "\(report.entered.count) blocks entered"
                    )
                }
                passed += page.blocks.count
            }
        }
        for block in marked { try await retireIfReplaced(block) }
    }

    /// Adds obsolete objects to the catalog if they may still hold the samples of blocks that an operator has dropped.
    ///
    /// These objects may also duplicate samples of live blocks. Compaction later merges the duplicates.
    mutating func enterCopies(
        foundBy search: DroppedBlockSearch,
        _ onProgress: CatalogRecovery.Progress
    ) async throws {
        var listing = BucketListing(bucket.objects)
        while let page = try await listing.next() {
            for object in page.blocks where keys.owns(store: object.store) {
                onProgress(1, "looking for copies of dropped blocks")
                guard let found = try await search.block(in: object) else { continue }
                if object.isRetired { enteredMarked.insert(ByteString(object.key)) }
                if entered.insert(found.block.record.id).inserted { try await add(found) }
            }
        }
    }

    private mutating func enter(_ listed: ArraySlice<BucketListing.Block>) async throws {
        let guessed = options.undescribed == .enter ? options.tenants : nil
        let read: @Sendable (BucketListing.Block) async throws -> Result<FoundBlock?, any Error> = {
            [objects = bucket.objects] listed in
            do {
                guard let size = listed.size else { return .success(nil) }
                return .success(
                    try await FoundBlock.read(
                        listed.key,
                        size: size,
                        guessing: guessed,
                        in: objects
                    )
                )
            } catch let error where error.concernsOneBlock {
                return .failure(error)
            }
        }
        // If tenants are guessed, read only one object at a time, because guessing reads an undescribed object in full.
        var results = guessed == nil ? try await listed.mapTogether(read)[...] : []
        for object in listed {
            do {
                let result =
                    if let first = results.popFirst() { first } else { try await read(object) }
                try await enter(object, try result.get())
            } catch StoreError.corrupt(let cause) {
                // The object may be intact and the only copy of its samples, so it must not be released.
                report.fail("the database refuses \(object.key): \(cause)")
                report.refusedCount += 1
            } catch let error where error.concernsOneBlock {
                if try await isDispensable(object) {
                    try await release(object)
                } else {
                    report.fail("\(error)")
                }
            }
        }
    }

    private mutating func enter(_ object: BucketListing.Block, _ found: FoundBlock?) async throws {
        guard let found else { return try await leave(object) }
        let record = found.block.record
        if object.isRetired, try await isReplaced(object.key),
            !deletions.unseen(by: record, found.description).contains(where: \.isUndone)
        {
            return try await release(object, as: record)
        }
        if marks.isSuccessor(object.key) { try await successors.verify(record) }
        try await add(found)
        entered.insert(record.id)
        if object.isRetired { enteredMarked.insert(ByteString(object.key)) }
    }

    /// Adds a block to the catalog, without the samples that were deleted since it was written.
    private mutating func add(_ original: FoundBlock) async throws {
        var found = original
        let record = found.block.record
        let stored = try await bucket.catalog.deletions(of: record.tenant, overlapping: .all)
        let (unseen, seen) = deletions.toApply(to: found, stored: stored)
        found.block.record.deletionsSeen = seen
        var children: [BlockRecord]?
        if !unseen.isEmpty, !options.isDryRun {
            children = try await rewriter.stage(found.block.record, without: unseen) {
                [catalog = bucket.catalog] children, _ in
                try await catalog.release(record, for: children)
            }
        }
        if children != nil || options.isDryRun && !unseen.isEmpty { report.rewrittenCount += 1 }
        if let children {
            for child in children { report.add(child) }
            return
        }
        let same = try await bucket.catalog.currentRecords(of: [record]).first
        var lostKey: String?
        if let same, try await isOutdated(same, by: found) { lostKey = same.objectKey }
        var isDuplicate = same != nil && lostKey == nil
        if isDuplicate {
            isDuplicate = try await recovery.store.blocks(
                of: record.tenant,
                overlapping: record.range
            )
            .contains { $0.id == record.id }
        }
        if isDuplicate { report.releasedCount += 1 } else { report.add(record) }
        guard !options.isDryRun else { return }
        // If this recovery undoes a deletion, enter the block as undescribed, so that its description is written again.
        // With the old description, the next recovery would apply the undone deletion.
        let isRight = found.isDescribed && !deletions.all.contains(where: \.isUndone)
        try await bucket.catalog.enter(found.block, isDescribed: isRight, insteadOf: lostKey)
    }

    /// Whether the object of the catalog's block `same` is lost, or has more deletions left to apply than the object in
    /// `found`.
    private func isOutdated(_ same: BlockRecord, by found: FoundBlock) async throws -> Bool {
        guard let key = same.objectKey else { return false }
        guard try await bucket.objects.has(key, size: same.size) else { return true }
        return try await unseen(by: same).count
            > deletions.unseen(by: same, found.description).count
    }

    /// Releases or reports an object whose bytes or description are missing.
    private mutating func leave(_ object: BucketListing.Block) async throws {
        if try await isDispensable(object) { return try await release(object) }
        guard object.size == nil else {
            report.undescribedCount += 1
            return
        }
        // Ask the bucket directly whether the object is missing. A service that lists keys in a different order than S3
        // may list a description separately from its object.
        guard try await !bucket.objects.has(object.key, size: 1) else { return }
        report.fail("the bucket has the description of \(object.key), but the object is lost")
    }

    private mutating func release(
        _ object: BucketListing.Block,
        as record: BlockRecord? = nil
    ) async throws {
        guard let (_, times, id) = ObjectKeys.block(in: object.key) else { return }
        var record = record ?? BlockRecord(id, of: .anonymous, range: times)
        record.objectKey = object.key
        if object.size != nil { report.releasedCount += 1 }
        if !options.isDryRun { try await bucket.catalog.release(record, for: []) }
    }

    // MARK: Look-ups

    /// Whether the recovery may release an object that it cannot read, without reporting it.
    private func isDispensable(_ object: BucketListing.Block) async throws -> Bool {
        if options.undescribed == .discard { return true }
        guard object.isRetired else { return false }
        // A sweep removes the bytes of an object first, and its retirement mark last. So a mark without bytes is the
        // remainder of an interrupted removal.
        if object.size == nil { return true }
        let times = ObjectKeys.block(in: object.key)?.times ?? .all
        if deletions.all.contains(where: { $0.isUndone && $0.deletion.range.overlaps(times) }) {
            return false
        }
        return try await isReplaced(object.key)
    }

    private func isReplaced(_ key: String) async throws -> Bool {
        try await marks.isReplaced(key) { successor in
            if let id = ObjectKeys.block(in: successor)?.id, entered.contains(id) { return true }
            return try await recovery.isLive(successor)
        }
    }

    /// The requests in the bucket that may not have been applied to a block of the catalog.
    ///
    /// If the block is stored in the database, or its description is lost or damaged, all requests that overlap it are
    /// returned.
    private func unseen(by block: BlockRecord) async throws -> [RecoveredDeletions.Found] {
        guard let key = block.objectKey else { return deletions.unseen(by: block, nil) }
        do {
            let description = try await bucket.objects.document(
                ObjectDescription.self,
                at: ObjectKeys.description(of: key)
            )
            return deletions.unseen(by: block, description)
        } catch is DamagedDocument {
            return deletions.unseen(by: block, nil)
        }
    }
}
