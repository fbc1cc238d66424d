package import ClusterInterface
package import MetricsModel
internal import Synchronization

/// Tracks each tenant's recent compute time, to choose whose work runs next.
///
/// Only differences between tenants count. When an idle tenant becomes active, its time is raised to the lowest time
/// among the active tenants, so it gains no credit from being idle. A tenant is also not penalised for compute time
/// that it used while no other tenant had work.
package final class TenantUse: Sendable {
    private struct State {
        /// Each tenant's compute time in nanoseconds, divided by its weight.
        var time: [TenantID: Int64] = [:]
        /// The tenants whose work runs or waits.
        var active: [TenantID: Active] = [:]

        /// The lowest compute time among the tenants that have running or waiting work.
        var floor: Int64? { active.keys.lazy.map { time[$0] ?? 0 }.min() }
    }

    private struct Active {
        /// The number of the tenant's work items that are running or waiting; always more than 0.
        var count = 0
        var weight: Int64 = 1
    }

    private let state = Mutex(State())
    private let limits: LimitsTable?

    /// - Parameter limits: The table with the weights of tenants; nil if all tenants have the same weight.
    package init(limits: LimitsTable? = nil) { self.limits = limits }

    /// The tenant's compute time in nanoseconds, divided by its weight.
    ///
    /// The value is meaningful only in comparison with the values of other tenants.
    package func time(of tenant: TenantID) -> Int64 { state.withLock { $0.time[tenant] ?? 0 } }

    package func add(_ nanoseconds: Int64, to tenant: TenantID) {
        state.withLock { state in
            state.time[tenant, default: 0] += nanoseconds / (state.active[tenant]?.weight ?? 1)
        }
    }

    /// Records that a piece of the tenant's work has begun to wait or run.
    package func begin(_ tenant: TenantID) {
        let weight = Int64(limits?.limits(for: tenant).tenantWeight ?? 1)
        state.withLock { state in
            if state.active[tenant] == nil, let floor = state.floor {
                state.time[tenant] = max(state.time[tenant] ?? floor, floor)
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
                state.time.removeAll(keepingCapacity: true)
                return
            }
            if state.time[tenant] ?? 0 <= floor { state.time[tenant] = nil }
            guard state.time.count > 2 * state.active.count + 64 else { return }
            state.time = state.time.filter { $0.value > floor || state.active[$0.key] != nil }
        }
    }
}
