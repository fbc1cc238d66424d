package import MetricsModel

/// Decides which tenant a free recorder task serves next; no tenant is served by two tasks at a time.
package struct RecordingSchedule: Sendable {
    /// The tenants that no task is serving, sorted so that the tenant that is due first is at the end.
    private var waiting: [(tenant: TenantID, queue: RecordingQueue, dueAt: Int64)] = []
    private var running: Set<TenantID> = []

    package init() {}

    /// Adds new tenants, which are due at once, and drops the waiting tenants that are not in the set.
    package mutating func setTenants(_ tenants: Set<TenantID>) {
        waiting.removeAll { !tenants.contains($0.tenant) }
        waiting += tenants.subtracting(running).subtracting(waiting.map(\.tenant)).sorted().map {
            ($0, RecordingQueue(), .min)
        }
    }

    /// Takes the tenant that has been due for the longest time; the caller has to put it back.
    package mutating func take(at now: Int64) -> (tenant: TenantID, queue: RecordingQueue)? {
        guard let next = waiting.last, next.dueAt <= now else { return nil }
        running.insert(waiting.removeLast().tenant)
        return (next.tenant, next.queue)
    }

    package mutating func putBack(_ queue: RecordingQueue, of tenant: TenantID, dueAt: Int64) {
        running.remove(tenant)
        waiting.insert((tenant, queue, dueAt), at: waiting.partitioningIndex { $0.dueAt <= dueAt })
    }
}
