internal import ClusterInterface
internal import MetricsModel
internal import Scheduling

/// Briefly caches a tenant's blocks and deletions from the catalog; see `docs/design/catalog.md`.
final class CatalogCache: Sendable {
    private struct Key: Hashable {
        let tenant: TenantID
        let range: TimeRange
        /// The ingesters that the query asked before it read the catalog; nil if the key is for deletions, not blocks.
        let ingesters: [String]?

        /// The approximate number of bytes of the list of ingesters.
        var size: Int { 16 * (ingesters?.count ?? 0) }

        func hash(into hasher: inout Hasher) {
            hasher.combine(tenant)
            hasher.combine(range)
        }
    }

    private struct Entry {
        /// When the read began, as time since the cache was created.
        let readAt: Duration
        var blocks: [BlockRecord] = []
        var deletions: [SeriesDeletion] = []

        /// The approximate number of bytes.
        var size: Int {
            deletions.reduce(512 + 256 * blocks.count) { $0 + 128 + $1.selectors.sizeInList }
        }
    }

    /// Time ranges are widened to multiples of this many milliseconds, so that queries with a moving range share an
    /// entry.
    private static let grain: Int64 = 3_600_000

    private let lifetime: Duration
    private let elapsed: @Sendable () -> Duration
    private let entries: ShardedCache<Key, Entry>

    /// - Parameters:
    ///   - lifetime: How long an entry stays valid; it must be shorter than ``ReplicaRead/flushNoticeTime``.
    ///   - size: The maximum number of bytes of all entries together.
    init(lifetime: Duration, size: Int, clock: any Clock<Duration>, in ledger: MemoryLedger) {
        precondition(
            lifetime < .milliseconds(ReplicaRead.flushNoticeTime),
            "cached for \(lifetime)"
        )
        self.lifetime = lifetime
        entries = ShardedCache(limit: size, in: ledger)
        elapsed = Fetcher.stopwatch(clock)
    }

    /// Returns the result of ``DeletionStore/latestDeletions(of:overlapping:)``, from the cache if it has a valid
    /// entry.
    func deletions(
        _ request: SelectRequest,
        from store: any DeletionStore
    ) async throws -> [SeriesDeletion] {
        let key = Key(tenant: request.tenant, range: Self.widened(request.range), ingesters: nil)
        return try await entry(key) {
            $0.deletions = try await store.latestDeletions(of: key.tenant, overlapping: key.range)
        }.deletions.filter { $0.phase == .done || $0.range.overlaps(request.range) }
    }

    /// Returns a store that reads the catalog through this cache.
    ///
    /// Use this store for a query only if all ingesters that the query asked have just reported no recent flush.
    /// Otherwise the cached list could lack a new block.
    func catalog(of store: any BlockStore, after ingesters: [String]) -> any BlockStore {
        CachedCatalog(store: store) { tenant, range in
            let key = Key(tenant: tenant, range: Self.widened(range), ingesters: ingesters)
            return try await self.entry(key) {
                $0.blocks = try await store.blocks(of: tenant, overlapping: key.range)
            }.blocks.filter { $0.range.overlaps(range) }
        }
    }

    private func entry(_ key: Key, _ read: (inout Entry) async throws -> Void) async throws -> Entry
    {
        let now = elapsed()
        if let entry = entries[key], now - entry.readAt < lifetime {
            return entry
        }
        var entry = Entry(readAt: now)
        try await read(&entry)
        entries.insert(entry, size: key.size + entry.size, for: key, of: key.tenant)
        return entry
    }

    private static func widened(_ range: TimeRange) -> TimeRange {
        let sane = Int64.min / 2...Int64.max / 2
        func floor(_ time: Int64) -> Int64 { time - (time % grain + grain) % grain }
        return TimeRange(
            start: sane ~= range.start ? floor(range.start) : range.start,
            end: sane ~= range.end ? floor(range.end + grain - 1) : range.end
        )
    }
}

/// A block store that lists blocks through a closure, and forwards all other calls.
struct CachedCatalog: BlockStore {
    let store: any BlockStore
    let catalog: @Sendable (TenantID, TimeRange) async throws -> [BlockRecord]

    func blocks(of tenant: TenantID, overlapping range: TimeRange) async throws -> [BlockRecord] {
        range.isEmpty ? [] : try await catalog(tenant, range)
    }

    func publish(_ block: NewBlock) async throws -> Bool { try await store.publish(block) }

    func read(_ block: BlockRecord, ranges: [Range<Int>]) async throws -> [[UInt8]] {
        try await store.read(block, ranges: ranges)
    }

    func read(_ wanted: [BlockRead]) async throws -> [[[UInt8]]] { try await store.read(wanted) }
}
