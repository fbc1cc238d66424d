internal import ClusterInterface
internal import MetricsModel

/// The deletion requests that a bucket has, and which of them apply to a block.
struct RecoveredDeletions: Sendable {
    /// A request in the bucket.
    struct Found: Sendable {
        let deletion: SeriesDeletion
        let name: String
        /// Whether the database has it, as its own or from an earlier recovery.
        let isKnown: Bool
        /// Whether an earlier or later state of this database has made it, so that it concerns the blocks of the catalog.
        let isOwn: Bool
    }

    let all: [Found]
    private let byTenant: [TenantID: [Found]]
    private let areUndone: Bool

    /// - Parameter listed: Those of the stores that are recovered.
    /// - Throws: Also if a request is damaged, because its series would come back.
    init(
        _ listed: [(store: String, name: String, key: String)],
        ownKeys: ObjectKeys,
        areUndone: Bool,
        in bucket: ManagedBucket
    ) async throws {
        let stored = try await bucket.catalog.deletions(of: nil, overlapping: .all)
        let known = Set(stored.map { ByteString($0.name) })
        // What an earlier recovery has left undone stays so.
        let undone = Set(
            stored.filter { $0.number == 0 && $0.phase == .ordered }.map { ByteString($0.name) }
        )
        all = try await listed.mapTogether { store, name, key -> Found? in
            do {
                return try await bucket.objects.document(SeriesDeletion.self, at: key).map {
                    Found(
                        deletion: $0,
                        name: name,
                        isKnown: known.contains(ByteString(name)),
                        isOwn: ownKeys.owns(store: store)
                    )
                }
            } catch let error as DamagedDocument {
                throw RecoveryRefusal(
                    description:
                        "\(error); put it back, or remove it and repeat its deletion after the recovery"
                )
            }
        }.compactMap(\.self)
        byTenant = Dictionary(
            grouping: all.filter { areUndone || !undone.contains(ByteString($0.name)) },
            by: \.deletion.tenant
        )
        self.areUndone = areUndone
    }

    /// The requests in the bucket that overlap a block and that its description does not name.
    func unseen(by block: BlockRecord, _ description: ObjectDescription?) -> [Found] {
        let seen = Set((description?.seenDeletions ?? []).map { ByteString($0) })
        return byTenant[block.tenant, default: []].filter {
            $0.deletion.range.overlaps(block.range) && !seen.contains(ByteString($0.name))
        }
    }

    /// The requests to apply before a block is entered, and the number of the newest one that it has seen then.
    ///
    /// - Parameter stored: All requests of the tenant in the database; those that are pending apply by themselves.
    func toApply(
        to found: FoundBlock,
        stored: [SeriesDeletion]
    ) -> (deletions: [SeriesDeletion], seen: Int64) {
        let block = found.block.record
        let seen = stored.filter { $0.phase != .ordered }.map(\.number).max() ?? 0
        let names = Set(found.description.seenDeletions.map { ByteString($0) })
        let own = stored.filter {
            $0.number > 0 && $0.number <= seen && $0.range.overlaps(block.range)
                && !names.contains(ByteString($0.name))
        }
        return (own + (areUndone ? [] : unseen(by: block, found.description).map(\.deletion)), seen)
    }
}
