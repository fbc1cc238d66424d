public import ClusterInterface
internal import MetricsModel
internal import Synchronization

/// Tracks the elected replica of each HA cluster that a distributor knows, and holds the failover buffer.
///
/// No method waits for the store. Instead, ``Distributor`` calls the store and replays the buffer. For each HA cluster,
/// only one task at a time does this work, and the other tasks wait for that task.
public final class HATracker: Sendable {
    /// The decision on how to handle a request.
    enum Decision: Equatable {
        /// The request is stored, except for samples up to the time `after`.
        case accept(after: Int64?)
        case deduplicate
        /// The request has to wait until an election is decided and the failover buffer replayed.
        case settle
        /// The tenant already has the maximum number of HA clusters.
        case tooManyClusters(limit: Int)
    }

    /// The work that a task has to do before its request can be decided.
    enum Duty {
        /// The task has nothing to do.
        case none
        /// Wait for another task.
        case wait
        /// Write the change, if there is one, and replay the buffer; then call ``endSettling(_:)``.
        case settle(HAElectionChange?)
    }

    private struct Cluster {
        var election: HAElection
        var jitter: Int64
        /// Whether a task is currently writing an election or replaying the buffer.
        var isBusy = false
        /// Whether the failover buffer has requests of the elected replica, which have to be stored before new
        /// requests.
        var awaitsReplay = false
        var waiters: [CheckedContinuation<Void, Never>] = []
    }

    private struct State {
        var clusters: [HAClusterID: Cluster] = [:]
        var countByTenant: [TenantID: Int] = [:]
        var kept: FailoverBuffer
    }

    let store: any HATrackerStore
    let settings: HATrackerSettings
    private let state: Mutex<State>

    public init(store: any HATrackerStore, settings: HATrackerSettings = HATrackerSettings()) {
        self.store = store
        self.settings = settings
        state = Mutex(State(kept: FailoverBuffer(limit: settings.maximumKeptBytes)))
    }

    // MARK: Requests

    func decide(_ claim: HAClaim, at now: Int64, maximumClusters: Int) -> Decision {
        state.withLock { state in
            if state.clusters[claim.cluster] == nil {
                let limit = maximumClusters == 0 ? settings.maximumClusters : maximumClusters
                guard state.countByTenant[claim.cluster.tenant, default: 0] < limit else {
                    return .tooManyClusters(limit: limit)
                }
                guard state.clusters.count < settings.maximumClusters else {
                    return .tooManyClusters(limit: settings.maximumClusters)
                }
                add(claim.cluster, to: &state)
            }
            // Mutate the election in place, because copying it for each request would copy all the names in it.
            let decision = state.clusters[claim.cluster]?.election.receive(
                from: claim.replica,
                newestSample: claim.newestSample,
                at: now,
                by: settings
            )
            switch decision {
            case .accept(let time):
                let awaitsReplay = state.clusters[claim.cluster]?.awaitsReplay ?? false
                return awaitsReplay ? .settle : .accept(after: time)
            case .deduplicate: return .deduplicate
            case .elect, nil: return .settle
            }
        }
    }

    /// Records that a request's samples are stored.
    func noteStored(_ claim: HAClaim) {
        guard let newestSample = claim.newestSample else { return }
        state.withLock { state in
            state.clusters[claim.cluster]?.election.noteStored(
                from: claim.replica,
                newestSample: newestSample
            )
        }
    }

    /// The number of bytes that the failover buffer has left for decoded requests.
    ///
    /// It is nil if the buffer is turned off. It is also nil if `newestSample` is not newer than the elected replica's
    /// newest sample, because then no failover needs the request.
    func roomForDecoded(upTo newestSample: Int64, of cluster: HAClusterID) -> Int? {
        guard settings.maximumKeptBytes > 0 else { return nil }
        return state.withLock { state in
            let elected = state.clusters[cluster]?.election.elected
            guard newestSample > elected?.newestSample ?? .min else { return nil }
            return state.kept.roomForDecoded
        }
    }

    /// Puts a request into the failover buffer if its replica may still be elected.
    ///
    /// - Returns: How many requests were dropped for lack of room, and the size of the buffer.
    func keep(
        _ request: FailoverBuffer.Request,
        of cluster: HAClusterID
    ) -> (dropped: Int, size: Int) {
        state.withLock { state in
            prune(cluster, at: request.receivedAt, in: &state)
            let newest = state.clusters[cluster]?.election.elected?.newestSample ?? .min
            guard request.newestSample > newest else { return (0, state.kept.size) }
            return (state.kept.keep(request, of: cluster), state.kept.size)
        }
    }

    // MARK: Elections

    /// Returns the work that a task has to do before its request can be decided.
    ///
    /// If a replica has to be elected, the calling task becomes responsible for the election.
    func beginSettling(_ claim: HAClaim, at now: Int64) -> Duty {
        state.withLock { state in
            guard let cluster = state.clusters[claim.cluster] else { return .none }
            guard !cluster.isBusy else { return .wait }
            let decision = cluster.election.decision(
                for: claim.replica,
                newestSample: claim.newestSample,
                at: now,
                by: settings
            )
            switch decision {
            case .elect:
                state.clusters[claim.cluster]?.isBusy = true
                return .settle(cluster.election.change(electing: claim.replica))
            case .accept:
                guard cluster.awaitsReplay else { return .none }
                state.clusters[claim.cluster]?.isBusy = true
                return .settle(nil)
            case .deduplicate: return .none
            }
        }
    }

    /// Returns the work that is needed to elect a replica at an operator's request.
    ///
    /// If the election in the store has to change, the caller becomes responsible for writing the change.
    ///
    /// - Returns: nil if the HA cluster is not known.
    func beginElecting(_ replica: String, of id: HAClusterID) -> Duty? {
        state.withLock { state in
            guard let cluster = state.clusters[id], let elected = cluster.election.elected else {
                return nil
            }
            guard !cluster.isBusy else { return .wait }
            guard ByteString(elected.replica) != ByteString(replica) else { return Duty.none }
            state.clusters[id]?.isBusy = true
            return .settle(cluster.election.change(electing: replica))
        }
    }

    /// Claims the HA clusters that need a replay and that no task is working on; the caller must replay them.
    func beginReplays() -> [HAClusterID] {
        state.withLock { state in
            let waiting = state.clusters.filter { $0.value.awaitsReplay && !$0.value.isBusy }.keys
            for cluster in waiting { state.clusters[cluster]?.isBusy = true }
            return waiting.sorted()
        }
    }

    /// Returns once no task is busy with the HA cluster.
    func waitUntilSettled(_ id: HAClusterID) async {
        await withCheckedContinuation { continuation in
            let isSettled = state.withLock { state in
                guard state.clusters[id]?.isBusy == true else { return true }
                state.clusters[id]?.waiters.append(continuation)
                return false
            }
            if isSettled { continuation.resume() }
        }
    }

    func endSettling(_ id: HAClusterID) {
        let waiters = state.withLock { state in
            let waiters = state.clusters[id]?.waiters ?? []
            state.clusters[id]?.waiters = []
            state.clusters[id]?.isBusy = false
            // Drop a cluster whose first election was never stored, so that it takes no memory.
            if let cluster = state.clusters[id], cluster.election.elected == nil {
                remove(id, from: &state)
            }
            return waiters
        }
        for waiter in waiters { waiter.resume() }
    }

    // MARK: Rows

    /// Adopts the store's answer to a change; an answer without a row means that the store has lost the election's row.
    func adopt(_ answer: HAElectionAnswer, to change: HAElectionChange, at now: Int64) {
        let expected = answer.isWritten ? nil : change.expectedVersion
        state.withLock { state in
            if let row = answer.row {
                adopt(row, insteadOf: expected, at: now, in: &state)
            } else {
                let id = HAClusterID(tenant: change.tenant, cluster: change.cluster)
                state.clusters[id]?.election.forgetRow()
            }
        }
    }

    /// Adopts elections that were read from the store.
    ///
    /// - Parameter areAll: Whether `rows` are all the elections in the store. If so, HA clusters that have been silent
    ///   for a long time are forgotten.
    func adopt(_ rows: [HAElectionRow], areAll: Bool, at now: Int64) {
        state.withLock { state in
            var read: Set<HAClusterID> = []
            for row in rows {
                let id = HAClusterID(tenant: row.tenant, cluster: row.cluster)
                if areAll { read.insert(id) }
                let isKnown = state.clusters[id] != nil
                guard isKnown || row.receivedAge < settings.forgetMilliseconds else { continue }
                guard isKnown || state.clusters.count < settings.maximumClusters else { continue }
                adopt(row, at: now, in: &state)
            }
            guard areAll else { return }
            for (id, cluster) in state.clusters where !cluster.isBusy {
                if cluster.election.isSilent(for: settings.forgetMilliseconds, at: now) {
                    remove(id, from: &state)
                } else if !read.contains(id) {
                    state.clusters[id]?.election.forgetRow()
                }
            }
        }
    }

    /// The changes that refresh outdated records of elected replicas in the store.
    func dueChanges(at now: Int64) -> [HAElectionChange] {
        state.withLock { state in
            state.clusters.values.compactMap { cluster in
                guard !cluster.isBusy else { return nil }
                return cluster.election.refresh(at: now, jitter: cluster.jitter, by: settings)
            }
        }
    }

    // MARK: Replay

    /// The next request to be replayed, and the time up to which its samples are dropped; nil if there is none.
    func nextReplay(of id: HAClusterID) -> (request: FailoverBuffer.Request, after: Int64)? {
        state.withLock { state in
            guard let elected = state.clusters[id]?.election.elected else { return nil }
            state.kept.prune(id, receivedBefore: .min, upTo: elected.startTime)
            guard let request = state.kept.first(of: id, from: elected.replica) else {
                state.clusters[id]?.awaitsReplay = false
                return nil
            }
            return (request, elected.startTime)
        }
    }

    func removeKept(_ number: Int, of id: HAClusterID) {
        state.withLock { $0.kept.remove(number, of: id) }
    }

    /// Drops requests from the failover buffer that are too old.
    ///
    /// - Returns: The size of the buffer.
    func pruneKept(at now: Int64) -> Int {
        state.withLock { state in
            for cluster in state.kept.clusters { prune(cluster, at: now, in: &state) }
            return state.kept.size
        }
    }

    // MARK: Status

    /// All HA clusters that have an elected replica, sorted by tenant and name.
    public func clusters() -> [HAClusterStatus] {
        let elections = state.withLock { state in
            state.clusters.values.map { cluster in
                (cluster.election, state.kept.size(of: cluster.election.tenantCluster))
            }
        }
        return elections.compactMap { HAClusterStatus($0, keptSize: $1) }
            .sorted { $0.cluster < $1.cluster }
    }

    var clusterCount: Int { state.withLock { $0.clusters.count } }

    func knows(_ id: HAClusterID) -> Bool { state.withLock { $0.clusters[id] != nil } }

    // MARK: Under the lock

    private func add(_ id: HAClusterID, to state: inout State) {
        state.clusters[id] = Cluster(election: HAElection(id), jitter: jitter(of: id))
        state.countByTenant[id.tenant, default: 0] += 1
    }

    private func remove(_ id: HAClusterID, from state: inout State) {
        guard state.clusters.removeValue(forKey: id) != nil else { return }
        state.kept.removeAll(of: id)
        let count = state.countByTenant[id.tenant, default: 0] - 1
        state.countByTenant[id.tenant] = count > 0 ? count : nil
    }

    private func adopt(
        _ row: HAElectionRow,
        insteadOf expected: Int64? = nil,
        at now: Int64,
        in state: inout State
    ) {
        let id = HAClusterID(tenant: row.tenant, cluster: row.cluster)
        if state.clusters[id] == nil { add(id, to: &state) }
        let hasChanged =
            state.clusters[id]?.election.adopt(row, insteadOf: expected, at: now) ?? false
        if hasChanged {
            // This assignment also clears `awaitsReplay` if the buffer has no request of the newly elected replica. The
            // previous replica may have been elected so briefly that its requests were not replayed yet. Clearing the
            // flag cancels that replay, so that those requests can be dropped.
            state.clusters[id]?.awaitsReplay =
                state.kept.first(of: id, from: row.replica) != nil
        }
        prune(id, at: now, in: &state)
    }

    /// Drops the buffered requests that a failover would not need: those that are too old, and those with no sample
    /// newer than the elected replica's newest.
    private func prune(_ id: HAClusterID, at now: Int64, in state: inout State) {
        guard let cluster = state.clusters[id], !cluster.awaitsReplay, !cluster.isBusy else {
            return
        }
        state.kept.prune(
            id,
            receivedBefore: now - settings.keptMilliseconds,
            upTo: cluster.election.elected?.newestSample ?? .min
        )
    }

    /// The update jitter in milliseconds, which is constant for an HA cluster but differs between processes.
    private func jitter(of id: HAClusterID) -> Int64 {
        var hash = settings.jitterSeed ^ 0xcbf2_9ce4_8422_2325
        for byte in id.tenant.name.utf8 { hash = (hash ^ UInt64(byte)) &* 0x0000_0100_0000_01b3 }
        for byte in id.cluster.utf8 { hash = (hash ^ UInt64(byte)) &* 0x0000_0100_0000_01b3 }
        let range = UInt64(max(0, settings.updateJitterMilliseconds)) + 1
        return Int64((hash ^ hash >> 32) % range)
    }
}
