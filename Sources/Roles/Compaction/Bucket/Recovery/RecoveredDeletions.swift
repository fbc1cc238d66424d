internal import ClusterInterface
internal import MetricsModel

/// The deletion requests that a bucket has, and which of them apply to a block.
struct RecoveredDeletions: Sendable {
    /// A request in the bucket.
    struct Found: Sendable {
        let deletion: SeriesDeletion
        let name: String
        /// Whether the database has the request, because it made the request or an earlier recovery added it.
        let isKnown: Bool
        /// Whether this database made the request, before or after a restore.
        ///
        /// A request that another database made does not apply to the blocks that are already in the catalog.
        let isOwn: Bool
        /// Whether this recovery undoes the deletion, and so restores the deleted series.
        let isUndone: Bool

        /// Whether the request has to be applied to the blocks that are already in the catalog.
        var isRepeated: Bool { !isKnown && isOwn && !isUndone }
    }

    private typealias Listed = (store: String, name: String, key: String)

    let all: [Found]
    /// The requests whose series are restored by this recovery or by an interrupted one.
    let broughtBack: [SeriesDeletion]
    private let byTenant: [TenantID: [Found]]

    /// - Parameters:
    ///   - keys: The object keys of the stores that are recovered.
    ///   - ownKeys: The object keys of the database before the recovery.
    /// - Throws: ``RecoveryRefusal`` if a request is damaged, or if the operator has to decide about unconfirmed ones.
    init(
        _ survey: BucketSurvey,
        of keys: ObjectKeys,
        ownKeys: ObjectKeys,
        _ options: RecoveryOptions,
        in bucket: ManagedBucket
    ) async throws {
        let stored = try await bucket.catalog.deletions(of: nil, overlapping: .all)
        let known = Set(stored.map { ByteString($0.name) })
        let confirmed = try await Self.read(
            SeriesDeletion.self,
            survey.deletions,
            of: keys,
            in: bucket
        )
        let names = Set(confirmed.map { ByteString($0.listed.name) })
        let unconfirmed = try await Self.read(
            UnconfirmedRequest.self,
            Self.chosen(of: survey.unconfirmed, by: options),
            of: keys,
            in: bucket
        ).filter { $1.isUndone == names.contains(ByteString($0.name)) }
        if options.unconfirmed == nil {
            try Self.refuse(
                unconfirmed.filter { !known.contains(ByteString($0.listed.name)) }.map(\.document)
            )
        }
        // Find the deletions that an earlier recovery has undone, so that its decisions stay in force.
        let undone = Set(
            stored.filter { $0.number == 0 && $0.phase == .ordered }.map { ByteString($0.name) }
        )
        let applied = unconfirmed.filter {
            !known.contains(ByteString($0.name))
                || $1.isUndone == undone.contains(ByteString($0.name))
        }
        let undoneNow = Set(applied.filter(\.document.isUndone).map { ByteString($0.listed.name) })
        let added = applied.filter { !$0.document.isUndone }.map {
            (listed: $0, document: $1.deletion)
        }
        all = (confirmed + added).map { listed, deletion in
            Found(
                deletion: deletion,
                name: listed.name,
                isKnown: known.contains(ByteString(listed.name)),
                isOwn: ownKeys.owns(store: listed.store),
                isUndone: options.undoesDeletions || undoneNow.contains(ByteString(listed.name))
            )
        }
        broughtBack = all.filter {
            $0.isUndone && (!$0.isKnown || undone.contains(ByteString($0.name)))
        }.map(\.deletion)
        byTenant = Dictionary(
            grouping: all.filter { $0.isUndone || !undone.contains(ByteString($0.name)) },
            by: \.deletion.tenant
        )
    }

    /// The requests in the bucket that overlap a block but are not listed in the block's description.
    func unseen(by block: BlockRecord, _ description: ObjectDescription?) -> [Found] {
        let seen = Set((description?.seenDeletions ?? []).map { ByteString($0) })
        return byTenant[block.tenant, default: []].filter {
            $0.deletion.range.overlaps(block.range) && !seen.contains(ByteString($0.name))
        }
    }

    /// Returns the requests to apply before a block is added to the catalog, and the block's resulting `deletionsSeen`.
    ///
    /// Requests that are pending in the database are not returned, because queries and the compactor apply them anyway.
    ///
    /// - Parameter stored: All requests of the tenant in the database.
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
        return (
            own + unseen(by: block, found.description).filter { !$0.isUndone }.map(\.deletion), seen
        )
    }

    /// Returns the unconfirmed deletion requests that the operator's options say to apply.
    private static func chosen(
        of all: [Listed],
        by options: RecoveryOptions
    ) throws(RecoveryRefusal) -> [Listed] {
        for name in options.exceptions where !all.contains(where: { $0.name == name }) {
            throw RecoveryRefusal(
                description: "the bucket has no unconfirmed request named \(name)"
            )
        }
        guard !options.undoesDeletions else { return [] }
        return all.filter {
            options.exceptions.contains($0.name) == (options.unconfirmed == .ignore)
        }
    }

    private static func read<Document: BucketDocument & Sendable>(
        _: Document.Type,
        _ all: [Listed],
        of keys: ObjectKeys,
        in bucket: ManagedBucket
    ) async throws -> [(listed: Listed, document: Document)] {
        do {
            return try await all.filter { keys.owns(store: $0.store) }.mapTogether { listed in
                try await bucket.objects.document(Document.self, at: listed.key).map {
                    (listed: listed, document: $0)
                }
            }.compactMap(\.self)
        } catch let error as DamagedDocument {
            throw RecoveryRefusal(
                description:
                    "\(error); put it back, or remove it and repeat its deletion after the recovery"
            )
        }
    }

    private static func refuse(_ requests: [UnconfirmedRequest]) throws(RecoveryRefusal) {
        guard !requests.isEmpty else { return }
        throw RecoveryRefusal(
            description:
                "a database made these requests while it waited to become the owner of the bucket:\n"
                + requests.map { "  \($0.deletion.name) \($0)\n" }.joined()
                + "run engram blocks recover with --unconfirmed apply if it was yours, "
                + "or with --unconfirmed ignore if it was a copy; --except NAMES reverses the choice for some"
        )
    }
}
