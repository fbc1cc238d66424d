import ClusterInterface
import MetricsModel
import Synchronization

@testable import Ruling

/// The leases and states of rule groups in memory, with a clock of its own.
final class SimulatedRuleStore: RuleStore {
    struct State {
        /// Milliseconds.
        var now: Int64 = 0
        var leases: [String: (lease: Lease, holder: String, end: Int64)] = [:]
        var epoch: Int64 = 0
        var rows: [RuleGroupKey: RuleStateRow] = [:]
        /// The newest row of each group, ordered by version.
        var groups: [RuleGroupRow] = []
        var readCount = 0
    }

    let state = Mutex(State())

    private func perform<Value: Sendable>(_ body: (inout State) throws -> Value) throws -> Value {
        try state.withLock { try body(&$0) }
    }

    // MARK: LeaseStore

    func acquireLease(
        _ name: String,
        of tenant: TenantID,
        holder: String,
        lasting: Duration
    ) async throws -> Lease? {
        try perform { state in
            if let held = state.leases[name], held.end >= state.now { return nil }
            state.epoch += 1
            let lease = Lease(tenant: tenant, name: name, epoch: state.epoch)
            state.leases[name] = (lease, holder, state.now + Int64(lasting / .milliseconds(1)))
            return lease
        }
    }

    func renewLease(_ lease: Lease, lasting: Duration) async throws {
        guard try await renewRuleLeases([lease], lasting: lasting).contains(lease) else {
            throw StoreError.leaseLost(lease.name)
        }
    }

    func releaseLease(_ lease: Lease) async throws {
        try perform { state in
            if state.leases[lease.name]?.lease == lease { state.leases[lease.name] = nil }
        }
    }

    func renewRuleLeases(_ leases: [Lease], lasting: Duration) async throws -> [Lease] {
        try perform { state in
            for lease in leases where state.leases[lease.name]?.lease == lease {
                state.leases[lease.name]?.end = state.now + Int64(lasting / .milliseconds(1))
            }
            return state.leases.values.filter { $0.end >= state.now }.map(\.lease)
                .sorted { $0.name < $1.name }
        }
    }

    // MARK: States

    func ruleStates(of tenant: TenantID?) async throws -> [RuleStateRow] {
        try perform { state in
            state.readCount += 1
            return state.rows.values.filter { tenant == nil || $0.key.tenant == tenant }
        }
    }

    func write(_ row: RuleStateRow, under lease: Lease?) async throws {
        try perform { state in
            try Self.require(lease, state)
            state.rows[row.key] = row
        }
    }

    func removeRuleState(of group: RuleGroupKey, under lease: Lease?) async throws {
        try perform { state in
            try Self.require(lease, state)
            state.rows[group] = nil
        }
    }

    private static func require(_ lease: Lease?, _ state: State) throws {
        guard let lease, state.leases[lease.name]?.lease != lease else { return }
        throw StoreError.leaseLost(lease.name)
    }

    // MARK: Groups

    func ruleGroups(changedAfter version: Int64, limit: Int) async throws -> [RuleGroupRow] {
        try perform { Array($0.groups.filter { $0.version > version }.prefix(limit)) }
    }

    func ruleGroups(of tenant: TenantID) async throws -> [RuleGroupRow] { [] }

    func ruleGroupHistory(_ group: RuleGroupKey, limit: Int) async throws -> [RuleGroupRow] { [] }

    func writeRuleGroups(
        _ documents: [RuleGroupKey: String],
        of tenant: TenantID,
        author: String,
        maximumCount: Int
    ) async throws -> Int { 0 }
}
