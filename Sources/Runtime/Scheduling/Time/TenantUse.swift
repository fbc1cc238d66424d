package import ClusterInterface
package import MetricsModel
internal import Synchronization

/// Tracks each tenant's recent compute time, to choose whose work runs next.
///
/// Only differences between tenants count. When an idle tenant becomes active, its time is raised to the lowest time
/// among the active tenants, so it gains no credit from being idle. A tenant is also not penalised for compute time
/// that it used while no other tenant had work.
///
/// The times of two tenants never differ by more than ``greatestLead``. To keep this bound, the lower times are raised.
/// If the higher times were capped instead, all busy tenants would reach the cap and so have the same priority,
/// whatever their usage and their weights.
package final class TenantUse: Sendable {
    private struct State {
        /// Each tenant's compute time in nanoseconds, divided by its weight; read it with `time(of:)`.
        var recorded: [TenantID: Int64] = [:]
        /// The lower bound on every tenant's time: the highest time minus `greatestLead`, but at least 0.
        var minimum: Int64 = 0
        /// The tenants whose work runs or waits.
        var active: [TenantID: Active] = [:]

        /// The lowest compute time among the tenants that have running or waiting work.
        var floor: Int64? { active.keys.lazy.map { self.time(of: $0) }.min() }

        func time(of tenant: TenantID) -> Int64 { max(recorded[tenant] ?? 0, minimum) }
    }

    private struct Active {
        /// The number of the tenant's work items that are running or waiting; always more than 0.
        var count = 0
        var weight: Int64 = 1
    }

    /// The greatest difference between the times of two tenants, in nanoseconds.
    ///
    /// It limits how long a tenant waits because of its past use. It is far longer than a time slice or a small query,
    /// so that those are counted in full.
    static let greatestLead: Int64 = 2_000_000_000

    private let state = Mutex(State())
    private let limits: LimitsTable?

    /// - Parameter limits: The table with the weights of tenants; nil if all tenants have the same weight.
    package init(limits: LimitsTable? = nil) { self.limits = limits }

    /// The tenant's compute time in nanoseconds, divided by its weight.
    ///
    /// The value is meaningful only in comparison with the values of other tenants.
    package func time(of tenant: TenantID) -> Int64 { state.withLock { $0.time(of: tenant) } }

    package func add(_ nanoseconds: Int64, to tenant: TenantID) {
        state.withLock { state in
            let weight = state.active[tenant]?.weight ?? 1
            let total = state.time(of: tenant) + nanoseconds / weight
            state.recorded[tenant] = total
            state.minimum = max(state.minimum, total - Self.greatestLead)
        }
    }

    /// Records that a piece of the tenant's work has begun to wait or run.
    package func begin(_ tenant: TenantID) {
        let weight = Int64(limits?.limits(for: tenant).tenantWeight ?? 1)
        state.withLock { state in
            if state.active[tenant] == nil, let floor = state.floor {
                state.recorded[tenant] = max(state.recorded[tenant] ?? floor, floor)
            }
            state.active[tenant, default: Active()].count += 1
            state.active[tenant]?.weight = weight
        }
    }

    /// Records that a piece of the tenant's work has ended.
    ///
    /// The method may also drop the recorded time of idle tenants, if that time is at most the lowest time among the
    /// active tenants.
    package func end(_ tenant: TenantID) {
        state.withLock { state in
            guard let active = state.active[tenant] else { return }
            guard active.count == 1 else {
                state.active[tenant]?.count -= 1
                return
            }
            state.active[tenant] = nil
            guard let floor = state.floor else {
                state.recorded.removeAll(keepingCapacity: true)
                state.minimum = 0
                return
            }
            if state.time(of: tenant) <= floor { state.recorded[tenant] = nil }
            guard state.recorded.count > 2 * state.active.count + 64 else { return }
            state.recorded = state.recorded.filter {
                $0.value > floor || state.active[$0.key] != nil
            }
        }
    }
}
