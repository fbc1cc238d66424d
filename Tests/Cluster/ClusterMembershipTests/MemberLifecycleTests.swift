import ClusterInterface
import ClusterMembership
import HashRing
import Synchronization
import TestSupport
import Testing

@Suite(.timeLimit(.minutes(1))) struct MemberLifecycleTests {
    /// A fake ingester that records the calls that it receives.
    private final class Participant: RingParticipant {
        let log = Mutex<[String]>([])
        let failedFlushes = Mutex(0)
        /// Called when the ingester begins to serve both reads and writes.
        let onServing: @Sendable () -> Void

        init(onServing: @escaping @Sendable () -> Void) { self.onServing = onServing }

        var unstoredAge: Int64? { 7 }
        var stalledFlushes: StalledFlushes? { nil }
        var hasUnstoredSamples: Bool { true }
        var cannotWrite: Bool { false }

        func noteKnown() {}

        func serve(reads: Bool, writes: Bool, phase: RingMembership.Phase) {
            log.withLock { $0.append("serve \(reads) \(writes)") }
            if reads, writes { onServing() }
        }

        func setDeletionsSeen(_ number: Int64?) {}

        var hasUnrestoredTenants: Bool { false }

        func restore() async -> Bool { await flushAll() }

        func replayLog() async -> Bool {
            log.withLock { $0.append("replay") }
            return true
        }

        func flushAll() async -> Bool {
            log.withLock { $0.append("flush") }
            return failedFlushes.withLock { count in
                count -= 1
                return count < 0
            }
        }

        func flush(olderThan age: Int64) async { log.withLock { $0.append("flush older") } }

        func noteFailure(_ error: any Error, meaning event: RingMembership.Event) {
            log.withLock { $0.append("\(event)") }
        }
    }

    private let store = MemoryRing()
    private let control = MemberControl(isReadOnly: false) { _ in }

    private func lifecycle(
        _ participant: Participant,
        isLogComplete: Bool = true
    ) -> MemberLifecycle {
        let member = RingMember(instance: "a", address: "a:1", state: .pending, tokens: [])
        return MemberLifecycle(
            RingMembership(member: member, tokenCount: 4, tokenSeed: 1),
            of: participant,
            control: control,
            gaps: .forTests(clock: ManualClock(sleep: .skips), isLogComplete: isLogComplete),
            store: store,
            clock: ManualClock(sleep: .skips)
        )
    }

    @Test func `an ingester that leaves stores everything before its row is removed`()
        async throws
    {
        let control = control
        let participant = Participant { Task { await control.leave() } }
        participant.failedFlushes.withLock { $0 = 2 }
        #expect(try await lifecycle(participant).run() == .left)
        #expect(await control.leave())
        #expect(store.rows.isEmpty)
        #expect(store.calls.last == "unregister")
        #expect(store.calls.contains("heartbeat LEAVING"))
        let log = participant.log.withLock { $0 }
        #expect(log.suffix(4) == ["serve true false", "flush", "flush", "flush"])
    }

    @Test func `a request to stop may come before the start`() async throws {
        let lifecycle = lifecycle(Participant {})
        lifecycle.stop()
        #expect(try await lifecycle.run() == .left)
    }

    @Test func `an ingester whose lost samples nobody has stored stays on the ring when it stops`()
        async throws
    {
        store.set(RingMember(instance: "a", address: "a:1", state: .active, tokens: [1]))
        let control = control
        let participant = Participant { Task { await control.leave() } }
        #expect(try await lifecycle(participant, isLogComplete: false).run() == .left)
        #expect(await !control.leave())
        #expect(store.rows.map { $0.gap != nil } == [true])
    }

    @Test func `an ingester that has lost its identity ends at once`() async throws {
        let store = store
        let participant = Participant {
            var row = store.rows[0]
            row.epoch += 1
            store.set(row)
        }
        #expect(try await lifecycle(participant).run() == .fenced)
        #expect(await !control.leave())
        let log = participant.log.withLock { $0 }
        // Check the last `serve` entry rather than the last entry of the log, because one more failed heartbeat may be
        // logged before the lifecycle ends.
        #expect(log.last { $0.hasPrefix("serve") } == "serve false false")
        #expect(!log.contains("flush"))
    }

    @Test func `an ingester that the store has lost registers again with the same tokens`()
        async throws
    {
        let store = store
        let participant = Participant { store.remove("a") }
        let lifecycle = lifecycle(participant)
        let running = Task { try await lifecycle.run() }
        // Wait for the second registration before stopping. If the ingester were stopped earlier, it could leave
        // without registering again.
        try await eventually { store.calls.count { $0.hasPrefix("register") } >= 2 }
        lifecycle.stop()
        let reason = try await running.value
        #expect(reason == .left)
        #expect(participant.log.withLock { $0 }.contains("forgotten"))
        #expect(
            store.calls.filter { $0.hasPrefix("register") } == [
                "register with 0 tokens", "register with 4 tokens",
            ]
        )
    }
}
