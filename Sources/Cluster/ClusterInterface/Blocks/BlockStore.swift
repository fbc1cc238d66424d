public import MetricsModel

/// The storage of blocks: a catalog with one small row for each block, and the blocks' bytes.
///
/// A block exists when its catalog row is committed. Blocks never change.
public protocol BlockStore: Sendable {
    /// Stores a block's bytes and its catalog row in one transaction.
    ///
    /// A retired block with the same id becomes live again, even if a merge has copied its samples to another block.
    ///
    /// If ``NewBlock/deletionsSeen`` is nil and a block with the same id exists, the call checks the deletion requests
    /// that overlap the block. It throws if one of them has not been applied to the existing block (see
    /// ``BlockRecord/deletionsSeen``). Pending requests are ignored in this check if the existing block is live.
    ///
    /// If ``NewBlock/deletionsSeen`` is set, an existing block's ``BlockRecord/deletionsSeen`` is raised to at least
    /// that number. Processed deletions with higher numbers are reopened, so that they are applied to the block.
    ///
    /// - Returns: false if a live block with this tenant and id already exists and its row needs no change. The store
    ///   is then unchanged, so a flush can be repeated.
    /// - Throws: ``StoreError``; after ``StoreError/deleted(_:newest:)`` the store is unchanged.
    @discardableResult
    func publish(_ block: NewBlock) async throws -> Bool

    /// Catalog rows of the tenant's blocks with samples in the range, oldest first.
    func blocks(of tenant: TenantID, overlapping range: TimeRange) async throws -> [BlockRecord]

    /// Bytes of a block, one array for each range of byte offsets into the body; a small read takes one round trip.
    ///
    /// - Throws: ``StoreError/missing(_:)`` if the block or a part of it does not exist.
    func read(_ block: BlockRecord, ranges: [Range<Int>]) async throws -> [[UInt8]]

    /// Bytes of several blocks of one tenant, in the order of the request, in few round trips.
    ///
    /// The result has one entry per block, in the form that ``read(_:ranges:)`` returns.
    func read(_ wanted: [BlockRead]) async throws -> [[[UInt8]]]
}

/// The name of a block, unique within its tenant.
public struct BlockID: Sendable, Hashable, Comparable, CustomStringConvertible {
    public var high: UInt64
    public var low: UInt64

    public init(high: UInt64, low: UInt64) {
        self.high = high
        self.low = low
    }

    /// 32 hexadecimal digits.
    public var description: String { Self.hexadecimal(high) + Self.hexadecimal(low) }

    /// The order in which the catalog lists blocks that start at the same time.
    public static func < (left: BlockID, right: BlockID) -> Bool {
        (left.high, left.low) < (right.high, right.low)
    }

    /// 16 hexadecimal digits.
    static func hexadecimal(_ word: UInt64) -> String {
        let digits = String(word, radix: 16)
        return String(repeating: "0", count: 16 - digits.count) + digits
    }
}

/// A block's row in the catalog.
public struct BlockRecord: Sendable, Equatable {
    public var tenant: TenantID
    public var id: BlockID
    /// The time range from the first sample's time to one past the last sample's.
    public var range: TimeRange
    /// The compaction level of the block.
    ///
    /// A flushed block has level 0. A block that was merged from only some of a day's blocks has level 1, and a block
    /// of a whole day has level 2.
    public var level: Int
    public var seriesCount: Int
    public var sampleCount: Int
    /// The size of the block's body in bytes.
    public var size: Int
    /// The byte range of the block's directory within the body.
    public var directory: Range<Int>
    /// The number of the newest deletion that the block has *seen*, or 0; see ``SeriesDeletion``.
    ///
    /// A block has seen a deletion if it holds no samples that the deletion must remove, so only deletions with higher
    /// numbers apply to it.
    ///
    /// The store sets this number when a block is published.
    public var deletionsSeen: Int64
    /// The key of the bucket object that held the block's bytes when the row was read; nil if the database held them.
    package var objectKey: String?

    public init(
        tenant: TenantID,
        id: BlockID,
        range: TimeRange,
        level: Int,
        seriesCount: Int,
        sampleCount: Int,
        size: Int,
        directory: Range<Int>,
        deletionsSeen: Int64 = 0
    ) {
        self.tenant = tenant
        self.id = id
        self.range = range
        self.level = level
        self.seriesCount = seriesCount
        self.sampleCount = sampleCount
        self.size = size
        self.directory = directory
        self.deletionsSeen = deletionsSeen
    }
}

/// A block to be stored.
public struct NewBlock: Sendable {
    public var record: BlockRecord
    /// A summary of each metric in the block, which the catalog stores for cardinality reports.
    public var metrics: [MetricSummary]
    public var body: [UInt8]
    /// A deletion request number; only requests with higher numbers remove samples from this block.
    ///
    /// The value is usually nil. The store then uses the number of the tenant's newest request for which all ingesters
    /// have flushed their heads.
    public var deletionsSeen: Int64?

    public init(
        record: BlockRecord,
        metrics: [MetricSummary],
        body: [UInt8],
        deletionsSeen: Int64? = nil
    ) {
        self.record = record
        self.metrics = metrics
        self.body = body
        self.deletionsSeen = deletionsSeen
    }
}

/// The size of one metric in a block.
public struct MetricSummary: Sendable, Equatable {
    public var name: String
    public var seriesCount: Int
    public var sampleCount: Int

    public init(name: String, seriesCount: Int, sampleCount: Int) {
        self.name = name
        self.seriesCount = seriesCount
        self.sampleCount = sampleCount
    }
}

/// An error of a store.
public enum StoreError: Error, Equatable, CustomStringConvertible {
    /// The store does not answer, or refuses for now (see ``refusal``); a later retry can succeed.
    case unavailable(String)
    /// Data that was committed is missing from the store.
    case missing(String)
    /// The store has a damaged row, with contents that no version of this program writes.
    case corrupt(String)
    /// Another process has taken over this instance name, with a higher epoch.
    case fenced(instance: String, epoch: Int64)
    /// The lease with this name belongs to another process, or to none.
    case leaseLost(String)
    /// A block to be replaced is no longer live, or further deletions were applied to it after its row was read.
    case notLive(BlockID)
    /// An identical block was stored before, and deletion requests with numbers up to `newest` may since have deleted
    /// some of its samples.
    ///
    /// If a client has written the samples again after these deletions, publish the block again with
    /// ``NewBlock/deletionsSeen`` set to `newest`.
    case deleted(BlockID, newest: Int64)
    /// The schema is not the one this version needs.
    case schemaMismatch(found: Int, needed: Int)

    public var description: String {
        switch self {
        case .unavailable(let cause):
            refusal.map { "the store refuses: \($0)" } ?? "the store does not answer: \(cause)"
        case .missing(let what): "missing in the store: \(what)"
        case .corrupt(let what): "a row in the store is damaged: \(what)"
        case .fenced(let instance, let epoch):
            "another process with epoch \(epoch) has taken over the identity \"\(instance)\""
        case .leaseLost(let name): "the lease \"\(name)\" is lost"
        case .notLive(let id): "block \(id) is no longer live, or has seen other deletions since"
        case .deleted(let id, let newest):
            "block \(id) was deleted, by deletion \(newest) or an earlier one"
        case .schemaMismatch(let found, let needed) where found > needed:
            "the store has schema version \(found), but this version knows only \(needed); use a newer Engram"
        case .schemaMismatch(let found, let needed):
            "the store has schema version \(found), but this version needs \(needed); run 'engram migrate'"
        }
    }
}
