package import ClusterInterface
internal import MetricsModel

/// Counts the bucket objects that the catalog has never known, page by page, and changes nothing.
package struct BucketSurvey {
    /// The objects of another database.
    struct OtherStore: Sendable {
        let name: String
        var unknown = UnknownObjects()
        var mark: OwnerMark?
    }

    /// The blocks of a listing page that belong to this store, grouped by what the catalog knows of them.
    struct SortedPage {
        var named: [(listed: BucketListing.Block, record: BlockRecord)] = []
        var released: [BucketListing.Block] = []
        /// The blocks among `released` that are complete in the bucket, although the catalog still waits for their upload.
        var uploaded: [BucketListing.Block] = []
        var unknown: [BucketListing.Block] = []
    }

    private let bucket: ManagedBucket
    private let state: BucketState
    /// This store's objects that the catalog has never known, not counting deletion requests.
    private(set) var own = UnknownObjects()
    private(set) var others: [OtherStore] = []
    /// The deletion requests of all stores.
    private(set) var deletions: [(store: String, name: String, key: String)] = []
    private(set) var unconfirmed: [(store: String, name: String, key: String)] = []
    private(set) var retentions: [(store: String, key: String)] = []
    private(set) var blockCount = 0

    /// The maximum number of unknown objects that are compared with the blocks of the catalog.
    private static let maximumCompared = 100

    init(_ bucket: ManagedBucket, _ state: BucketState) {
        self.bucket = bucket
        self.state = state
    }

    /// Counts the unknown objects in the first `pages` pages of the bucket listing.
    package static func unknownObjects(
        in bucket: ManagedBucket,
        pages: Int
    ) async throws -> UnknownObjects {
        var survey = BucketSurvey(bucket, try await bucket.catalog.state())
        var listing = BucketListing(bucket.objects)
        for _ in 0..<pages {
            guard let page = try await listing.next() else { break }
            _ = try await survey.add(page)
        }
        return try await survey.finish()
    }

    static func sort(
        _ blocks: [BucketListing.Block],
        by catalog: any ObjectCatalog
    ) async throws -> SortedPage {
        let known = try await catalog.lookUp(blocks.map(\.key))
        let named = Dictionary(known.named.map { (ByteString($0.objectKey ?? ""), $0) }) {
            first,
            _ in first
        }
        let released = Set(known.released.map { ByteString($0) })
        let uploading = Set(known.uploading.map { ByteString($0) })
        let earlierImports = Set(known.earlierImports.map { ByteString($0) })
        var page = SortedPage()
        for block in blocks {
            let (key, isComplete) = (ByteString(block.key), block.isDescribed && block.size != nil)
            if let record = named[key] {
                page.named.append((block, record))
            } else if isComplete, earlierImports.contains(key) {
                // The object comes from an import, and the database may have lost the commit that finished that import.
                // The object may then hold the only copy of its samples. Count it as unknown, so that only a recovery
                // can release it.
                page.unknown.append(block)
            } else if released.contains(key) {
                page.released.append(block)
                if isComplete, uploading.contains(key) { page.uploaded.append(block) }
            } else {
                page.unknown.append(block)
            }
        }
        return page
    }

    mutating func add(_ page: BucketListing.Page) async throws -> SortedPage {
        deletions += page.deletions
        unconfirmed += page.unconfirmed
        retentions += page.retentions
        blockCount += page.blocks.count
        for block in page.blocks where block.size != nil && !state.keys.owns(store: block.store) {
            if !others.contains(where: { $0.name == block.store }) {
                others.append(OtherStore(name: block.store))
            }
            for index in others.indices where others[index].name == block.store {
                others[index].unknown.add(block, isLacking: !block.isRetired)
            }
        }
        let sorted = try await Self.sort(
            page.blocks.filter { state.keys.owns(store: $0.store) },
            by: bucket.catalog
        )
        for block in sorted.unknown where block.size != nil {
            var isLacking = block.isDescribed && !block.isRetired
            if isLacking, own.count < Self.maximumCompared {
                isLacking = try await !hasSameBlock(block.key)
            }
            own.add(block, isLacking: isLacking)
        }
        return sorted
    }

    /// Returns the unknown objects that a recovery could add to the catalog.
    ///
    /// These are the unknown objects of this store, and the objects of other databases that seem to be gone. Another
    /// database seems to be gone if it has not written its owner mark since this database was created.
    mutating func finish() async throws -> UnknownObjects {
        for index in others.indices {
            others[index].mark = try await BucketOwner(bucket).intactMark(
                of: ObjectKeys(store: others[index].name)
            )
        }
        var unknown = own
        // Read the catalog's deletion requests only after listing the bucket, so that a request that was made during
        // the listing does not count as unknown.
        let known = Set(
            try await bucket.catalog.deletions(of: nil, overlapping: .all).map {
                ByteString($0.name)
            }
        )
        let lacking = deletions.filter {
            state.keys.owns(store: $0.store) && !known.contains(ByteString($0.name))
        }
        for (index, listed) in lacking.enumerated() {
            var one = UnknownObjects()
            one.count = 1
            one.times =
                index < Self.maximumCompared ? try await times(ofDeletionAt: listed.key) : past
            unknown.add(one)
        }
        for other in others where !isNeighbour(other) { unknown.add(other.unknown) }
        return unknown
    }

    /// The store whose owner mark names `other` as a former store, or else `other` itself.
    func heir(of other: OtherStore) -> OtherStore {
        others.first { $0.mark?.formerStores.contains(other.name) == true } ?? other
    }

    /// Whether the other store's database has written its owner mark since this database was created.
    func isNeighbour(_ other: OtherStore) -> Bool {
        heir(of: other).mark?.time ?? .min > state.createdAt
    }

    private var past: TimeRange { TimeRange(start: 0, end: state.now) }

    /// The time range of a deletion request that the catalog lacks; queries may still show the deleted series in this
    /// range.
    private func times(ofDeletionAt key: String) async throws -> TimeRange? {
        do {
            return try await bucket.objects.document(SeriesDeletion.self, at: key).map {
                let start = max(0, $0.range.start)
                // The deletion of a whole tenant has an unbounded range, so use the time of the request as its end.
                let end = $0.range.end == TimeRange.all.end ? $0.requestedAt : $0.range.end
                return TimeRange(start: start, end: max(start &+ 1, end))
            }
        } catch is DamagedDocument {
            return past
        }
    }

    /// Whether the object at `key`, which the catalog does not know, holds a block that the catalog does list.
    ///
    /// This happens if a block was moved to the bucket, and a failover of the database lost the record of the move.
    private func hasSameBlock(_ key: String) async throws -> Bool {
        do {
            let description = try await bucket.objects.document(
                ObjectDescription.self,
                at: ObjectKeys.description(of: key)
            )
            guard let tenant = description?.tenant, let id = ObjectKeys.block(in: key)?.id else {
                return false
            }
            return try await !bucket.catalog.currentRecords(of: [BlockRecord(id, of: tenant)])
                .isEmpty
        } catch is DamagedDocument {
            return false
        }
    }
}

extension UnknownObjects {
    mutating func add(_ block: BucketListing.Block, isLacking: Bool) {
        var one = UnknownObjects()
        one.count = 1
        one.times = isLacking ? ObjectKeys.block(in: block.key)?.times : nil
        add(one)
    }

    mutating func add(_ other: UnknownObjects) {
        count += other.count
        if let more = other.times { times = times?.union(more) ?? more }
    }
}

extension BlockRecord {
    /// Creates a placeholder record that only identifies a block.
    init(_ id: BlockID, of tenant: TenantID, range: TimeRange = .all) {
        self.init(
            tenant: tenant,
            id: id,
            range: range,
            level: 0,
            seriesCount: 0,
            sampleCount: 0,
            size: 0,
            directory: 0..<0
        )
    }
}
