internal import BackgroundWork
internal import ClusterInterface
internal import ClusterMembership
internal import HashRing
internal import Ingestion
internal import Logging
internal import StorageSchema
internal import Synchronization

/// An ingester's part in recovering the ring after the database has lost commits.
///
/// It saves the ``RingMemory`` of the process on the ingester's disk.
final class IngesterRingRecovery: RingRecovery {
    private struct State {
        /// The known ingesters as last saved to disk.
        var saved: KnownIngesters
        var reminder: Reminder
        /// The process uptime at which this ingester was last found to be missing from the ring.
        var absentAt: Int64?
        /// The term in which flushes of unconfirmed blocks are failing, and the uptime at which the first one began.
        var failing = (term: "", since: Int64(0))
    }

    private let builder: RoleBuilder
    private let memory: RingMemory
    private let control: MemberControl
    private let ingester: Ingester
    private let state: Mutex<State>

    private static let fileName = "known-ingesters"
    private static let reminderInterval = Duration.seconds(600)

    /// - Returns: nil if the store cannot lose commits while the process runs.
    init?(_ builder: RoleBuilder, control: MemberControl, ingester: Ingester) {
        guard let memory = builder.ringMemory else { return nil }
        self.builder = builder
        self.memory = memory
        self.control = control
        self.ingester = ingester
        let text = builder.environment.disk.text(of: Self.fileName)
        let known = KnownIngesters(text: text ?? "")
        if let text, text.isEmpty || text != known.text {
            builder.logger.warning(
                "the list of ingesters is damaged; the ingesters on the ring are noted again",
                metadata: ["file": "\(Self.fileName)"]
            )
        }
        memory.restore(known)
        let reminder = Reminder(every: Self.reminderInterval, on: builder.clock)
        state = Mutex(State(saved: known, reminder: reminder))
    }

    /// For how many milliseconds a failing flush of unconfirmed blocks is repeated in each term.
    ///
    /// The queries of all tenants wait for this flush, so a tenant whose flushes keep failing must not block it. The
    /// time is shorter than the heartbeat timeout, after which other processes would record a loss for all tenants.
    private var flushPatience: Int64 {
        min(15_000, builder.settings.membership.heartbeatTimeout.milliseconds / 4)
    }

    /// Saves any change to the known ingesters, and then compares them with the database.
    func listForgottenIngesters(in term: String) async throws {
        save()
        try await memory.compare(in: term)
    }

    func storeUnconfirmedBlocks(in term: String, mayLackCommits: Bool) async throws -> Bool {
        guard builder.settings.membership.replicationFactor > 1 else { return true }
        let began = builder.clock.uptime
        guard let report = await ingester.flushUnconfirmed() else { return false }
        guard let failure = report.failures.first else { return true }
        let since = state.withLock { state in
            if state.failing.term != term { state.failing = (term, began) }
            return state.failing.since
        }
        guard builder.clock.uptime - since >= flushPatience else { return false }
        guard mayLackCommits else { return true }
        for loss in ingester.unconfirmedFlushes { try await builder.store.record(loss) }
        builder.logger.error(
            "cannot repeat an interrupted flush; if the database has lost its blocks, only this ingester has the samples",
            metadata: ["tenant": "\(failure.tenant)", "error": "\(failure.cause)"]
        )
        return true
    }

    func isKnownToQueriers() async throws -> Bool {
        guard !control.hasLeft else { return true }
        let members = try await builder.store.members()
        let (settings, now) = (builder.settings, builder.clock.uptime)
        return state.withLock { state in
            guard let row = members.first(where: { $0.instance == settings.instanceID }),
                row.mayHoldSamples
            else {
                state.absentAt = now
                return false
            }
            let presence = min(row.registeredAge ?? .max, state.absentAt.map { now - $0 } ?? .max)
            return presence >= settings.membership.propagationDelay.milliseconds
        }
    }

    private func save() {
        let known = memory.known
        guard known != state.withLock({ $0.saved }) else { return }
        do {
            try builder.environment.disk.setText(known.text, of: Self.fileName)
            state.withLock { $0.saved = known }
        } catch {
            guard state.withLock({ $0.reminder.isDue(while: true) }) else { return }
            builder.logger.warning(
                "cannot save the list of ingesters",
                metadata: ["error": "\(error)"]
            )
        }
    }
}
