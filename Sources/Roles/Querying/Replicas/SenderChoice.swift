internal import ClusterInterface
internal import Synchronization

/// Chooses the ingesters that send their series; the others send digests.
final class SenderChoice: Sendable {
    private struct State {
        var turn = 0
        /// For each ingester that was slow, the time until which it is not chosen, measured from the creation of this
        /// object.
        var avoided: [String: Duration] = [:]
    }

    private static let avoidedTime = Duration.seconds(10)

    /// The zone of this querier; empty if it has none.
    private let zone: String
    private let elapsed: @Sendable () -> Duration
    private let state = Mutex(State())

    init(zone: String, clock: any Clock<Duration>) {
        self.zone = zone
        elapsed = Fetcher.stopwatch(clock)
    }

    func isNear(_ member: ReadSet.Member) -> Bool { !zone.isEmpty && member.zone == zone }

    /// Chooses the members of one failure domain as senders, because together they have each series at most once.
    ///
    /// The best choice is a domain in which no member is missing, unreachable or avoided. Among equally good domains,
    /// one in the querier's zone is preferred. Remaining ties are broken round-robin.
    func senders(among readers: ReadSet) -> Set<Int> {
        let members = readers.members
        // A tolerance of zero means that series are not replicated, so all members have to send their series.
        guard readers.tolerated > 0 else { return Set(members.indices) }
        let (turn, avoided) = state.withLock { state in
            state.turn += 1
            if !state.avoided.isEmpty {
                let now = elapsed()
                state.avoided = state.avoided.filter { $0.value > now }
            }
            return (state.turn, state.avoided)
        }
        let failing = members.filter {
            avoided[$0.instance] != nil || $0.client.unreachableCause != nil
        }
        let bad = Set(failing.map(\.domain) + readers.missing.map(\.domain))
        let good = members.filter { !bad.contains($0.domain) }
        guard
            let best = [good.filter(isNear), good, members.filter(isNear), members].first(where: {
                !$0.isEmpty
            })
        else {
            return []
        }
        let domain = best[turn % best.count].domain
        return Set(members.indices.filter { members[$0].domain == domain })
    }

    /// Avoids these ingesters as senders for a while.
    func avoid(_ instances: [String]) {
        guard !instances.isEmpty else { return }
        let until = elapsed() + Self.avoidedTime
        state.withLock { state in
            for instance in instances { state.avoided[instance] = until }
        }
    }
}
