internal import ClusterInterface
internal import MetricsModel

/// Lists a bucket page by page, and puts the keys that belong to one block together.
///
/// S3 lists these keys consecutively. If a service does not, a block appears several times, each with some of its keys.
struct BucketListing {
    /// The objects of one upload of a block.
    struct Block: Sendable {
        let store: String
        let key: String
        /// The size in bytes of the object that holds the block's data; nil if the listing lacks that object.
        var size: Int?
        var isDescribed = false
        var isRetired = false

        /// The keys in the order in which to delete them, so that a partly deleted block never looks live.
        var keys: [String] {
            (size == nil ? [] : [key]) + (isDescribed ? [ObjectKeys.description(of: key)] : [])
                + (isRetired ? [ObjectKeys.retirement(of: key)] : [])
        }
    }

    /// One page of the listing; keys that Engram does not write are omitted.
    struct Page {
        var blocks: [Block] = []
        var deletions: [(store: String, name: String, key: String)] = []
        var unconfirmed: [(store: String, name: String, key: String)] = []
        var retentions: [(store: String, key: String)] = []
        var probes: [(store: String, key: String)] = []
    }

    private let objects: any ObjectStore
    private var token: String?
    /// The prefixes that are left to list, beginning with the current one.
    private var prefixes: ArraySlice<String> = [""]
    /// The keys of the pointer objects that can be skipped, because the listing has already returned the blocks in the
    /// folders that these objects point to.
    ///
    /// A pointer object names a folder that some services omit from a listing of the whole bucket; see
    /// ``ObjectKeys/pointer(to:)``.
    private var needlessPointers: Set<ByteString> = []
    /// The last block of the previous page, held back because the next page may have more of its keys.
    private var unfinished: Block?

    init(_ objects: any ObjectStore) { self.objects = objects }

    /// The next page; nil after the last page.
    mutating func next() async throws -> Page? {
        guard let prefix = prefixes.first else { return nil }
        let list = try await objects.list(prefix: prefix, from: token)
        token = list.next
        if token == nil { prefixes.removeFirst() }
        var page = Page(blocks: unfinished.take().map { [$0] } ?? [])
        for object in list.objects.sorted(by: { $0.key.utf8.lexicographicallyPrecedes($1.key.utf8) }
        ) {
            guard let (store, kind) = ObjectKeys.parse(object.key) else { continue }
            func change(_ key: String, _ body: (inout Block) -> Void) {
                if page.blocks.last?.key != key {
                    page.blocks.append(Block(store: store, key: key))
                    if let pointer = ObjectKeys.pointer(to: key) {
                        needlessPointers.insert(ByteString(pointer))
                    }
                }
                body(&page.blocks[page.blocks.count - 1])
            }
            switch kind {
            case .block: change(object.key) { $0.size = object.size }
            case .description(let key): change(key) { $0.isDescribed = true }
            case .retirement(let key): change(key) { $0.isRetired = true }
            case .deletion(let name): page.deletions.append((store, name, object.key))
            case .unconfirmed(let name): page.unconfirmed.append((store, name, object.key))
            case .retention: page.retentions.append((store, object.key))
            case .pointer(let folder):
                if !needlessPointers.contains(ByteString(object.key)) { prefixes.append(folder) }
            case .probe: page.probes.append((store, object.key))
            }
        }
        if token != nil { unfinished = page.blocks.popLast() }
        return page
    }
}
