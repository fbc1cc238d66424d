public import MetricsModel
internal import Synchronization

/// The current limits of all tenants; each role reads them once per request.
///
/// A change replaces all limits at once. A running request keeps the limits that it has read, so no request sees a
/// mixture.
public final class LimitsTable: Sendable {
    /// The limits of all tenants at one moment.
    private struct Snapshot {
        var defaults: TenantLimits
        var overrides: [TenantID: TenantLimits]
    }

    private let snapshot: Mutex<Snapshot>
    private let observers = Mutex<[@Sendable (Change) -> Void]>([])

    /// A change of limits, just before it takes effect.
    public struct Change: Sendable {
        public var former: [TenantID: TenantLimits]
        public var coming: [TenantID: TenantLimits]
        public var defaults: TenantLimits
    }

    /// - Parameter defaults: The limits for tenants that have no overrides.
    public init(
        defaults: TenantLimits = TenantLimits(),
        overrides: [TenantID: TenantLimits] = [:]
    ) {
        snapshot = Mutex(Snapshot(defaults: defaults, overrides: overrides))
    }

    /// The limits of a tenant; costs one dictionary look-up.
    public func limits(for tenant: TenantID) -> TenantLimits {
        snapshot.withLock { $0.overrides[tenant] ?? $0.defaults }
    }

    /// The limits for tenants that have no overrides of their own.
    public var defaults: TenantLimits { snapshot.withLock { $0.defaults } }

    package var overrides: [TenantID: TenantLimits] { snapshot.withLock { $0.overrides } }

    /// Registers `body` to be called before each change of the limits.
    public func observe(_ body: @escaping @Sendable (Change) -> Void) {
        observers.withLock { $0.append(body) }
    }

    /// Replaces the limits of all tenants at once.
    public func replace(overrides: [TenantID: TenantLimits]) {
        let (former, defaults) = snapshot.withLock { ($0.overrides, $0.defaults) }
        let change = Change(former: former, coming: overrides, defaults: defaults)
        for observer in observers.withLock({ $0 }) { observer(change) }
        // Return the old dictionary, so that it is freed only after the lock is released.
        _ = snapshot.withLock { snapshot in
            let old = snapshot.overrides
            snapshot.overrides = overrides
            return old
        }
    }
}
