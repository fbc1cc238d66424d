package import ClusterInterface
package import HashRing

/// The database operations that the roles of a process need.
///
/// ``SQLStore`` implements and documents them for both PostgreSQL and SQLite. The simulation uses an implementation
/// without SQL.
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
