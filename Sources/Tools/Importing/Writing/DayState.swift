package import ClusterInterface
internal import MetricsModel

/// The protocols that the store of an import has to conform to.
package typealias ImportStore = BlockStore & LeaseStore & DeletionStore

/// The state of a tenant's day according to the catalog.
struct DayState {
    var blocks: [BlockRecord] = []
    /// All deletion requests that overlap the day, processed ones included.
    var deletions: [SeriesDeletion] = []
    /// The number of the newest deletion request that is no longer pending.
    ///
    /// The new blocks are published with this number, so requests up to it do not delete the imported samples.
    var deletionsSeen: Int64 = 0

    /// How many of the tenant's newest deletion requests are searched to find `deletionsSeen`.
    private static let searchedDeletions = 64

    /// - Parameter store: Nil is treated as an empty store.
    init(of day: ImportDay, in store: (any ImportStore)?) async throws {
        guard let store else { return }
        let newest = try await store.deletions(of: day.tenant, limit: Self.searchedDeletions)
        if !newest.isEmpty {
            deletions = try await store.deletions(of: day.tenant, overlapping: day.source.range)
        }
        deletionsSeen =
            (newest + deletions).filter { $0.phase != .ordered }.map(\.number).max() ?? 0
        blocks = try await store.blocks(of: day.tenant, overlapping: day.source.range)
    }
}
