import HashRing
import TestSupport
import Testing

/// An ingester serves and then leaves, while its store is slow, fails, loses the row and goes back to earlier rows.
@Suite struct RingMembershipModelTests {
    /// The ingester's row, and the calls that wait for the store.
    private struct Store {
        /// The epoch of the row; nil if there is no row.
        var row: Int64?
        var lastEpoch: Int64 = 5
        var calls: [RingMembership.Effect] = []

        mutating func answer(_ call: RingMembership.Effect) -> RingMembership.Event {
            switch call {
            case .register(var member):
                lastEpoch += 1
                (row, member.epoch) = (lastEpoch, lastEpoch)
                return .registered(member, others: [])
            case .heartbeat(let member) where row == member.epoch:
                return .heartbeatStored
            case .unregister(let member) where row ?? member.epoch == member.epoch:
                row = nil
                return .unregistered
            case .heartbeat(let member), .unregister(let member):
                return row ?? 0 > member.epoch ? .fenced : .forgotten
            default: preconditionFailure("\(call) is not a call to the store")
            }
        }
    }

    @Test func `an ingester that has left has no row, and never fences itself`() {
        for seed in UInt64(0)..<500 {
            let (reason, store) = run(seed: seed)
            let registers = store.calls.contains { if case .register = $0 { true } else { false } }
            #expect(reason == .left && store.row == nil && !registers, "seed \(seed)")
        }
    }

    private func run(seed: UInt64) -> (RingMembership.StopReason?, Store) {
        var random = SeededGenerator(seed: seed)
        let member = RingMember(instance: "a", address: "a:1", state: .active, tokens: [])
        var life = RingMembership(member: member, tokenCount: 2, tokenSeed: 1)
        var (store, isFlushing) = (Store(), false)
        var events: [RingMembership.Event] = [.started, .logReplayed]
        for step in Int64(0)..<2000 {
            switch Int.random(in: 0..<12, using: &random) {
            case 0: store.row = Bool.random(using: &random) ? nil : 1
            case 1: events.append(.readOnlyRequested(Bool.random(using: &random)))
            case 2 where step > 30: events.append(isFlushing ? .flushed : .stopRequested)
            case 3 where !store.calls.isEmpty:
                store.calls.removeFirst()
                events.append(.storeFailed)
            case 4..<8 where !store.calls.isEmpty:
                let call = store.calls.removeFirst()
                events.append(store.answer(call))
            default: events.append(.ticked)
            }
            if events.contains(.flushed) { isFlushing = false }
            for effect in events.flatMap({ life.handle($0, at: 700 * step) }) {
                switch effect {
                case .register, .heartbeat, .unregister: store.calls.append(effect)
                case .flushEverything: isFlushing = true
                case .stop(let reason): return (reason, store)
                default: break
                }
            }
            events = []
        }
        return (nil, store)
    }
}
