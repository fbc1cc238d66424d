internal import BackgroundWork
package import ClusterInterface
internal import ClusterMembership
internal import ServiceLifecycle
package import StorageSchema

/// Makes the ingesters flush a tenant when an import asks for it through the store.
package struct FlushRequestService: Service {
    private let store: any SQLStore & RoleStore
    private let ingesters: any IngesterDirectory
    private let clock: any ProcessClock

    /// The number of quick polls after a request, because an import of many tenants soon sends the next one.
    private static let quickLooks = 50

    package init(
        _ store: any SQLStore & RoleStore,
        ingesters: any IngesterDirectory,
        clock: any ProcessClock
    ) {
        (self.store, self.ingesters, self.clock) = (store, ingesters, clock)
    }

    package func run() async throws {
        let intervals = FlushRequests.intervals
        var quickLooks = 0
        await PeriodicJob(every: quickLooks > 0 ? intervals.busy : intervals.idle, on: clock).run {
            // Errors are ignored: the import reports an unanswered request, and other services report store failures.
            let wasAsked = try? await FlushRequests(store).answer {
                try await ingesters.storeSamples(of: $0, on: store)
            }
            quickLooks = wasAsked == true ? Self.quickLooks : max(0, quickLooks - 1)
        }
    }
}
