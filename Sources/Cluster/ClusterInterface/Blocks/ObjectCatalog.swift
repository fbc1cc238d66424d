package import MetricsModel

/// The database's records of the bucket, and the transactions that move bytes between database and bucket.
///
/// Ages are by the database's clock, and every call throws ``StoreError``. The steps of a sweep throw
/// ``StoreError/leaseLost(_:)`` unless that sweep is the newest.
package protocol ObjectCatalog: Sendable {
    func state() async throws -> BucketState

    /// Replaces ``BucketState/ownership``.
    ///
    /// - Returns: false if another process has changed it first.
    func setOwnership(_ ownership: String, replacing old: String) async throws -> Bool

    // MARK: Reading

    /// Like ``BlockStore/read(_:)``, but moved blocks are ``StoreError/missing(_:)``.
    func readFromDatabase(_ wanted: [BlockRead]) async throws -> [[[UInt8]]]

    /// The current rows of blocks of one tenant, live or retired; removed blocks are omitted.
    func currentRecords(of blocks: [BlockRecord]) async throws -> [BlockRecord]

    // MARK: Moving

    /// Sets the bucket that blocks move to.
    ///
    /// - Parameter hasMovedBlocks: Whether an already moved block was found in this bucket. If false, the bucket is
    ///   adopted only while no block has moved.
    /// - Returns: Whether blocks now move to this bucket.
    func adopt(_ location: String, hasMovedBlocks: Bool) async throws -> Bool

    /// The live merged blocks in the database that end by the given time and have no deletion left to apply.
    ///
    /// Tenants are served round-robin, each with its oldest block first.
    func blocksToMove(endingBy time: Int64, limit: Int) async throws -> [BlockRecord]

    /// Records that a block is about to be uploaded as `key`.
    ///
    /// - Returns: false if the block is no longer live or no longer in the database, or if blocks are moved back.
    func beginMove(of block: BlockRecord, to key: String) async throws -> Bool

    /// Records that a block that is not in the catalog yet is about to be uploaded as `key`.
    ///
    /// The catalog refers to the object once the block is staged or published.
    func beginUpload(of block: BlockRecord, to key: String) async throws

    /// The age in milliseconds of the newest live block in a range that is not merged into a day block; nil if
    /// there is none.
    func ageOfLateBlocks(of tenant: TenantID, in range: TimeRange) async throws -> Int64?

    /// Points the block's row to its announced, verified and described object, and deletes its bytes from the database.
    ///
    /// - Returns: false, without a change, for the reasons of ``beginMove(of:to:)``, if the bucket is no longer the adopted
    ///   one, or if a sweep has taken the upload for abandoned: then the object may be deleted already.
    func finishMove(of block: BlockRecord, to key: String, in location: String) async throws -> Bool

    // MARK: Moving back

    /// Stops all moves, also those under way, or allows them again.
    func setMovedBack(_ isMovedBack: Bool) async throws

    /// Live and retired blocks in the bucket, by key.
    func movedBlocks(after key: String, limit: Int) async throws -> [BlockRecord]

    /// Stores the bytes of a moved block in the database; its object is then released.
    ///
    /// - Returns: false if the row no longer names that object.
    func moveBack(_ block: BlockRecord, body: [UInt8]) async throws -> Bool

    // MARK: Describing

    /// The deletion requests that overlap a range; those that a recovery has found have the number 0.
    ///
    /// - Parameter tenant: nil for all tenants.
    func deletions(
        of tenant: TenantID?,
        overlapping range: TimeRange
    ) async throws -> [SeriesDeletion]

    /// The deletion requests that have not been written to the bucket yet.
    func undescribedDeletions(limit: Int) async throws -> [SeriesDeletion]

    func noteDescribed(_ deletion: SeriesDeletion) async throws

    /// The policies that have removed series, of all tenants.
    ///
    /// - Parameter onlyUndescribed: Whether to omit those that the bucket already has with their latest time.
    func appliedRetentions(onlyUndescribed: Bool) async throws -> [AppliedRetention]

    /// Adds an applied retention if the database lacks it, and records that the bucket has it.
    func addDescribed(_ applied: AppliedRetention) async throws

    /// The live blocks in the bucket whose description is missing, or predates a deletion that was applied to them.
    func undescribedBlocks(limit: Int) async throws -> [BlockRecord]

    func noteDescribed(_ block: BlockRecord) async throws

    /// The released objects that still need a retirement mark.
    ///
    /// An object is listed only once all live blocks of its tenant that overlap it are in the bucket.
    func unmarkedObjects(limit: Int) async throws -> [RetiredObject]

    func noteMarked(_ keys: [String]) async throws

    // MARK: Sweeping

    /// Records a sweep as the newest one.
    ///
    /// - Parameter found: The name of the sweep in the bucket; empty if there is none.
    /// - Returns: Whether this database does not know that sweep, because it was restored. The lost state of the
    ///   catalog may have referenced any object until now, so the release time of all released objects is reset to
    ///   now.
    func beginSweep(_ sweep: String, found: String, isOwner: Bool) async throws -> Bool

    /// Looks up objects in the catalog by key.
    func lookUp(_ keys: [String]) async throws -> KnownObjects

    /// Records that objects exist.
    func note(_ keys: [String], in sweep: String) async throws

    /// Returns the keys that were released more than `age` ago, and prevents their uploads from finishing.
    func condemn(
        _ keys: [String],
        releasedFor age: Duration,
        in sweep: String
    ) async throws -> [String]

    /// Blocks whose objects this sweep has not seen.
    func blocks(unseenBy sweep: String, limit: Int) async throws -> [BlockRecord]

    /// Records the result, and forgets released objects that have been gone for a week.
    func finishSweep(_ sweep: String, with result: SweepResult) async throws

    // MARK: Checking

    /// Live blocks in the bucket that were last checked more than `age` ago, least recently checked first.
    func blocks(uncheckedFor age: Duration, limit: Int) async throws -> [BlockRecord]

    func noteChecked(_ block: BlockRecord, isDamaged: Bool) async throws

    /// All blocks in the bucket, live or retired.
    func movedTotal() async throws -> BlockTotal

    // MARK: Recovering

    /// Adopts other object keys for this store, together with their ownership record.
    ///
    /// Adopting the keys of another database records a loss, because the bucket lacks the blocks that were still in it.
    func adoptKeys(_ keys: ObjectKeys, location: String, ownership: String) async throws

    /// Records a possible loss if a deletion request that is about to be repeated overlaps blocks stored after it.
    func noteRepeating(_ deletion: SeriesDeletion) async throws

    /// Records a deletion request from the bucket that affects no live block; blocks in its range get new descriptions.
    ///
    /// A request in the phase `ordered` is recorded as undone, and stays in that phase.
    func noteRecovered(_ deletion: SeriesDeletion) async throws

    /// Adds a live block for an existing object, and reopens the processed deletions that were not applied to it.
    ///
    /// If the catalog has that block already, it keeps its bytes, and the new object is released.
    ///
    /// - Parameters:
    ///   - isDescribed: Whether the description in the bucket is still right.
    ///   - lostKey: An object of the same block that is lost; the new one takes its place.
    func enter(_ block: NewBlock, isDescribed: Bool, insteadOf lostKey: String?) async throws

    /// Releases the object of a block that is not in the catalog, and makes the staged `children` live instead.
    func release(_ block: BlockRecord, for children: [BlockRecord]) async throws

    /// Records the end of a recovery and the unknown objects that remain; if there are none, queries stop warning.
    func finishRecovery(leaving unknown: UnknownObjects) async throws
}

/// The result of looking up objects in the catalog.
package struct KnownObjects: Sendable {
    /// The live and retired blocks that reference one of the objects.
    package var named: [BlockRecord]
    /// The keys of objects that no block references, and that may eventually be deleted.
    package var released: [String]

    package init(named: [BlockRecord] = [], released: [String] = []) {
        self.named = named
        self.released = released
    }
}

/// An object that the catalog no longer references.
package struct RetiredObject: Sendable, Equatable {
    package var key: String
    /// The object keys of the live blocks with the same tenant and an overlapping time range.
    package var successors: [String]

    /// The largest number of successors that are recorded.
    package static let maximumSuccessors = 64

    package init(key: String, successors: [String]) {
        self.key = key
        self.successors = successors
    }
}

/// Objects in the bucket that the catalog has never known.
package struct UnknownObjects: Sendable, Equatable {
    package var count = 0
    /// The times in which queries may lack samples, or show deleted ones; nil if there are none.
    package var times: TimeRange?

    package init() {}
}

/// The result of a sweep, as stored in the database.
package struct SweepResult: Sendable, Equatable {
    /// The number of objects that a block references but the bucket lacks; at most a thousand are checked.
    package var missingCount = 0
    /// A description of one block whose object is missing.
    package var missingExample = ""
    package var unknown = UnknownObjects()

    package init() {}
}

/// A number of blocks, and their size.
package struct BlockTotal: Sendable, Equatable {
    package var count: Int
    /// The size in bytes.
    package var size: Int

    package init(count: Int = 0, size: Int = 0) {
        self.count = count
        self.size = size
    }

    package mutating func add(_ block: BlockRecord) {
        count += 1
        size += block.size
    }
}
