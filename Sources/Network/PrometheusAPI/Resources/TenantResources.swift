package import MetricsModel
package import Scheduling

/// The memory and the threads that the requests of all tenants share.
package struct TenantResources: Sendable {
    let ledger: MemoryLedger
    /// Returns the executor for the requests of a tenant, or nil to run them on the threads that serve connections.
    let executors: @Sendable (TenantID) -> (any TaskExecutor)?

    package init(
        ledger: MemoryLedger = MemoryLedger(),
        executors: @escaping @Sendable (TenantID) -> (any TaskExecutor)? = { _ in nil }
    ) {
        self.ledger = ledger
        self.executors = executors
    }
}
