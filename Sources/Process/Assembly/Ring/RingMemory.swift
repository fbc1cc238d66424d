internal import ClusterInterface
internal import ClusterMembership
internal import HashRing
internal import Logging
internal import Synchronization

/// Remembers which ingesters a process has seen on the ring, and reports those that the database has lost.
///
/// `KnownIngesters` determines which registrations are lost; see `docs/design/failover.md`.
final class RingMemory: Sendable {
    private struct State {
        var known = KnownIngesters(text: "")
        var comparedTerm: String?
        /// The files in which the known ingesters are saved; nil in an ingester, whose ``IngesterRingRecovery`` saves
        /// them beside the log.
        var copies: StoreCopyFiles?
    }

    private let store: any RingStore & RegistrationHistory
    private let clock: any ProcessClock
    private let logger: Logger
    private let state = Mutex(State())

    init(store: any RingStore & RegistrationHistory, clock: any ProcessClock, logger: Logger) {
        self.store = store
        self.clock = clock
        self.logger = logger
    }

    var known: KnownIngesters { state.withLock { $0.known } }

    /// Restores the ingesters that an earlier run knew; call it before the services start.
    func restore(_ known: KnownIngesters) { state.withLock { $0.known = known } }

    /// Loads the known ingesters from `copies`, and saves each later change there; call it before the services start.
    func keep(in copies: StoreCopyFiles?) {
        restore(KnownIngesters(text: copies?.saved(String.self, as: .registrations) ?? ""))
        state.withLock { $0.copies = copies }
    }

    /// Updates the known ingesters after a read of the ring.
    func take(_ members: [RingMember]) {
        let now = clock.wallClock
        change { $0.take(members, at: now) }
    }

    /// Calls ``compare()``, unless it has already succeeded in this term of the database.
    ///
    /// A term is one run of a PostgreSQL server on one copy of the data.
    func compare(in term: String) async throws {
        guard state.withLock({ $0.comparedTerm }) != term else { return }
        try await compare()
        state.withLock { $0.comparedTerm = term }
    }

    /// Finds the ingester registrations that the database has lost, and records them in the database.
    ///
    /// An ingester calls this method before each registration. Otherwise the database could give the new registration
    /// the same epoch as a lost one.
    func compare() async throws {
        let known = known
        guard !known.instances.isEmpty else { return }
        let epochs = try await store.epochs(of: known.instances)
        let members = try await store.members()
        let lost = known.lost(epochs: epochs, members: members)
        guard !lost.isEmpty else { return }
        try await store.noteLost(lost)
        change { $0.noteListed(members) }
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

    /// Changes the known ingesters and saves them; the lock keeps the writes in order.
    private func change(_ body: (inout KnownIngesters) -> Void) {
        state.withLock { state in
            let before = state.known
            body(&state.known)
            guard let copies = state.copies, state.known != before else { return }
            copies.save(state.known.text, as: .registrations)
        }
    }
}
