internal import BlockFormat
internal import ClusterInterface
internal import MetricsModel
internal import Scheduling
internal import Telemetry

/// Caches label names and values of blocks.
///
/// Blocks never change, so an entry is never outdated.
struct LabelAnswerCache: Sendable {
    /// A label query on one block, used as the cache key.
    struct Lookup: Sendable {
        fileprivate let key: Key
        fileprivate let matchers: [LabelMatcher]

        /// - Parameters:
        ///   - expired: A digest that identifies which expired series the answer leaves out; 0 if none are left out.
        ///   - range: The time range in which a series must have samples to be included.
        init(
            _ kind: BlockLabelQuery.Question,
            _ request: SelectRequest,
            of block: BlockID,
            expired: Int64 = 0,
            range: TimeRange = .all
        ) {
            matchers = request.matchers
            key = Key(
                tenant: request.tenant,
                block: block,
                kind: kind,
                matchers: matchers.map(MatcherText.init),
                expired: expired,
                range: range
            )
        }
    }

    fileprivate struct Key: Hashable, Sendable {
        let tenant: TenantID
        let block: BlockID
        let kind: BlockLabelQuery.Question
        let matchers: [MatcherText]
        let expired: Int64
        let range: TimeRange
    }

    private let cache: ShardedCache<Key, [String]>

    /// - Parameter limit: The maximum number of bytes of all keys and values together.
    init(limit: Int, in ledger: MemoryLedger? = nil) {
        cache = ShardedCache(limit: limit, metrics: CacheMetrics(cache: "labels"), in: ledger)
    }

    subscript(lookup: Lookup) -> [String]? { cache[lookup.key] }

    /// Caches an answer, unless one of the lookup's matchers was interrupted, which may have left the answer
    /// incomplete.
    func insert(_ answer: [String], for lookup: Lookup) {
        guard !lookup.matchers.contains(where: \.wasInterrupted) else { return }
        var size = lookup.key.matchers.reduce(256 + answer.sizeInList) { $0 + $1.size }
        if case .labelValues(let name) = lookup.key.kind { size += name.utf8.count }
        cache.insert(answer, size: size, for: lookup.key, of: lookup.key.tenant)
    }
}

extension [String] {
    /// The approximate memory that the list of strings takes, in bytes.
    var sizeInList: Int { reduce(0) { $0 + 64 + $1.utf8.count } }
}
