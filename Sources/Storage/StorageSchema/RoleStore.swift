package import ClusterInterface
package import HashRing

/// Everything that the roles of a process need of its database.
///
/// Both SQL stores get these calls from ``SQLStore``, which describes them. The simulation has a store without SQL.
package protocol RoleStore: BlockMaintenance, RingStore, DistributorStore, LeaseStore,
    DeletionStore, HATrackerStore, OverridesStore, RuleStore, DataLossStore
{
    var retention: any RetentionStore { get }
    var objectCatalog: any ObjectCatalog { get }

    func readMovedBlocks(from bucket: any ObjectStore)
    func totalToMove(endingBy time: Int64, storedFor age: Duration) async throws -> BlockTotal
    @discardableResult
    func checkCatalog(onlyIfDue: Bool) async throws -> [DataLoss]
    func checkImports(known: Int64) async throws -> Int64
    func clusterID() async throws -> String
    func wallClock() async throws -> Int64
    func departedMembers() async throws -> [RingMember]
    func knownProcesses(heartbeatTimeout: Duration) async throws -> [KnownProcess]
}
