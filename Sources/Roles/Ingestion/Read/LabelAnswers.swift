internal import HeadStorage
internal import MetricsModel
internal import Scheduling

/// Caches the lists of label names and of label values that were read from the heads.
struct LabelAnswers: Sendable {
    private struct Key: Hashable {
        /// The unique number of the head that the list was read from; see ``TenantHead/number``.
        let head: Int
        /// The label whose values are cached; nil for the names of all labels.
        let name: ByteString?
    }

    private let cache: ShardedCache<Key, LabelAnswer>

    init(size: Int, in ledger: MemoryLedger) { cache = ShardedCache(limit: size, in: ledger) }

    subscript(name: String?, of head: TenantHead) -> LabelAnswer? {
        cache[Key(head: head.number, name: name.map { ByteString($0) })]
    }

    func keep(_ answer: LabelAnswer, for name: String?, of head: TenantHead) {
        let size = answer.strings.reduce(256 + (name?.utf8.count ?? 0)) { $0 + 64 + $1.utf8.count }
        let key = Key(head: head.number, name: name.map { ByteString($0) })
        cache.insert(answer, size: size, for: key, of: head.tenant)
    }
}
