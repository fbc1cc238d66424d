package import MetricsModel

/// The database's records of the bucket, and the transactions that move bytes between database and bucket.
///
/// A *sweep* is the periodic cleanup of the bucket. An object is *released* when the catalog stops referring to it,
/// which allows a later sweep to delete it; see `docs/design/bucket.md`.
///
/// Ages are measured by the database's clock, and every call throws ``StoreError``. The steps of a sweep throw
/// ``StoreError/leaseLost(_:)`` unless that sweep is the newest.
package protocol ObjectCatalog: Sendable {
    func state() async throws -> BucketState

    /// Replaces ``BucketState/ownership`` if its value is still `old`.
    ///
    /// - Returns: false if another process has changed the value first.
    func setOwnership(_ ownership: String, replacing old: String) async throws -> Bool

    // MARK: Reading

    /// Like ``BlockStore/read(_:)``, but throws ``StoreError/missing(_:)`` for a block that has moved to the bucket.
    func readFromDatabase(_ wanted: [BlockRead]) async throws -> [[[UInt8]]]

    /// The current rows of blocks of one tenant, live or retired; removed blocks are omitted.
    func currentRecords(of blocks: [BlockRecord]) async throws -> [BlockRecord]

    // MARK: Moving

    /// Sets the bucket that blocks move to.
    ///
    /// - Parameter hasMovedBlocks: Whether the caller has found a previously moved block in this bucket. If false, the
    ///   bucket can be changed only if no block has moved to a bucket yet.
    /// - Returns: Whether blocks now move to this bucket.
    func adopt(_ location: String, hasMovedBlocks: Bool) async throws -> Bool

    /// The day blocks (level 2) that are due to move from the database to the bucket.
    ///
    /// These are live blocks that end at or before `time` and have no deletion left to apply. The result alternates
    /// between tenants, and lists each tenant's oldest block first.
    func blocksToMove(endingBy time: Int64, limit: Int) async throws -> [BlockRecord]

    /// Records that a block is about to be uploaded as `key`.
    ///
    /// - Returns: false if the block is no longer live or no longer in the database, or if an operator has stopped all
    ///   moves to the bucket (``BucketState/isMovedBack``).
    func beginMove(of block: BlockRecord, to key: String) async throws -> Bool

    /// Records that a new block, which has no catalog row yet, is about to be uploaded as `key`.
    ///
    /// The catalog refers to the object once the block is staged or published.
    ///
    /// - Parameter isImport: true if the block holds imported samples; false if it was merged from existing blocks.
    func beginUpload(of block: BlockRecord, to key: String, isImport: Bool) async throws

    /// Milliseconds since the most recent late block in a time range was stored; nil if the range has no late block.
    ///
    /// A late block is a live block that starts in the range and has not been merged into a day block yet.
    func ageOfLateBlocks(of tenant: TenantID, in range: TimeRange) async throws -> Int64?

    /// Makes the block's row refer to its object in the bucket, and deletes the block's bytes from the database.
    ///
    /// The caller must first record the upload with ``beginMove(of:to:)``, verify the object, and write the block's
    /// description to the bucket.
    ///
    /// - Returns: false if the move is refused, in which case nothing changes. It is refused if ``beginMove(of:to:)``
    ///   would return false, or if `location` is no longer the adopted bucket. It is also refused if a sweep has
    ///   treated the upload as abandoned, because that sweep may have deleted the object.
    func finishMove(of block: BlockRecord, to key: String, in location: String) async throws -> Bool

    // MARK: Moving back

    /// Sets ``BucketState/isMovedBack``: true stops all moves to the bucket, even running ones, and false allows them
    /// again.
    func setMovedBack(_ isMovedBack: Bool) async throws

    /// One page of the live and retired blocks in the bucket, sorted by object key.
    func movedBlocks(after key: String, limit: Int) async throws -> [BlockRecord]

    /// Stores the bytes of a moved block in the database; its object is then released.
    ///
    /// - Returns: false if the row no longer names that object.
    func moveBack(_ block: BlockRecord, body: [UInt8]) async throws -> Bool

    // MARK: Describing

    /// The deletion requests that overlap a range; requests that a recovery found in the bucket have the number 0.
    ///
    /// - Parameter tenant: nil for all tenants.
    func deletions(
        of tenant: TenantID?,
        overlapping range: TimeRange
    ) async throws -> [SeriesDeletion]

    /// The deletion requests that have not been written to the bucket yet.
    func undescribedDeletions(limit: Int) async throws -> [SeriesDeletion]

    func noteDescribed(_ deletion: SeriesDeletion) async throws

    /// The retention policies that have removed blocks or series, across all tenants.
    ///
    /// - Parameter onlyUndescribed: Whether to omit the policies that have already been written to the bucket with
    ///   their latest ``AppliedRetention/time``.
    func appliedRetentions(onlyUndescribed: Bool) async throws -> [AppliedRetention]

    /// Records that the bucket has a copy of an applied retention, and adds that retention to the database if it is
    /// missing.
    func addDescribed(_ applied: AppliedRetention) async throws

    /// The live blocks in the bucket whose description object has to be written.
    ///
    /// The description is either missing, or was written before the last deletion was applied to the block.
    func undescribedBlocks(limit: Int) async throws -> [BlockRecord]

    func noteDescribed(_ block: BlockRecord) async throws

    /// The released objects that still need a retirement mark, a small object that tells a recovery to skip the block.
    ///
    /// A released object is listed only after all live blocks of the same tenant that overlap its time range have moved
    /// to the bucket.
    func unmarkedObjects(limit: Int) async throws -> [RetiredObject]

    func noteMarked(_ keys: [String]) async throws

    // MARK: Sweeping

    /// Records a sweep as the newest one, and detects whether the database was restored.
    ///
    /// Each sweep writes its name to the bucket. If the bucket holds a name that the database does not know, the
    /// database has been restored to an earlier state. It may then list objects as released although they are still
    /// needed. So the call resets the release time of every released object to now, which postpones the object's
    /// deletion.
    ///
    /// - Parameter found: The sweep name that the bucket's ``ObjectKeys/sweepMark`` holds; empty if there is none.
    /// - Returns: true if the database does not know the name `found`.
    func beginSweep(_ sweep: String, found: String, isOwner: Bool) async throws -> Bool

    /// Looks up objects in the catalog by key.
    func lookUp(_ keys: [String]) async throws -> KnownObjects

    /// Records that a sweep has seen these objects in the bucket.
    func note(_ keys: [String], in sweep: String) async throws

    /// Marks for deletion those of `keys` that were released more than `age` ago, and returns them.
    ///
    /// An unfinished upload that began more than `age` ago is treated as abandoned: its object is released now, and the
    /// upload can no longer finish. Its key is returned only after another `age` has passed, because the upload may in
    /// fact have finished, in a transaction that a database restore has lost.
    func condemn(
        _ keys: [String],
        releasedFor age: Duration,
        in sweep: String
    ) async throws -> [String]

    /// Blocks whose objects this sweep has not seen.
    func blocks(unseenBy sweep: String, limit: Int) async throws -> [BlockRecord]

    /// Records the result of a sweep, and removes old records of released objects.
    ///
    /// A record is removed if its object was released more than a week ago and the sweep did not find the object in the
    /// bucket.
    func finishSweep(_ sweep: String, with result: SweepResult) async throws

    // MARK: Checking

    /// Live blocks in the bucket that were last checked more than `age` ago, least recently checked first.
    func blocks(uncheckedFor age: Duration, limit: Int) async throws -> [BlockRecord]

    func noteChecked(_ block: BlockRecord, isDamaged: Bool) async throws

    /// The number and total size of all blocks in the bucket, live or retired.
    func movedTotal() async throws -> BlockTotal

    // MARK: Recovering

    /// Switches this database to the key prefixes `keys`, and stores their bucket location and ownership record.
    ///
    /// If the keys belonged to another database, the call also records a data loss. That database may have held blocks
    /// that it had not moved to the bucket yet, and these blocks cannot be recovered.
    func adoptKeys(_ keys: ObjectKeys, location: String, ownership: String) async throws

    /// Records a possible data loss before a recovery applies a deletion request a second time.
    ///
    /// The second run may delete samples that were written after the request was made. Only blocks that were stored
    /// after the request can hold such samples. If no live block of this kind overlaps the request's range, the call
    /// records nothing.
    func noteRepeating(_ deletion: SeriesDeletion) async throws

    /// Records a deletion request that a recovery has found in the bucket, without applying it to live blocks.
    ///
    /// The descriptions of the live blocks in the request's range are marked as outdated, so that they are written to
    /// the bucket again.
    ///
    /// A request that is passed in as pending (phase `ordered`) is recorded as *undone*, which means that a restore has
    /// brought the deleted series back. Undone requests are still reported as pending.
    func noteRecovered(_ deletion: SeriesDeletion) async throws

    /// Adds an object that exists in the bucket to the catalog as a live block.
    ///
    /// Processed deletions that were not applied to the block are reopened. If the catalog already has the block in
    /// another object, it keeps that object, and the new object is released.
    ///
    /// - Parameters:
    ///   - isDescribed: Whether the block's description in the bucket is still right.
    ///   - lostKey: The key of a lost object of the same block; the new object takes its place.
    func enter(_ block: NewBlock, isDescribed: Bool, insteadOf lostKey: String?) async throws

    /// Releases the object of a block that is not in the catalog, and makes the staged `children` live instead.
    ///
    /// A recovery calls this for an object that it has found in the bucket. The children are copies of the block
    /// without its deleted samples; there are none if the object is simply discarded.
    func release(_ block: BlockRecord, for children: [BlockRecord]) async throws

    /// Records the end of a recovery, and the objects that are still unknown to the catalog.
    ///
    /// If no unknown objects remain, queries stop warning about them.
    func finishRecovery(leaving unknown: UnknownObjects) async throws
}

/// The result of looking up objects in the catalog.
package struct KnownObjects: Sendable {
    /// The live and retired blocks that reference one of the objects.
    package var named: [BlockRecord]
    /// The keys of objects that no block references, and that may eventually be deleted.
    package var released: [String]
    /// The keys among `released` whose upload has neither finished nor been given up by a sweep.
    package var uploading: [String]
    /// The keys among `uploading` that belong to imports begun before the last restart, failover or restore of the
    /// database.
    ///
    /// Such an import may have finished in a commit that the database has lost.
    package var earlierImports: [String]

    package init(
        named: [BlockRecord] = [],
        released: [String] = [],
        uploading: [String] = [],
        earlierImports: [String] = []
    ) {
        self.named = named
        self.released = released
        self.uploading = uploading
        self.earlierImports = earlierImports
    }
}

/// An object that the catalog no longer references.
package struct RetiredObject: Sendable, Equatable {
    package var key: String
    /// The object keys of the live blocks of the same tenant whose time ranges overlap that of the retired block.
    package var successors: [String]

    /// The maximum number of ``successors`` that are recorded for one object.
    package static let maximumSuccessors = 64

    package init(key: String, successors: [String]) {
        self.key = key
        self.successors = successors
    }
}

/// Objects in the bucket that the catalog has never known.
package struct UnknownObjects: Sendable, Equatable {
    package var count = 0
    /// The time range in which query results may be wrong because the catalog lacks these objects; nil if there is
    /// none.
    ///
    /// Results in this range may lack samples, or show deleted samples.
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
