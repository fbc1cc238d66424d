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
    private var marks: RetirementMarks

    private var bucket: ManagedBucket { recovery.bucket }
    private var options: RecoveryOptions { recovery.options }

    init(
        _ recovery: CatalogRecovery,
        keys: ObjectKeys,
        deletions: RecoveredDeletions,
        report: RecoveryReport
    ) {
        self.recovery = recovery
        self.keys = keys
        self.deletions = deletions
        self.report = report
        marks = RetirementMarks(recovery.bucket.objects)
    }

    // MARK: Blocks of the catalog

    /// Applies the deletion requests that a restored database has lost to the blocks of its catalog, and records all
    /// requests that the database lacks.
    mutating func repeatDeletions(_ onProgress: CatalogRecovery.Progress) async throws {
        let lacking = deletions.all.filter { !$0.isKnown }
        report.deletionCount = lacking.count
        let repeated = lacking.filter(\.isRepeated)
        for tenant in Set(repeated.map(\.deletion.tenant)).sorted() {
            var done: Set<BlockID> = []
            // Repeat until no new blocks appear, because a compactor may replace a block meanwhile.
            while true {
                let blocks = try await recovery.store.blocks(of: tenant, overlapping: .all)
                    .filter { done.insert($0.id).inserted }
                guard !blocks.isEmpty else { break }
                try await noteRepeating(repeated.map(\.deletion), on: blocks)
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
                    // Skip a block with a retirement mark; `enterObjects` replaces it with its successors.
                    if let key = block.objectKey,
                        try await bucket.objects.has(ObjectKeys.retirement(of: key), size: 1)
                    {
                        continue
                    }
                    done.formUnion(try await repeatDeletions(on: block, where: \.isRepeated))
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

    /// Records a possible data loss for each repeated deletion that overlaps blocks stored after it was requested.
    ///
    /// Call it after each listing of the blocks, because servers keep storing new blocks during the recovery.
    private func noteRepeating(_ repeated: [SeriesDeletion], on blocks: [BlockRecord]) async throws
    {
        guard !options.isDryRun else { return }
        for deletion in repeated
        where blocks.contains(where: {
            $0.tenant == deletion.tenant && $0.range.overlaps(deletion.range)
        }) {
            try await bucket.catalog.noteRepeating(deletion)
        }
    }

    /// - Returns: The blocks that have replaced it.
    private mutating func repeatDeletions(
        on block: BlockRecord,
        where applies: (RecoveredDeletions.Found) -> Bool
    ) async throws -> [BlockID] {
        let unseen = deletions.unseen(by: block, try await description(of: block)).filter(applies)
            .map(\.deletion)
        guard !unseen.isEmpty else { return [] }
        guard !options.isDryRun else {
            report.rewrittenCount += 1
            return []
        }
        do {
            let children = try await stage(block, without: unseen) { [recovery] children, lease in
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
            let key = block.objectKey
        else { return }
        let successors = try await marks.successors(of: key) ?? []
        let isNew = successors.contains {
            ObjectKeys.block(in: $0).map { entered.contains($0.id) } ?? false
        }
        let isUndone =
            deletions.unseen(by: block, try await description(of: block)).contains(
                where: \.isUndone
            )
        // Keep a block that this run has added: it may have been moved back to the database, and then into a new
        // object.
        guard isNew, !isUndone, !entered.contains(block.id),
            try await isReplaced(key, of: block.tenant)
        else {
            _ = try await repeatDeletions(on: block) { !$0.isUndone }
            return
        }
        report.replacedCount += 1
        guard !options.isDryRun else { return }
        try await underLease(of: block.tenant) { [recovery] lease in
            do {
                try await recovery.store.replace(
                    [block],
                    with: [],
                    under: lease,
                    grace: recovery.settings.grace
                )
            } catch StoreError.notLive {}
        }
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
                // An upload that was running at the time of a backup may be the only copy of its samples.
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
        // Guessing the tenant reads an undescribed object in full, so read only one object at a time then.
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
                if options.undescribed == .discard || object.isRetired {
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
        if object.isRetired, try await isReplaced(object.key, of: record.tenant),
            !deletions.unseen(by: record, found.description).contains(where: \.isUndone)
        {
            return try await release(object, as: record)
        }
        try await add(found)
        entered.insert(record.id)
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
            children = try await stage(found.block.record, without: unseen) {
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
        if same == nil || lostKey != nil { report.add(record) } else { report.releasedCount += 1 }
        guard !options.isDryRun else { return }
        // If a deletion is undone, have the description rewritten; otherwise the next recovery would apply the
        // deletion.
        let isRight = found.isDescribed && !deletions.all.contains(where: \.isUndone)
        try await bucket.catalog.enter(found.block, isDescribed: isRight, insteadOf: lostKey)
    }

    /// Whether the catalog's object for the block is lost, or has more deletions left to apply than the found object.
    private func isOutdated(_ same: BlockRecord, by found: FoundBlock) async throws -> Bool {
        guard let key = same.objectKey else { return false }
        guard try await bucket.objects.has(key, size: same.size) else { return true }
        return deletions.unseen(by: same, try await description(of: same)).count
            > deletions.unseen(by: same, found.description).count
    }

    /// Releases or reports an object whose bytes or description are missing.
    private mutating func leave(_ object: BucketListing.Block) async throws {
        if object.isRetired || options.undescribed == .discard { return try await release(object) }
        guard object.size == nil else {
            report.undescribedCount += 1
            return
        }
        // Check directly that the object is missing: a service that lists keys in another order than S3 may list a
        // description apart from its object.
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

    // MARK: Steps

    private mutating func isReplaced(_ key: String, of tenant: TenantID) async throws -> Bool {
        try await marks.isReplaced(key) { [entered, store = recovery.store] successor in
            guard let (_, times, id) = ObjectKeys.block(in: successor) else { return false }
            if entered.contains(id) { return true }
            // It is not enough that the catalog knows the object: a backup from the middle of a merge has staged blocks
            // that will never become live.
            return try await store.blocks(of: tenant, overlapping: times).contains {
                $0.objectKey == successor
            }
        }
    }

    /// Writes a block again without deleted samples, and lets `replace` make the result live.
    ///
    /// - Returns: The new blocks; nil if the block loses nothing.
    private func stage(
        _ block: BlockRecord,
        without unseen: [SeriesDeletion],
        replace: @escaping @Sendable ([BlockRecord], Lease) async throws -> Void
    ) async throws -> [BlockRecord]? {
        let numbered = unseen.enumerated().map { index, deletion in
            var deletion = deletion
            deletion.number = Int64(index) + 1
            return deletion
        }
        let rules = try DeletionRules(numbered, parse: recovery.parse)
        return try await underLease(of: block.tenant) { [recovery] lease in
            var children: [BlockRecord] = []
            if !unseen.contains(where: { $0.removesAll(of: block) }) {
                let deletion = BlockDeletion(
                    store: recovery.store,
                    workers: recovery.workers,
                    settings: recovery.settings,
                    lease: lease
                )
                children = try await deletion.stage(block, without: rules, in: .block(seen: 0))
                    .children
            }
            guard children.reduce(0, { $0 + $1.sampleCount }) < block.sampleCount else {
                return nil
            }
            try await replace(children, lease)
            return children
        }
    }

    private func underLease<Value: Sendable>(
        of tenant: TenantID,
        _ work: @escaping @Sendable (Lease) async throws -> Value
    ) async throws -> Value {
        guard let value = try await bucket.underLease("recovery/blocks", of: tenant, work) else {
            throw RecoveryRefusal(
                description: "a recovery of tenant \(tenant) was stopped a moment ago; try again"
            )
        }
        return value
    }

    /// Reads a block's description; nil if the block is in the database, or the description is lost or damaged.
    private func description(of block: BlockRecord) async throws -> ObjectDescription? {
        guard let key = block.objectKey else { return nil }
        do {
            return try await bucket.objects.document(
                ObjectDescription.self,
                at: ObjectKeys.description(of: key)
            )
        } catch is DamagedDocument {
            return nil
        }
    }
}
