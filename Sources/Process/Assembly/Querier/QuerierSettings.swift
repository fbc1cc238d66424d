internal import Querying

/// The settings of a querier process, except for those in `QueryingSettings`.
package struct QuerierSettings: Sendable {
    /// The roles of the process, a subset of ``allRoles``; never empty.
    package var roles = Self.allRoles
    /// Whether a request may read the data of several tenants.
    package var allowsFederation = true
    /// Size of the cache on the local disk, below `data.directory`, in bytes; 0 disables the cache.
    package var diskCacheSize = 0
    /// How long a querier in a cluster caches the catalog.
    ///
    /// A single-process server ignores this value. It needs up to 100 ms to notice changes that other processes make in
    /// SQLite.
    package var catalogCacheTime = Duration.milliseconds(100)
    /// Queries that take at least this long are logged; zero logs none.
    package var slowQuery = Duration.seconds(10)

    /// The role that answers queries.
    package static let queryRole = "query"
    /// The role that merges and removes blocks.
    package static let compactRole = "compact"
    /// The role that evaluates rules.
    package static let rulesRole = "rules"
    package static let allRoles = [queryRole, compactRole, rulesRole]
}
