internal import HashRing
internal import Logging
internal import Synchronization

/// Warns when the flushes of more tenants fail than a heartbeat can name.
final class StalledTenantsWarning: Sendable {
    private let logger: Logger
    private let wasExceeded = Atomic(false)

    init(logger: Logger) { self.logger = logger }

    /// Logs the warning if the count exceeds the limit, unless the previous count exceeded it too.
    func note(failingTenantCount count: Int) {
        let isExceeded = count > StalledFlushes.maximumTenants
        let isRepeated = wasExceeded.exchange(isExceeded, ordering: .relaxed)
        guard isExceeded, !isRepeated else { return }
        logger.warning(
            "flushes fail for more tenants than a heartbeat can name; if an ingester or its disk is lost, queries of all tenants count it as missing until these flushes succeed",
            metadata: ["tenants": "\(count)", "limit": "\(StalledFlushes.maximumTenants)"]
        )
    }
}
