package import ClusterInterface
package import HashRing
package import MetricsModel
internal import Synchronization

/// Keeps one process' copy of the ring up to date, and says which ingesters a query has to ask.
///
/// It polls the store for changes to the ring. While the store is unavailable, the last copy is used.
package final class RingWatch: IngesterDirectory {
    /// Something that has happened, for logs, metrics and the code that writes to ingesters.
    package enum Event: Sendable {
        /// The ring was read; `movesSeries` says whether writes are routed to different members or addresses from now
        /// on.
        case read(ObservedRing, movesSeries: Bool)
        /// The store did not answer. `isKnown` says whether there is an earlier copy to use.
        case readingFailed(any Error, isKnown: Bool)
        /// A dead member was removed from the ring, because all its samples are in blocks.
        case forgotten(RingMember)
        /// A dead member could not be removed. This is tried again after the next read.
        case notForgotten(RingMember, any Error)
    }

    /// The snapshot of the ring that callers read.
    ///
    /// It is replaced as a whole, so that no caller waits while a new ring is computed.
    private struct Known {
        var ring: HashRing
        var members: [ShownMember] = []
        var readers: RingReaders?
        var departures = RingDepartures()
        /// The uptime at the last read of the ring; nil before the first read.
        var readAt: Int64?
        /// The uptime at which the ring came from the store; nil if that is not known.
        ///
        /// For a saved ring, this time is before the start of the process.
        var fetchedAt: Int64?
    }

    private struct Work {
        var observed: ObservedRing
        /// The number of reads of the ring that have been started; it gives each read its sequence number.
        var begunReadings = 0
        /// The sequence number of the read whose result is in ``observed``.
        var takenReading = 0
        /// The uptime at which the read numbered ``takenReading`` began; nil before the first read.
        var begunAt: Int64?
        /// Whether this process's poll and heartbeat timing has yet to be checked against the settings of an ingester.
        var checksTiming = false
        var conflict: SharedSettings.Conflict?
        var copies: (any StoreCopies)?
        /// The ring as last saved in `copies`; nil before the first read.
        var saved: RingCopy?
        /// The uptime at which the time of a read was last saved in `copies`.
        var timeSavedAt: Int64?
    }

    private let store: any RingStore
    private let settings: MembershipSettings
    package let shards: TenantShards
    private let clock: any ProcessClock
    private let departed: (@Sendable () async throws -> [RingMember])?
    private let client: @Sendable (RingMember) -> any IngesterClient
    private let observers = Mutex<[@Sendable (Event) -> Void]>([])
    private let work: Mutex<Work>
    private let known: Mutex<Known>

    /// The polling interval while the watch waits for the tenants' limits to be loaded.
    private static let limitsPause = Duration.milliseconds(100)
    /// The shortest time between two saves of the time at which the ring was read, in milliseconds.
    private static let timeSaveInterval: Int64 = 8_000

    /// - Parameters:
    ///   - departed: Returns the members that have left the ring and have not returned; their heartbeat ages tell when
    ///     they left. If it is nil, the watch assumes that any number of members may have left just before the first
    ///     read, or during a pause between two reads.
    ///   - client: Returns the client of a member.
    package init(
        store: any RingStore,
        settings: MembershipSettings,
        shards: TenantShards,
        clock: any ProcessClock,
        departed: (@Sendable () async throws -> [RingMember])? = nil,
        client: @escaping @Sendable (RingMember) -> any IngesterClient
    ) {
        self.store = store
        self.settings = settings
        self.shards = shards
        self.clock = clock
        self.departed = departed
        self.client = client
        let observed = ObservedRing(settings: settings, lag: shards.lag)
        work = Mutex(Work(observed: observed))
        known = Mutex(Known(ring: observed.ring))
    }

    /// The ring as it was last read.
    ///
    /// Members that are dead or accept no writes get no series.
    package var ring: HashRing { known.withLock { $0.ring } }

    /// The members as they were last read, and whether they can be reached now.
    package var members: [ShownMember] {
        let (members, readers) = known.withLock { ($0.members, $0.readers) }
        let clients = Dictionary(
            readers?.all.members.map { ($0.instance, $0.client) } ?? [],
            uniquingKeysWith: { first, _ in first }
        )
        return members.map { member in
            var member = member
            member.unreachableCause = clients[member.member.instance]?.unreachableCause
            return member
        }
    }

    /// Calls `body` for each event from now on.
    ///
    /// `body` must return quickly, and must not read the ring again.
    package func observe(_ body: @escaping @Sendable (Event) -> Void) {
        observers.withLock { $0.append(body) }
    }

    /// The mismatch of settings that forbids this process to use the ring; nil if its settings agree with the ring's.
    package var conflict: SharedSettings.Conflict? { work.withLock { $0.conflict } }

    /// Makes the watch also check this process's poll and heartbeat timing against the first ingesters that it sees.
    ///
    /// Ingesters that appear later are not checked. Otherwise a rollout of new intervals would stop the processes that
    /// still run with the old intervals.
    package func checkTiming() { work.withLock { $0.checksTiming = true } }

    /// Makes the watch save each change of the ring to `copies`, and start from the saved ring if the store is
    /// unavailable.
    package func keep(in copies: (any StoreCopies)?) { work.withLock { $0.copies = copies } }

    /// Reads the ring until the task is cancelled, or until there is a ``conflict``.
    package func run() async {
        // Wait for the tenants' limits, which contain the shard sizes. Without them, series would go to ingesters
        // outside their tenant's shard.
        while !shards.areUsable {
            guard (try? await clock.sleep(Self.limitsPause)) != nil else { return }
        }
        repeat {
            await poll()
            guard conflict == nil else { return }
        } while (try? await clock.sleep(about: settings.pollInterval)) != nil
    }

    package func readers() -> ReadSet { known.withLock { $0.readers }?.all ?? .unread }

    package func readers(of tenant: TenantID) -> ReadSet {
        known.withLock { $0.readers }?.readers(of: tenant, by: shards) ?? .unread
    }

    /// Returns the tenants whose shards have not included the ingester `instance` recently.
    ///
    /// Queries of these tenants may skip that ingester.
    ///
    /// - Returns: nil if the shard sizes or the recent changes to the ring are unknown, or if the ring does not list
    ///   the ingester.
    package func strayTenants(
        among tenants: [TenantID],
        on instance: String,
        margin: RingHistory.Margin = .long
    ) -> [TenantID]? {
        let (ring, history) = work.withLock { ($0.observed.ring, $0.observed.history) }
        guard shards.areKnown,
            let lookBack = history.lookBackOfWrites(on: ring, at: clock.uptime, margin: margin),
            let index = ring.members.firstIndex(where: { $0.instance == instance })
        else { return nil }
        return tenants.filter {
            shards.readers(of: $0, on: ring, lookBack)?.contains(index) == false
        }
    }

    /// This process's ring, if it is older than ``MembershipSettings/outdatedRingAge``.
    package var outdatedRing: OutdatedRing? {
        guard let age, age > settings.outdatedRingAge else { return nil }
        return OutdatedRing(age: age, deadInstances: deadMembers.map(\.instance))
    }

    /// Whether this process has read the ring well after another process last did.
    package func isAhead(of other: OutdatedRing) -> Bool {
        age.map { other.age > $0 + settings.outdatedRingAge } ?? false
    }

    /// Whether another process's ring may route writes to a member that has since died or has been removed.
    package func hasLostMember(since other: OutdatedRing) -> Bool {
        let departure = known.withLock { $0.departures }.latest(exceptOf: other.deadInstances)
        return departure > clock.wallClock - other.age
            || deadMembers.contains {
                $0.state.takesWrites && !other.deadInstances.contains($0.instance)
            }
    }

    /// Whether a tenant's writes go to a shard that does not include the ingester `instance`.
    package func isOutsideShard(of tenant: TenantID, _ instance: String) -> Bool {
        let ring = ring
        guard shards.areKnown, let writers = shards.writers(of: tenant, on: ring) else {
            return false
        }
        return !writers.contains { ring.members[$0].instance == instance }
    }

    private var deadMembers: [RingMember] {
        known.withLock { $0.members }.filter(\.isSilent).map(\.member)
    }

    private var age: Int64? { known.withLock { $0.fetchedAt }.map { clock.uptime - $0 } }

    package func refresh() async throws {
        // Refresh an old copy of the ring, because it may lack new ingesters that already accept writes. Skip the
        // refresh before the first read, when there are no ingesters to ask.
        guard let readAt = known.withLock({ $0.readAt }),
            clock.uptime - readAt > (settings.propagationDelay * 0.8).milliseconds
        else { return }
        try await refreshNow()
    }

    package func refreshNow() async throws { _ = try await read() }

    /// Reads all rows of the ring instead of only the changed rows, so that a status page can show each member's exact
    /// heartbeat age.
    package func refreshAll() async throws { _ = try await read(isWhole: true) }

    private func poll() async {
        do {
            let forgettable = try await read()
            saveTime()
            for member in forgettable { await forget(member) }
        } catch {
            if case StoreError.unavailable = error { restore() }
            note(.readingFailed(error, isKnown: known.withLock { $0.readAt != nil }))
        }
    }

    /// - Returns: Dead members that can be removed from the ring.
    private func read(isWhole: Bool = false) async throws -> [RingMember] {
        let (number, copy) = work.withLock { work in
            work.begunReadings += 1
            return (
                work.begunReadings,
                work.begunAt.map { (members: work.observed.members, begunAt: $0) }
            )
        }
        let begunAt = clock.uptime
        // The departed members and the current members come from separate calls, and a member may leave or return in
        // between. The first read of the ring therefore fetches the departed members twice: here, and again below.
        // Later reads skip the call here, because it would double the wait during an outage of the store.
        let departedBefore = copy == nil ? await departedMembers() : []
        let members = try await members(since: isWhole ? nil : copy)
        try checkSettings(against: members)
        // An ingester may have joined, accepted writes and left again since the previous read. A new member accepts
        // writes only after the propagation delay, so this is possible only if the two reads are further apart than
        // that delay.
        let mayHaveMissed =
            copy.map { clock.uptime - $0.begunAt > settings.propagationDelay.milliseconds } ?? true
        let departedAfter = mayHaveMissed ? await departedMembers() : []
        return work.withLock { work in
            // Discard this result if a read that began later has finished first, because that read's result is newer.
            guard number > work.takenReading else { return [] }
            work.takenReading = number
            work.begunAt = begunAt
            if mayHaveMissed {
                let departed = departedBefore.flatMap { before in departedAfter.map { before + $0 }
                }
                work.observed.take(departed: departed, wallClock: clock.wallClock)
            }
            let forgettable = take(members, by: &work.observed)
            let copy = RingCopy(work.observed, settings: settings.shared)
            if exchange(&work.saved, with: copy) != copy { work.copies?.save(copy, as: .ring) }
            return forgettable
        }
    }

    /// Saves when the ring was read, so that the next run knows how old the saved ring is.
    private func saveTime() {
        let now = clock.uptime
        let copies = work.withLock { work -> (any StoreCopies)? in
            if let last = work.timeSavedAt, now - last < Self.timeSaveInterval { return nil }
            work.timeSavedAt = now
            return work.copies
        }
        copies?.save(clock.wallClock, as: .ringTime)
    }

    private func restore() {
        work.withLock { work in
            guard work.saved == nil, let copy = work.copies?.load(RingCopy.self, from: .ring) else {
                return
            }
            work.saved = copy
            guard copy.settings == settings.shared else { return }
            work.observed.takePast(of: copy, wallClock: clock.wallClock)
            let now = clock.wallClock
            let readTime = work.copies?.load(Int64.self, from: .ringTime)
            // Give the restored ring an age of `propagationDelay`. It then counts as outdated, so each query tries to
            // refresh it.
            _ = take(
                copy.members(heartbeatTimeout: settings.heartbeatTimeout.milliseconds),
                by: &work.observed,
                age: settings.propagationDelay,
                fetchAge: readTime.map { now - min(max(0, $0), now) }
            )
        }
    }

    private func checkSettings(against members: [RingMember]) throws(SharedSettings.Conflict) {
        do throws(SharedSettings.Conflict) {
            try settings.shared.checkFactor(against: members)
            guard !members.isEmpty, work.withLock({ $0.checksTiming }) else { return }
            try settings.shared.checkTiming(
                heartbeatTimeout: settings.heartbeatTimeout.milliseconds,
                against: members
            )
            work.withLock { $0.checksTiming = false }
        } catch {
            work.withLock { $0.conflict = error }
            throw error
        }
    }

    /// Returns all members, fetching only the changes since the earlier read `copy` if that is possible.
    private func members(
        since copy: (members: [RingMember], begunAt: Int64)?
    ) async throws -> [RingMember] {
        var request = RingChanges.Request(
            heartbeatAge: settings.heartbeatTimeout.milliseconds / 2,
            registeredAge: (settings.pollInterval * 3).milliseconds
        )
        if let copy, clock.uptime - copy.begunAt < request.registeredAge {
            request.instances = copy.members.filter { !request.isSteady($0) }.map(\.instance)
            let changes = try await store.changes(request)
            let elapsed = clock.uptime - copy.begunAt
            if let members = changes.apply(to: copy.members, request, elapsed: elapsed) {
                return members
            }
        }
        return try await store.members()
    }

    /// The members that have left and are not back; nil if they are not known.
    private func departedMembers() async -> [RingMember]? { try? await departed?() }

    private func take(
        _ members: [RingMember],
        by observed: inout ObservedRing,
        age: Duration = .zero,
        fetchAge: Int64? = 0
    ) -> [RingMember] {
        let uptime = clock.uptime
        let changes = observed.take(
            members,
            uptime: uptime,
            wallClock: clock.wallClock,
            client: client
        )
        let new = Known(
            ring: observed.ring,
            members: observed.shownMembers,
            readers: observed.readers,
            departures: observed.departures,
            readAt: uptime - age.milliseconds,
            fetchedAt: fetchAge.map { uptime - $0 }
        )
        // Return the old snapshot from the closure, so that its memory is freed after the lock is released.
        _ = known.withLock { known in
            let old = known
            known = new
            return old
        }
        if let since = observed.readers?.lookBack.since { shards.forget(before: since) }
        note(.read(observed, movesSeries: changes.movesSeries))
        return changes.forgettable
    }

    private func forget(_ member: RingMember) async {
        do {
            try await store.unregister(member)
            note(.forgotten(member))
        } catch {
            note(.notForgotten(member, error))
        }
    }

    private func note(_ event: Event) {
        for observer in observers.withLock({ $0 }) { observer(event) }
    }
}
