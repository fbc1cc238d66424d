package import ClusterInterface
internal import MetricsModel

/// Compares the bucket with the catalog, and removes the objects that the catalog has released.
///
/// An object is deleted only when ``MovingSettings/keepingTime`` has passed since its release, so a database backup up
/// to that age references only objects that exist. Release times are in the database, and restoring a backup brings
/// back outdated release times. To detect a restore, each sweep writes its random name to the bucket. If the next sweep
/// finds a name that its database does not know, it resets the release times.
package struct BucketSweep: Sendable {
    /// The result of a sweep; its counts refer to the objects that hold blocks.
    package struct Report: Sendable, Equatable {
        /// The number of listed objects of this store.
        package var listed = 0
        /// The number of listed objects that no block of the catalog refers to, counted before any removal.
        package var unnamed = 0
        package var removed = 0
        package var result = SweepResult()
        /// The database's right to the bucket; only the owner writes or removes anything.
        package var right = BucketRight.owner
        /// Whether the release times were reset, because the database does not know the last sweep of the bucket.
        package var isRestarted = false

        /// The explanation of ``isRestarted`` for operators.
        package static let restartReason =
            "the database was restored, or a copy of it uses the same bucket; "
            + "the keeping time of unnamed objects begins anew"
    }

    /// The differences between the bucket and the catalog that need repair.
    private struct Repairs {
        var undescribed: [BlockRecord] = []
        /// The retirement marks of objects that the catalog still refers to.
        var staleMarks: [String] = []
    }

    private let bucket: ManagedBucket

    private var catalog: any ObjectCatalog { bucket.catalog }

    package init(_ bucket: ManagedBucket) { self.bucket = bucket }

    /// - Parameter onlyIfDue: Whether to skip the sweep unless it is due; see ``MovingSettings/sweepInterval``.
    /// - Returns: nil if the sweep is not due, or if another process is sweeping.
    /// - Throws: `StoreError`, `ObjectStoreError`, `BlockElsewhere`.
    package func run(onlyIfDue: Bool) async throws -> Report? {
        if onlyIfDue, try await !isDue(catalog.state()) { return nil }
        return try await bucket.underLease("sweep") { _ -> Report? in
            let state = try await catalog.state()
            if onlyIfDue, try await !isDue(state) { return nil }
            do {
                return try await sweep(state, isReadOnly: bucket.settings.isReadOnly)
            } catch let error as ObjectStoreError
                where state.awaitsFirstSweep && !bucket.settings.isReadOnly
            {
                // Retry the sweep read-only, in case the bucket refuses only writes. This matters because queries carry
                // a warning until a sweep has finished.
                _ = try? await sweep(state, isReadOnly: true)
                throw error
            }
        } ?? nil
    }

    private func isDue(_ state: BucketState) async throws -> Bool {
        if state.awaitsFirstSweep || mayHaveMetNeighbour(state) { return true }
        guard !bucket.settings.isReadOnly else { return false }
        if bucket.settings.isSweepDue(state) { return true }
        // Sweep again once the database has become the owner, because only the owner's sweeps remove objects. The first
        // sweep after a restart may run before the database owns the bucket again. Without a second sweep, a database
        // that restarts every day would never remove an object.
        return try await state.isSweptByOwner
            ? false : BucketOwner(bucket).right(in: state) == .owner
    }

    /// Whether the last sweep found unknown objects, but ran too soon after this database's creation to tell which
    /// database they belong to.
    ///
    /// The objects may belong to a lost database, or to a neighbour: a running database that uses the same bucket
    /// prefix.
    private func mayHaveMetNeighbour(_ state: BucketState) -> Bool {
        guard state.unknownCount > 0, let age = state.sweepBeganAge else { return false }
        let mark = OwnerMark(state, interval: Int64(bucket.interval / .milliseconds(1)))
        return age >= mark.interval / 2 && state.now - age - state.createdAt < mark.silence
    }

    private func sweep(_ state: BucketState, isReadOnly: Bool) async throws -> Report {
        let (owner, name) = (BucketOwner(bucket), ObjectKeys.sweepName(random: bucket.random()))
        if isReadOnly { try await state.check(bucket.objects) }
        var report = Report(right: try await isReadOnly ? owner.right(in: state) : owner.claim())
        let isOwner = report.right == .owner && !isReadOnly
        report.isRestarted =
            try await catalog.beginSweep(name, found: lastSweep(state.keys), isOwner: isOwner)
            && isOwner
        // Ignore the error if a full bucket refuses the new sweep name. The old name then stays in the bucket, and the
        // next sweep accepts that name too.
        if isOwner { try? await bucket.objects.put(Array(name.utf8), as: state.keys.sweepMark) }
        var (listing, survey) = (BucketListing(bucket.objects), BucketSurvey(bucket, state))
        var repairs = Repairs()
        while let page = try await listing.next() {
            let sorted = try await survey.add(page)
            let present = page.blocks.filter { $0.size != nil && state.keys.owns(store: $0.store) }
            try await catalog.note(present.map(\.key), in: name)
            report.listed += present.count
            report.unnamed += (sorted.released + sorted.unknown).count { $0.size != nil }
            for (listed, record) in sorted.named {
                if !listed.isDescribed, repairs.undescribed.count < ManagedBucket.pageSize {
                    repairs.undescribed.append(record)
                }
                if listed.isRetired {
                    repairs.staleMarks.append(ObjectKeys.retirement(of: listed.key))
                }
            }
            guard isOwner, bucket.settings.removesObjects else { continue }
            // While objects are missing, do not remove uploads that the catalog lists as unfinished. If the catalog is
            // from an old backup, such an upload may be the replacement of a missing object.
            let kept = state.missingCount > 0 ? Set(sorted.uploaded.map { ByteString($0.key) }) : []
            let released = sorted.released.filter { !kept.contains(ByteString($0.key)) }
            report.removed += try await remove(released, in: name)
            try await bucket.objects.delete(
                page.probes.filter { state.keys.owns(store: $0.store) }.map(\.key)
            )
        }
        report.result.unknown = try await survey.finish()
        try await findMissing(name, &report.result)
        try await catalog.finishSweep(name, with: report.result)
        // Keep stale retirement marks if a recovery may follow. The recovery needs the marks of objects that a restored
        // catalog still refers to.
        if survey.own.count > 0 || !bucket.settings.removesObjects { repairs.staleMarks = [] }
        if isOwner { try await repair(repairs, survey, state.keys) }
        if isOwner, bucket.settings.removesObjects {
            try await removeSettledRequests(survey, state)
        }
        return report
    }

    private func lastSweep(_ keys: ObjectKeys) async throws -> String {
        do {
            let range = 0..<ObjectKeys.sweepNameSize
            return ObjectKeys.sweepName(
                in: try await bucket.objects.read(keys.sweepMark, range: range, for: nil)
            )
        } catch let error as ObjectStoreError where error.kind == .missing {
            return ""
        }
    }

    /// - Returns: The number of blocks whose bytes were removed.
    private func remove(_ released: [BucketListing.Block], in sweep: String) async throws -> Int {
        let keys = try await catalog.condemn(
            released.map(\.key),
            releasedFor: bucket.settings.keepingTime,
            in: sweep
        )
        guard !keys.isEmpty else { return 0 }
        // Check ownership again, because the bucket may have been handed over during a long sweep.
        try await BucketOwner(bucket).require()
        let due = released.filter { keys.contains($0.key) }
        for step in 0..<3 {
            try await bucket.objects.delete(due.compactMap { $0.keys.dropFirst(step).first })
        }
        return due.count { $0.size != nil }
    }

    /// Counts the lost objects.
    ///
    /// Each object that is missing from the listing is checked again, because it may have been uploaded after the
    /// listing.
    private func findMissing(_ sweep: String, _ result: inout SweepResult) async throws {
        for block in try await catalog.blocks(unseenBy: sweep, limit: ManagedBucket.pageSize) {
            guard let key = block.objectKey, try await !bucket.objects.has(key, size: block.size)
            else { continue }
            result.missingCount += 1
            result.missingExample = "block \(block.id) of tenant \(block.tenant), object \(key)"
        }
    }

    /// Removes from the bucket the unconfirmed requests that are no longer needed.
    ///
    /// An ``UnconfirmedRequest`` asks to delete series or to undo a deletion. It is not needed if it came from a copy
    /// of the database, or if the bucket already records its outcome.
    private func removeSettledRequests(_ survey: BucketSurvey, _ state: BucketState) async throws {
        let listed = survey.unconfirmed.filter { state.keys.owns(store: $0.store) }
        guard !listed.isEmpty else { return }
        // If the bucket is full, this write fails and the requests are kept.
        try? await BucketDescriber(bucket).describeAll()
        var settled = Set(
            try await catalog.deletions(of: nil, overlapping: .all).map { ByteString($0.name) }
        )
        settled.formIntersection(survey.deletions.map { ByteString($0.name) })
        // Treat no request as settled while blocks lack descriptions or this store has unknown objects. A request to
        // undo a deletion is the only document in the bucket that says that the deletion was undone. Without the
        // request, a recovery has to infer that fact from the descriptions of the blocks and from the absence of
        // retirement marks.
        if try await !catalog.undescribedBlocks(limit: 1).isEmpty || survey.own.count > 0 {
            settled = []
        }
        for (_, name, key) in listed {
            if !settled.contains(ByteString(name)) {
                // An unreadable request is left for a recovery to report.
                let request = try? await bucket.objects.document(UnconfirmedRequest.self, at: key)
                guard request?.ownerTerm == state.database.term else { continue }
            }
            try await bucket.objects.delete([key])
        }
    }

    /// Removes stale retirement marks, and restores descriptions that were lost or not copied to a new bucket.
    private func repair(_ repairs: Repairs, _ survey: BucketSurvey, _ keys: ObjectKeys) async throws
    {
        try await bucket.objects.delete(repairs.staleMarks)
        for var block in repairs.undescribed {
            block.deletionsSeen = -1
            try await catalog.noteDescribed(block)
        }
        let listed = Set(
            survey.deletions.filter { keys.owns(store: $0.store) }.map { ByteString($0.name) }
        )
        for deletion in try await catalog.deletions(of: nil, overlapping: .all)
        where !listed.contains(ByteString(deletion.name)) {
            // If the bucket is full, this write fails and the next sweep tries again.
            guard (try? await BucketDescriber(bucket).describe(deletion, in: keys)) != nil else {
                return
            }
        }
        let present = Set(survey.retentions.map { ByteString($0.key) })
        for applied in try await catalog.appliedRetentions(onlyUndescribed: false)
        where !present.contains(ByteString(keys.retention(named: applied.name))) {
            guard (try? await BucketDescriber(bucket).describe(applied, in: keys)) != nil else {
                return
            }
        }
    }
}

extension BucketState {
    /// Whether the database may be new, copied or restored, and has not been compared with the bucket since.
    ///
    /// This is also true after a restart or a failover, because both look the same as a restore of a recent base
    /// backup.
    package var awaitsFirstSweep: Bool { sweepFinishedAge == nil || !isSweptInTerm }
}
