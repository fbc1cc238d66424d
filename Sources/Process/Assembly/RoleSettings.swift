package import ClusterMembership
package import Compaction
package import Distribution
package import Ingestion
package import Machine
package import Querying

/// The settings of all roles, with the defaults of a single process.
package struct RoleSettings: Sendable {
    /// The folder for the files of the process; created if it does not exist.
    package var directory = "./data"
    /// The name of the ingester in this process.
    package var instanceID = ""
    /// The resources of the process, which determine the sizes of the thread pools and, through ``fitBudgets(to:)``,
    /// the memory budgets.
    package var resources = ProcessResources.system
    package var membership = MembershipSettings()
    package var distributor = DistributorSettings()
    /// The maximum time that a write waits for the response of an ingester.
    package var writeTimeout = Duration.seconds(5)
    package var haTracker = HATrackerSettings()
    package var ingester = IngesterSettings()
    package var ingestion = IngestionSettings()
    package var querier = QuerierSettings()
    package var querying = QueryingSettings()
    package var compactor = CompactionSettings()

    package init() { membership.replicationFactor = 1 }

    /// The SQLite file of a process that is given no other store.
    package var defaultStorePath: String { directory + "/engram.db" }
}
