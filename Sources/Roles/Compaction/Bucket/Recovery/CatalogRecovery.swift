package import ClusterInterface
internal import MetricsModel

/// Adds the objects of a bucket to a catalog that lacks them; `docs/design/bucket.md` has the reasons.
///
/// It can run beside servers, and can safely be stopped and repeated. A block never becomes live if it contains samples
/// that the bucket or the database records as deleted. A block is never retired before its successors are live or
/// verified.
package struct CatalogRecovery: Sendable {
    /// Receives the progress: a fraction from 0 to 1, and a description.
    package typealias Progress = @Sendable (Double, String) -> Void

    let bucket: ManagedBucket
    let store: any BlockMaintenance & DeletionStore & DataLossStore
    let workers: any WorkerPool
    let settings: CompactionSettings
    let parse: @Sendable (String) throws -> [LabelMatcher]
    let options: RecoveryOptions
    let awaitLossWarnings: @Sendable () async throws -> Void

    /// - Parameter awaitLossWarnings: Returns once all queriers have read the losses that were recorded before the call.
    package init(
        _ bucket: ManagedBucket,
        store: any BlockMaintenance & DeletionStore & DataLossStore,
        workers: any WorkerPool,
        settings: CompactionSettings,
        deletions: DeletionSupport,
        options: RecoveryOptions,
        awaitLossWarnings: @escaping @Sendable () async throws -> Void
    ) {
        self.bucket = bucket
        self.store = store
        self.workers = workers
        var settings = settings
        // Do not wait until the database owns the bucket. The operator needs the samples now, and a restored database
        // rarely becomes the owner at once.
        settings.uploader = BlockUploader(bucket, isRecovery: true)
        self.settings = settings
        parse = deletions.parse
        self.options = options
        self.awaitLossWarnings = awaitLossWarnings
    }

    /// - Throws: ``RecoveryRefusal``, `StoreError`, `ObjectStoreError`, `BlockElsewhere`.
    package func run(onProgress: @escaping Progress = { _, _ in }) async throws -> RecoveryReport {
        guard !options.isDryRun else { return try await recover(onProgress) }
        guard
            let report = try await bucket.underLease(
                "recovery",
                { _ in try await recover(onProgress) }
            )
        else {
            throw RecoveryRefusal(
                description:
                    "another process recovers the catalog, or was killed while it did; "
                    + "try again in \(settings.leaseDuration.components.seconds) s"
            )
        }
        return report
    }

    /// Whether a live block refers to an object.
    ///
    /// It is not enough that the catalog knows the object. A backup that was made during a merge contains staged
    /// blocks, which will never become live.
    func isLive(_ key: String) async throws -> Bool {
        guard let block = try await bucket.catalog.lookUp([key]).named.first else { return false }
        return try await store.blocks(of: block.tenant, overlapping: block.range)
            .contains { $0.objectKey == key }
    }

    private func recover(_ onProgress: @escaping Progress) async throws -> RecoveryReport {
        let state = try await bucket.catalog.state()
        try await state.check(bucket.objects)
        var (listing, survey) = (BucketListing(bucket.objects), BucketSurvey(bucket, state))
        var (marked, unknown) = ([BucketListing.Block](), [BucketListing.Block]())
        var present: Set<ByteString> = []
        while let page = try await listing.next() {
            present.formUnion(page.blocks.filter { $0.size != nil }.map { ByteString($0.key) })
            unknown += try await survey.add(page).unknown
            marked += page.blocks.filter(\.isRetired)
            onProgress(0, "\(survey.blockCount) objects listed")
        }
        _ = try await survey.finish()
        guard survey.blockCount > 0 || !survey.deletions.isEmpty || options.source == .none else {
            throw RecoveryRefusal(
                description:
                    "\(bucket.objects.location) has no blocks; check the bucket and the prefix in store.objects"
            )
        }
        var report = RecoveryReport()
        let keys = try chooseKeys(survey, state, &report)
        let deletions = try await RecoveredDeletions(
            survey,
            of: keys,
            ownKeys: state.keys,
            options,
            in: bucket
        )
        try await recoverRetentions(survey, of: keys, &report)
        onProgress(0, "reading \(marked.count) retirement marks")
        let marks = try await RetirementMarks(
            of: marked.filter { keys.owns(store: $0.store) }.map(\.key),
            in: bucket.objects
        )
        var run = RecoveryRun(
            self,
            keys: keys,
            deletions: deletions,
            marks: marks,
            successors: SuccessorCheck(
                bucket,
                unknown: unknown.filter { marks.isSuccessor($0.key) }
            ),
            report: report
        )
        if !options.isDryRun, keys == state.keys { try await reclaim(state) }
        try await run.repeatDeletions(onProgress)
        // Adopt the other store's object keys only after `repeatDeletions`. Otherwise a recovery that is interrupted
        // and run again would mistake the other store's deletion requests for this store's.
        if !options.isDryRun, keys != state.keys { try await adopt(keys) }
        try await run.enterObjects(of: survey.blockCount, onProgress)
        let search = try await DroppedBlockSearch(self)
        if let search { try await run.enterCopies(foundBy: search, onProgress) }
        report = run.report
        report.missingCount = try await countMissingObjects(listed: present, retired: run.retired)
        guard !options.isDryRun else { return report }
        try await bucket.catalog.finishRecovery(
            leaving: BucketSurvey.unknownObjects(in: bucket, pages: .max)
        )
        guard !bucket.settings.isReadOnly else { return report }
        // The recovered blocks stay usable if the owner mark cannot be written; servers try again.
        report.right = try? await BucketOwner(bucket).claim()
        if case .copy = report.right { return report }
        let undone = deletions.broughtBack
        if !undone.isEmpty || search != nil {
            try await revokeMarks(of: marked.map(\.key), entered: run.enteredMarked)
        }
        if !undone.isEmpty {
            try await BucketDescriber(bucket).describeAsUnconfirmed(undone, areUndone: true)
        }
        return report
    }

    /// Counts the live blocks of the catalog whose objects the bucket lacks.
    ///
    /// - Parameters:
    ///   - listed: The keys of the objects that the bucket had when the recovery began.
    ///   - retired: The blocks that the recovery has retired, or that a dry run would have retired.
    private func countMissingObjects(
        listed: Set<ByteString>,
        retired: Set<BlockID>
    ) async throws -> Int {
        var (count, last) = (0, "")
        while true {
            let page = try await bucket.catalog.movedBlocks(
                after: last,
                limit: ManagedBucket.pageSize
            )
            for block in page where !retired.contains(block.id) {
                guard let key = block.objectKey, !listed.contains(ByteString(key)),
                    try await isLive(key),
                    try await !bucket.objects.has(key, size: block.size)
                else { continue }
                count += 1
            }
            guard let next = page.last?.objectKey else { return count }
            last = next
        }
    }

    /// Revokes the retirement marks of the objects that are live or were just added to the catalog.
    ///
    /// The next recovery would skip an object that is still marked, although the successors that its mark names may
    /// lack some of its samples.
    ///
    /// The bucket may not allow deleting a mark. So each mark is overwritten with a mark that names the object as its
    /// own successor.
    private func revokeMarks(of keys: [String], entered: Set<ByteString>) async throws {
        for key in keys where try await entered.contains(ByteString(key)) ? true : isLive(key) {
            let mark = RetirementMark(successors: [key])
            try await bucket.objects.put(mark.bytes, as: ObjectKeys.retirement(of: key))
        }
    }

    /// Records in the catalog which retention policies have removed series, so that responses computed from the
    /// remaining series still carry a warning.
    private func recoverRetentions(
        _ survey: BucketSurvey,
        of keys: ObjectKeys,
        _ report: inout RecoveryReport
    ) async throws {
        for (store, key) in survey.retentions where keys.owns(store: store) {
            do {
                let applied = try await bucket.objects.document(AppliedRetention.self, at: key)
                if let applied, !options.isDryRun {
                    try await bucket.catalog.addDescribed(applied)
                }
            } catch let error as DamagedDocument {
                let effect =
                    "\(error); without it, error budgets do not warn about series that a retention rule has removed"
                if options.undescribed == .discard {
                    report.skippedRetentions.append(effect)
                } else {
                    report.fail(effect)
                }
            }
        }
    }

    /// Chooses the object keys that this database uses after the recovery.
    private func chooseKeys(
        _ survey: BucketSurvey,
        _ state: BucketState,
        _ report: inout RecoveryReport
    ) throws -> ObjectKeys {
        let heirs = survey.others.filter { survey.heir(of: $0).name == $0.name }
        let gone = heirs.filter { !survey.isNeighbour($0) }
        var chosen: BucketSurvey.OtherStore?
        switch options.source {
        case .none: break
        case .predecessor: chosen = gone.count == 1 && survey.own.times == nil ? gone[0] : nil
        case .store(let name) where state.keys.owns(store: name): break
        case .store(let name):
            guard let other = survey.others.first(where: { $0.name == name }) else {
                let names = ([state.keys.store] + heirs.map(\.name)).joined(separator: ", ")
                throw RecoveryRefusal(
                    description:
                        "the bucket has no blocks of the store \(name); stores are \(names)"
                )
            }
            chosen = survey.heir(of: other)
        }
        report.otherStores = (chosen == nil && state.movedBlock == nil ? heirs : gone).map(\.name)
            .filter { $0 != chosen?.name }
        guard let chosen else { return state.keys }
        if survey.isNeighbour(chosen), let mark = chosen.mark, state.now - mark.time < mark.silence,
            !bucket.settings.isReadOnly
        {
            throw RecoveryRefusal(
                description:
                    "the database of the store \(chosen.name) used the bucket \((state.now - mark.time) / 1000) s "
                    + "ago; stop it first, or set objects.move and objects.remove to false to only read its objects"
            )
        }
        report.adoptedStore = chosen.name
        let former = Set(
            ((chosen.mark?.formerStores ?? []) + state.keys.formerStores + [state.keys.store]).map {
                ByteString($0)
            }
        )
        return ObjectKeys(store: chosen.name, formerStores: former.map(\.description).sorted())
    }

    /// Lets a restored database take back the bucket that it owned before the restore.
    private func reclaim(_ state: BucketState) async throws {
        let owner = BucketOwner(bucket)
        guard !bucket.settings.isReadOnly else { return }
        // Do not reclaim the bucket if this database has seen another database renew the owner mark (`.rival`). That
        // proves that this database is a copy, even if the other database is down now.
        let right = try await owner.right(in: state)
        guard right != .owner, right != .copy(.rival) else { return }
        try await owner.succeed(to: state.keys)
    }

    private func adopt(_ keys: ObjectKeys) async throws {
        guard bucket.settings.isReadOnly else {
            return try await BucketOwner(bucket).succeed(to: keys)
        }
        try await bucket.catalog.adoptKeys(keys, location: bucket.objects.location, ownership: "")
    }
}
