import ClusterInterface
import HashRing
import Synchronization

/// The rows of a ring in memory; the store can be made unavailable.
final class MemoryRing: RingStore {
    private struct State {
        var rows: [String: RingMember] = [:]
        var isAway = false
        /// Names of the calls that have succeeded.
        var calls: [String] = []
    }

    private let state: Mutex<State>

    init(_ members: [RingMember] = []) {
        state = Mutex(
            State(rows: Dictionary(uniqueKeysWithValues: members.map { ($0.instance, $0) }))
        )
    }

    var rows: [RingMember] { state.withLock { Self.sorted($0) } }

    var calls: [String] { state.withLock { $0.calls } }

    func set(_ member: RingMember) { state.withLock { $0.rows[member.instance] = member } }

    func remove(_ instance: String) { state.withLock { $0.rows[instance] = nil } }

    func setAway(_ isAway: Bool) { state.withLock { $0.isAway = isAway } }

    func register(_ member: RingMember) async throws -> RingMember {
        try answer("register with \(member.tokens.count) tokens") { state in
            var row = member
            row.epoch = (state.rows[member.instance]?.epoch ?? 0) + 1
            if row.tokens.isEmpty { row.tokens = state.rows[member.instance]?.tokens ?? [] }
            state.rows[member.instance] = row
            return row
        }
    }

    func heartbeat(_ member: RingMember) async throws {
        try answer("heartbeat \(member.state.rawValue)") { state in
            try Self.check(member, state)
            guard state.rows[member.instance] != nil else { throw StoreError.missing("the row") }
            state.rows[member.instance] = member
        }
    }

    func unregister(_ member: RingMember) async throws {
        try answer("unregister") { state in
            try Self.check(member, state)
            state.rows[member.instance] = nil
        }
    }

    func members() async throws -> [RingMember] { try answer("members") { Self.sorted($0) } }

    private static func sorted(_ state: State) -> [RingMember] {
        state.rows.values.sorted { $0.instance < $1.instance }
    }

    private func answer<Value: Sendable>(
        _ name: String,
        _ call: (inout State) throws -> Value
    ) throws -> Value {
        try state.withLock { state in
            guard !state.isAway else { throw StoreError.unavailable("it is away") }
            let value = try call(&state)
            state.calls.append(name)
            return value
        }
    }

    private static func check(_ member: RingMember, _ state: State) throws {
        guard let row = state.rows[member.instance], row.epoch != member.epoch else { return }
        throw StoreError.fenced(instance: member.instance, epoch: row.epoch)
    }
}
