package import ClusterInterface
internal import MetricsModel
internal import RemoteWrite

/// HA deduplication: elections that need the store, and the replay of the failover buffer after them.
extension Distributor {
    /// The maximum number of attempts of a write or a manual election, if concurrent elections keep interrupting it.
    private static let maximumSettlements = 4
    /// The maximum number of elections that are written to the store at the same time.
    private static let maximumConcurrentChanges = 8

    /// Waits until the election of a request's HA cluster is decided, and then stores or deduplicates the request.
    func sendSettled(_ unsettled: UnsettledWrite) async throws(PushError) -> PushOutcome {
        for _ in 0..<Self.maximumSettlements {
            if let failure = await settle(unsettled.claim, at: unsettled.now) {
                count(failure, of: unsettled.claim.cluster.tenant.name)
                throw failure
            }
            let write = try counted(unsettled.claim.cluster.tenant) { () throws(PushError) in
                try prepare(
                    unsettled.request,
                    tenant: unsettled.claim.cluster.tenant,
                    now: unsettled.now,
                    limits: unsettled.limits
                )
            }
            if case .unsettled = write.standing { continue }
            return try await send(write)
        }
        let failure = electionsFollowEachOther
        count(failure, of: unsettled.claim.cluster.tenant.name)
        throw failure
    }

    private var electionsFollowEachOther: PushError {
        .electionFailed(
            cause: "other elections took place meanwhile",
            retryAfterSeconds: settings.retryAfterSeconds
        )
    }

    /// Reads the elections in the store: all of them, or those that changed recently.
    ///
    /// - Parameter span: How far back to look; nil for all. Must be longer than the time since the last call that
    ///   succeeded.
    public func readElections(changedWithin span: Duration?, at now: Int64) async throws {
        _ = try await readElectionRows(changedWithin: span, at: now)
    }

    /// Reads the elections in the store, and returns their rows.
    package func readElectionRows(
        changedWithin span: Duration?,
        at now: Int64
    ) async throws -> [HAElectionRow] {
        guard let tracker else { return [] }
        let rows = try await tracker.store.haElections(changedWithin: span)
        tracker.adopt(rows, areAll: span == nil, at: now)
        if span == nil { metrics.removeHACounters(unless: { tracker.knows($0) }) }
        metrics.record(haClusters: tracker.clusterCount)
        return rows
    }

    /// Adopts elections that an earlier run of this process read from the store, for use while the store is
    /// unavailable.
    package func restoreElections(_ rows: [HAElectionRow], at now: Int64) {
        tracker?.adopt(rows, areAll: false, at: now)
    }

    /// Updates the store's record of each elected replica's last request, if that record is outdated.
    ///
    /// It stops at the first failure.
    public func writeElections(at now: Int64) async throws {
        guard let tracker else { return }
        metrics.record(haKeptBytes: tracker.pruneKept(at: now))
        let changes = tracker.dueChanges(at: now)
        for first in stride(from: 0, to: changes.count, by: Self.maximumConcurrentChanges) {
            try await withThrowingTaskGroup(of: Void.self) { group in
                for change in changes[first...].prefix(Self.maximumConcurrentChanges) {
                    group.addTask { try await self.write(change, tracker, at: now) }
                }
                try await group.waitForAll()
            }
        }
    }

    /// Replays the buffered requests of the HA replicas that other distributors have elected.
    public func replayElected() async {
        guard let tracker else { return }
        for cluster in tracker.beginReplays() {
            _ = await replayKept(of: cluster, tracker)
            tracker.endSettling(cluster)
        }
    }

    /// Deletes the elections of HA clusters that have sent nothing for a long time.
    public func forgetSilentClusters() async throws {
        guard let tracker else { return }
        // Wait an extra minute, so that a cluster's row is deleted only after every distributor has forgotten the
        // cluster.
        let time = Duration.milliseconds(tracker.settings.forgetMilliseconds + 60_000)
        _ = try await tracker.store.removeHAElections(silentFor: time)
    }

    /// Elects a replica at an operator's request; the replica need not have sent anything.
    ///
    /// - Returns: Whether the HA cluster is known.
    /// - Throws: The error of the store, or ``PushError`` if another election took place during each attempt.
    public func elect(
        _ replica: String,
        of cluster: HAClusterID,
        at now: Int64
    ) async throws -> Bool {
        guard let tracker else { return false }
        for _ in 0..<Self.maximumSettlements {
            switch tracker.beginElecting(replica, of: cluster) {
            case nil: return false
            case .none?: return true
            case .wait?: await tracker.waitUntilSettled(cluster)
            case .settle(let change)?:
                defer { tracker.endSettling(cluster) }
                guard let change else { return true }
                guard try await write(change, tracker, at: now) else { continue }
                metrics.countElection(.manual)
                _ = await replayKept(of: cluster, tracker)
                return true
            }
        }
        throw electionsFollowEachOther
    }

    /// All HA clusters that have an elected replica, for status pages.
    public var haClusters: [HAClusterStatus] { tracker?.clusters() ?? [] }

    /// Returns once the election of the HA cluster is decided or has failed.
    private func settle(_ claim: HAClaim, at now: Int64) async -> PushError? {
        guard let tracker else { return nil }
        switch tracker.beginSettling(claim, at: now) {
        case .none: return nil
        case .wait:
            await tracker.waitUntilSettled(claim.cluster)
            return nil
        case .settle(let change):
            // Use an unstructured task: a client that closes its connection must not cancel an election halfway.
            return await Task(executorPreference: shortWorkExecutors(claim.cluster.tenant)) {
                await self.carryOut(change, of: claim.cluster, tracker, at: now)
            }
            .value
        }
    }

    private func carryOut(
        _ change: HAElectionChange?,
        of cluster: HAClusterID,
        _ tracker: HATracker,
        at now: Int64
    ) async -> PushError? {
        defer { tracker.endSettling(cluster) }
        if let change {
            do {
                if try await write(change, tracker, at: now) {
                    metrics.countElection(change.expectedVersion == nil ? .first : .failover)
                }
            } catch {
                return .electionFailed(
                    cause: "\(error)",
                    retryAfterSeconds: settings.retryAfterSeconds
                )
            }
        }
        return await replayKept(of: cluster, tracker)
    }

    @discardableResult
    private func write(
        _ change: HAElectionChange,
        _ tracker: HATracker,
        at now: Int64
    ) async throws -> Bool {
        let answer: HAElectionAnswer
        do {
            answer = try await tracker.store.compareAndSet(change)
        } catch {
            metrics.countElectionFailure()
            throw error
        }
        tracker.adopt(answer, to: change, at: now)
        return answer.isWritten
    }

    /// Replays the requests of the elected replica that are in the failover buffer, oldest first.
    ///
    /// - Returns: Why the replay has to continue later; nil if nothing is left.
    private func replayKept(of cluster: HAClusterID, _ tracker: HATracker) async -> PushError? {
        while let (request, time) = tracker.nextReplay(of: cluster) {
            do throws(PushError) {
                try await replay(request, of: cluster, after: time)
            } catch {
                // After a temporary error the request stays buffered. After a permanent error, which the metrics have
                // already counted, the request is dropped.
                if error.retryAfterSeconds != nil { return error }
            }
            tracker.removeKept(request.number, of: cluster)
        }
        return nil
    }

    private func replay(
        _ request: FailoverBuffer.Request,
        of cluster: HAClusterID,
        after time: Int64
    ) async throws(PushError) {
        let write = try counted(cluster.tenant) { () throws(PushError) in
            try prepare(
                try receive(request.series.compacted, of: cluster.tenant),
                tenant: cluster.tenant,
                now: request.receivedAt,
                limits: request.limits,
                admission: .replay(after: time)
            )
        }
        let outcome = try await replicate(write)
        if let claim = write.claim { tracker?.noteStored(claim) }
        metrics.count(replayed: outcome)
    }
}
