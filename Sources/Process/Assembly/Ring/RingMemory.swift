internal import ClusterInterface
internal import ClusterMembership
internal import HashRing
internal import Logging
internal import Synchronization

/// Remembers which ingesters a process has seen on the ring, and tells a database that has forgotten some.
///
/// `KnownIngesters` decides; see `docs/design/failover.md`.
final class RingMemory: Sendable {
    private struct State {
        var known = KnownIngesters(text: "")
        var comparedTerm: String?
        /// nil in an ingester, whose ``IngesterRingRecovery`` saves the list beside the log.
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

    /// Takes what an earlier process knew; call it before the services start.
    func restore(_ known: KnownIngesters) { state.withLock { $0.known = known } }

    /// Begins with what the last run knew, and saves each change; call it before the services start.
    func keep(in copies: StoreCopyFiles?) {
        restore(KnownIngesters(text: copies?.saved(String.self, as: .registrations) ?? ""))
        state.withLock { $0.copies = copies }
    }

    /// Takes a reading of the ring.
    func take(_ members: [RingMember]) {
        let now = clock.wallClock
        change { $0.take(members, at: now) }
    }

    /// Lists the ingesters that the database has forgotten, unless that was done in the term.
    func compare(in term: String) async throws {
        guard state.withLock({ $0.comparedTerm }) != term else { return }
        try await compare()
        state.withLock { $0.comparedTerm = term }
    }

    /// Lists the ingesters that the database has forgotten.
    ///
    /// An ingester calls it before each registration, which could give out a lost epoch again.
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
