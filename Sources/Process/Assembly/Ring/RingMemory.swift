internal import BackgroundWork
internal import ClusterInterface
internal import ClusterMembership
internal import HashRing
internal import Logging
internal import StorageSchema
internal import Synchronization

/// Keeps on an ingester's disk which ingesters were on the ring, and tells a database that has forgotten some.
///
/// `KnownIngesters` decides; see `docs/decisions/failover.md`.
final class RingMemory: RingRecovery {
    private struct State {
        var known: KnownIngesters
        /// What the disk has.
        var saved: KnownIngesters
        var reminder: Reminder
        var comparedTerm: String?
        /// The uptime at which the ring was last found without this ingester.
        var absentAt: Int64?
    }

    private let instance: String
    private let store: any RingStore & RegistrationHistory
    private let control: MemberControl
    private let propagationDelay: Int64
    private let disk: any ProcessDisk
    private let clock: any ProcessClock
    private let logger: Logger
    private let state: Mutex<State>

    private static let fileName = "known-ingesters"
    private static let reminderInterval = Duration.seconds(600)

    /// - Returns: nil if the store cannot go back while the process runs.
    init?(_ builder: RoleBuilder, control: MemberControl) {
        guard let store = builder.store as? any RingStore & RegistrationHistory else { return nil }
        self.store = store
        self.control = control
        instance = builder.settings.instanceID
        propagationDelay = builder.settings.membership.propagationDelay.milliseconds
        disk = builder.environment.disk
        clock = builder.clock
        logger = builder.logger
        let known = KnownIngesters(text: disk.text(of: Self.fileName) ?? "")
        let reminder = Reminder(every: Self.reminderInterval, on: clock)
        state = Mutex(State(known: known, saved: known, reminder: reminder))
    }

    /// Takes a reading of the ring, and returns at once.
    func take(_ members: [RingMember]) {
        let now = clock.wallClock
        state.withLock { $0.known.take(members, at: now) }
    }

    /// Lists the ingesters that the database has forgotten.
    ///
    /// Call it before each registration, which could give out a lost epoch again.
    func compare() async throws {
        let known = state.withLock { $0.known }
        guard !known.instances.isEmpty else { return }
        let epochs = try await store.epochs(of: known.instances)
        let members = try await store.members()
        let lost = known.lost(epochs: epochs, members: members)
        guard !lost.isEmpty else { return }
        try await store.noteLost(lost)
        state.withLock { $0.known.noteListed(members) }
        let awaited = lost.filter(\.isAwaited).map(\.instance)
        guard !awaited.isEmpty else { return }
        logger.warning(
            "the database went back to before some ingesters joined; queries wait for them",
            metadata: [
                "count": "\(awaited.count)",
                "instances": "\(awaited.prefix(10).joined(separator: ", "))",
            ]
        )
    }

    /// Also saves what has changed.
    func listForgottenIngesters(in term: String) async throws {
        save()
        guard state.withLock({ $0.comparedTerm }) != term else { return }
        try await compare()
        state.withLock { $0.comparedTerm = term }
    }

    func isKnownToQueriers() async throws -> Bool {
        guard !control.hasLeft else { return true }
        let row = try await store.members().first { $0.instance == instance }
        let now = clock.uptime
        return state.withLock { state in
            guard let row, row.mayHoldSamples else {
                state.absentAt = now
                return false
            }
            let presence = min(row.registeredAge ?? .max, state.absentAt.map { now - $0 } ?? .max)
            return presence >= propagationDelay
        }
    }

    private func save() {
        let (known, saved) = state.withLock { ($0.known, $0.saved) }
        guard known != saved else { return }
        do {
            try disk.setText(known.text, of: Self.fileName)
            state.withLock { $0.saved = known }
        } catch {
            guard state.withLock({ $0.reminder.isDue(while: true) }) else { return }
            logger.warning("cannot save the list of ingesters", metadata: ["error": "\(error)"])
        }
    }
}
