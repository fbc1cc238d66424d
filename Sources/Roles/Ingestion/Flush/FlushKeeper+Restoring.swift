internal import ClusterInterface
internal import CoreMetrics
internal import MetricsModel
internal import Synchronization

/// Restores the blocks and deletion requests that the database has lost.
extension FlushKeeper {
    /// The maximum number of blocks in one request to the catalog.
    private static let pageSize = 1000
    /// The number of lost blocks that are stored again between two calls of `noteWentBack()`.
    ///
    /// Each call restarts the time for which queries wait for the recovery.
    private static let blocksPerNotice = 8
    /// After this many checks have failed to store any lost block, the next one records a loss and succeeds.
    private static let maximumFailedChecks = 5

    /// Finds out whether the database has lost commits of earlier terms, and submits lost deletion requests again.
    func review(since known: StoreMark) async throws {
        let terms = try await history.progress(ofTerms: state.withLock { $0.journal.terms })
        if !known.isReached(by: terms) { try await noteWentBack() }
        // Deletions are repeated before blocks are stored again, so that deleted samples stay hidden.
        for deletion in state.withLock({ $0.journal.notes.deletions })
        where try await history.orderAgain(deletion) {
            state.withLock { $0.report.deletionsOrderedAgain.append(deletion) }
            try await noteWentBack()
        }
        try await record(state.withLock { $0.journal.losses(given: terms) })
        state.withLock { $0.journal.goBack(to: terms) }
    }

    /// Finds out which of the given blocks the database lacks, and stores the missing blocks again.
    ///
    /// - Parameter seen: The upper limit for the blocks' `deletionsSeen`. All deletion requests in this database with
    ///   higher numbers are applied to the blocks.
    func storeAgain(
        _ entries: [FlushJournal.Entry],
        in term: String,
        seenAtMost seen: Int64
    ) async throws {
        var lost: [FlushJournal.Entry] = []
        var failures = Failures()
        var newCount = 0
        for entry in try await absent(entries) {
            let tenant = entry.record.tenant
            if entry.refusedMark == nil {
                if newCount % Self.blocksPerNotice == 0 { try await noteWentBack() }
                newCount += 1
            }
            // A block is read even if it is not sent, unless its archived copy already has a low enough mark.
            if failures.errors[tenant] != nil, let mark = entry.refusedMark, mark <= seen {
                failures.blocks.append((entry, mark))
                continue
            }
            guard let block = try await read(entry, seenAtMost: seen) else {
                lost.append(entry)
                continue
            }
            if failures.errors[tenant] == nil {
                failures.errors[tenant] = try await failure(storing: block, in: term)
            }
            if failures.errors[tenant] != nil {
                failures.blocks.append((entry, block.deletionsSeen ?? 0))
            }
        }
        try await record(FlushJournal.united(lost.map(\.record.loss)))
        let numbers = lost.map(\.number)
        let checked = Set(entries.map(\.number)).subtracting(failures.blocks.map(\.entry.number))
        state.withLock { $0.journal.noteFound(checked, lost: Set(numbers), in: term) }
        await useArchive { archive in for number in numbers { archive.remove(number: number) } }
        try await tolerate(failures)
    }

    /// The lost blocks that one check could not store again.
    private struct Failures {
        var blocks: [(entry: FlushJournal.Entry, mark: Int64)] = []
        /// The first error of each tenant; the tenant's later blocks are not sent.
        var errors: [TenantID: StoreError] = [:]
    }

    /// Stores a lost block again, and returns the store's error if that fails.
    ///
    /// - Throws: The store's error if the term has ended.
    private func failure(storing block: NewBlock, in term: String) async throws -> StoreError? {
        do {
            try await store.publish(block)
        } catch let error as StoreError where history.currentTerm == term {
            return error
        }
        storedAgain.increment()
        state.withLock { state in
            state.report.blocksStoredAgain += 1
            state.failedChecks = 0
        }
        return nil
    }

    /// Fails the first checks that cannot store lost blocks, and then records a loss for the tenants of these blocks.
    ///
    /// The queries of all tenants wait for the check, so the blocks of one tenant must not make it fail for ever. Later
    /// checks keep retrying these blocks.
    private func tolerate(_ failures: Failures) async throws {
        let new = failures.blocks.map(\.entry).filter { $0.refusedMark == nil }.map(\.record)
        if let error = new.first.flatMap({ failures.errors[$0.tenant] }) {
            let count = state.withLock { state in
                state.failedChecks += 1
                return state.failedChecks
            }
            guard count > Self.maximumFailedChecks else { throw error }
            for loss in FlushJournal.united(new.map(\.loss)) {
                try await losses.record(
                    DataLoss(tenant: loss.tenant, range: loss.range, cause: .flushUnconfirmed)
                )
            }
            state.withLock { $0.report.refusals = failures.errors.mapValues { "\($0)" } }
        }
        let marks = Dictionary(failures.blocks.map { ($0.entry.number, $0.mark) }) { first, _ in
            first
        }
        state.withLock { state in
            state.failedChecks = 0
            state.journal.noteRefused(marks)
        }
    }

    /// Reads the copy of a block, and lowers its `deletionsSeen` to `seen` if it is higher.
    private func read(_ entry: FlushJournal.Entry, seenAtMost seen: Int64) async throws -> NewBlock?
    {
        guard var block = try await read(entry) else { return nil }
        guard block.deletionsSeen ?? 0 > seen else { return block }
        block.deletionsSeen = seen
        // Write the lowered value to the archived copy too, in case the database loses the block again.
        await useArchive { [block] in try $0.write(block, number: entry.number) }
        return block
    }

    private func absent(_ entries: [FlushJournal.Entry]) async throws -> [FlushJournal.Entry] {
        var absent: [FlushJournal.Entry] = []
        let tenants = Dictionary(grouping: entries, by: \.record.tenant)
        for (tenant, own) in tenants.sorted(by: { $0.key < $1.key }) {
            for start in stride(from: 0, to: own.count, by: Self.pageSize) {
                let page = own[start...].prefix(Self.pageSize)
                let ids = Set(try await history.absentBlocks(page.map(\.record.id), of: tenant))
                absent += page.filter { ids.contains($0.record.id) }
            }
        }
        return absent
    }

    /// - Returns: nil if the archive has no copy of the block, or if the copy cannot be read.
    private func read(_ entry: FlushJournal.Entry) async throws -> NewBlock? {
        guard entry.isKept else { return nil }
        do {
            return try await workers.run { [archive] in try archive.read(number: entry.number) }
        } catch let error as CancellationError {
            throw error
        } catch {
            state.withLock { $0.report.archiveFailure = "\(error)" }
            return nil
        }
    }

    private func noteWentBack() async throws {
        try await history.noteWentBack()
        state.withLock { $0.report.wentBack = true }
    }

    private func record(_ found: [DataLoss]) async throws {
        for loss in found { try await losses.record(loss) }
        state.withLock { $0.report.losses = FlushJournal.united($0.report.losses + found) }
    }
}
