internal import ClusterInterface
internal import HashRing
internal import MetricsModel

/// The transactions of `StoreHistory`, as in PostgresStorage.
extension SimulatedDatabase {
    struct Term {
        var progress: Int64
        var wentBackAt: Int64?
        /// Whether no later term is recorded.
        var isLatest = true
    }

    func status(advancing: StoreStatus.Advance) -> StoreStatus {
        var isMarkNew = recordTerm()
        var row = terms[term] ?? Term(progress: now)
        if !isMarkNew,
            advancing == .always || advancing == .ifOld && abs(now - row.progress) >= 1000
        {
            row.progress = max(row.progress + 1, now)
            terms[term] = row
            isMarkNew = true
        }
        return StoreStatus(
            mark: StoreMark(term: term, progress: row.progress),
            isMarkNew: isMarkNew,
            now: now,
            wentBackAt: row.wentBackAt,
            deletionsSeen: lastDeletionNotPending,
            unchecked: unchecked
        )
    }

    func noteWentBack() {
        recordTerm()
        if terms[term]?.wentBackAt == nil {
            terms[term]?.wentBackAt = now
            leaseEpoch = max(leaseEpoch + 1000, now)
            deletionNumber = max(deletionNumber + 1000, now)
        }
        for index in unchecked.indices {
            unchecked[index].wentBack = true
            unchecked[index].since = now
        }
    }

    func noteLost(_ registrations: [LostRegistration]) {
        noteWentBack()
        let margin = LostRegistration.margin
        for lost in registrations {
            ringEpochs[lost.instance] = max(ringEpochs[lost.instance] ?? 0, lost.epoch)
            if members[lost.instance] == nil {
                departed[lost.instance] = (departed[lost.instance]?.zone ?? "", now)
            }
            guard lost.isAwaited, !unchecked.contains(where: { $0.instance == lost.instance })
            else { continue }
            let earlier = terms.filter { $0.key != term }.map(\.value.progress)
            let reached = earlier.filter { $0 <= lost.seenAt + margin }.max() ?? .min
            unchecked.append(
                StoreStatus.Unchecked(
                    instance: lost.instance,
                    range: TimeRange(
                        start: min(max(reached, lost.joinedAt - margin, 0), now),
                        end: now + margin
                    ),
                    reached: max(reached, lost.joinedAt + margin),
                    since: now,
                    wentBack: true
                )
            )
        }
        unchecked.sort { $0.instance < $1.instance }
    }

    func noteChecked(_ instance: String, in term: String, isComplete: Bool) {
        guard term == self.term,
            let index = unchecked.firstIndex(where: { $0.instance == instance })
        else { return }
        if isComplete { unchecked.remove(at: index) } else { unchecked[index].cannotTell = true }
    }

    func orderAgain(_ deletion: SeriesDeletion) -> Bool {
        let isKnown = deletions.contains {
            $0.tenant == deletion.tenant && $0.selectors == deletion.selectors
                && $0.range == deletion.range && $0.requestedAt == deletion.requestedAt
        }
        guard !isKnown else { return false }
        _ = order(deletion.selectors, of: deletion.tenant, in: deletion.range)
        deletions[deletions.count - 1].requestedAt = deletion.requestedAt
        return true
    }

    /// Adds the row of the current term.
    ///
    /// The ingesters that were on the ring at the end of the previous term are added to ``unchecked``.
    ///
    /// - Returns: false if the row exists.
    @discardableResult
    private func recordTerm() -> Bool {
        guard terms[term] == nil else { return false }
        unchecked.removeAll { !$0.wentBack }
        for index in unchecked.indices {
            unchecked[index].since = now
            unchecked[index].range.end = now
        }
        if let previous = terms.values.first(where: \.isLatest) {
            for (instance, row) in members
            where !unchecked.contains(where: { $0.instance == instance }) {
                let range = TimeRange(start: row.storedThrough ?? row.registeredAt, end: now)
                unchecked.append(
                    StoreStatus.Unchecked(
                        instance: instance,
                        range: range,
                        reached: min(previous.progress, now - 1),
                        since: now
                    )
                )
            }
            unchecked.sort { $0.instance < $1.instance }
        }
        for earlier in terms.keys { terms[earlier]?.isLatest = false }
        terms[term] = Term(progress: now)
        return true
    }

    /// Copies the data, as a standby that falls behind or as a backup.
    ///
    /// The copy leaves out overrides, rule groups and their states, distributors and applied retentions.
    ///
    /// - Returns: A function that puts the copy in place of the data of a database.
    func copy() -> (SimulatedDatabase) -> Void {
        {
            [
                rows, publishedSamples, deletions, deletionNumber, members, ringEpochs, departures,
                leases, leaseEpoch, losses, terms, unchecked, objects, departed, elections,
                retentionPolicies
            ] other in
            (other.departed, other.elections) = (departed, elections)
            other.retentionPolicies = retentionPolicies
            other.objects = objects
            (other.rows, other.publishedSamples) = (rows, publishedSamples)
            (other.deletions, other.deletionNumber) = (deletions, deletionNumber)
            (other.members, other.ringEpochs, other.departures) = (members, ringEpochs, departures)
            (other.leases, other.leaseEpoch) = (leases, leaseEpoch)
            (other.losses, other.terms, other.unchecked) = (losses, terms, unchecked)
        }
    }
}

extension DatabaseClient: RegistrationHistory {
    func epochs(of instances: [String]) async throws -> [String: Int64] {
        try await perform { $0.ringEpochs.filter { instances.contains($0.key) } }
    }

    func awaitedIngesters() async throws -> [String] {
        try await perform { $0.unchecked.filter(\.wentBack).map(\.instance) }
    }

    func noteLost(_ registrations: [LostRegistration]) async throws {
        try await perform { $0.noteLost(registrations) }
    }
}

extension DatabaseClient: StoreHistory {
    var currentTerm: String? { process.databaseTerm }

    func status(advancing: StoreStatus.Advance) async throws -> StoreStatus {
        try await perform { $0.status(advancing: advancing) }
    }

    func progress(ofTerms terms: [String]) async throws -> [String: Int64] {
        try await perform { $0.terms.filter { terms.contains($0.key) }.mapValues(\.progress) }
    }

    func noteWentBack() async throws { try await perform { $0.noteWentBack() } }

    func noteChecked(_ instance: String, in term: String, isComplete: Bool) async throws {
        try await perform { $0.noteChecked(instance, in: term, isComplete: isComplete) }
    }

    func absentBlocks(_ ids: [BlockID], of tenant: TenantID) async throws -> [BlockID] {
        guard plantedBug != .flushedBlocksNotKept else { return [] }
        return try await perform { database in
            ids.filter { id in !database.rows.keys.contains { $0.tenant == tenant && $0.id == id } }
        }
    }

    func deletions(requestedSince time: Int64, limit: Int) async throws -> [SeriesDeletion] {
        try await perform {
            Array($0.deletions.filter { $0.requestedAt >= time }.reversed().prefix(limit))
        }
    }

    func orderAgain(_ deletion: SeriesDeletion) async throws -> Bool {
        try await perform { $0.orderAgain(deletion) }
    }
}
