internal import MetricsModel

/// The database's record of the state of its bucket as a whole.
package struct BucketState: Sendable, Equatable {
    package var keys: ObjectKeys
    /// ``ObjectStore/location`` of the bucket that blocks move to; empty before the first move.
    package var location = ""
    /// Whether an operator has moved blocks back to the database, which stops all moves to the bucket.
    package var isMovedBack = false
    /// An arbitrary block that has moved to the bucket; nil if the bucket has no blocks.
    package var movedBlock: BlockRecord?
    /// Milliseconds since the newest sweep (the periodic cleanup of unused objects) began; nil if none has.
    package var sweepBeganAge: Int64?
    /// Milliseconds since a sweep last finished; nil if none has.
    package var sweepFinishedAge: Int64?
    /// The number of objects that the catalog references but the last finished sweep did not find.
    package var missingCount = 0
    /// A description of one block whose object is missing.
    package var missingExample = ""
    /// The number of objects that the last finished sweep found in the bucket and that the catalog has never listed.
    package var unknownCount = 0
    /// Up to a thousand live blocks whose objects had unexpected contents at their last check.
    package var damagedBlocks: [BlockRecord] = []
    /// Whether a sweep has begun and finished since the last restart, failover or restore of the database.
    package var isSweptInTerm = true
    /// Whether the database owned the bucket during the sweep that ``isSweptInTerm`` refers to, so that the sweep could
    /// remove objects.
    package var isSweptByOwner = true
    /// The database's record of the bucket's owner, as JSON; empty until the database has claimed the bucket.
    package var ownership = ""
    package var database = DatabaseIdentity(origin: "", term: "")
    /// When the database's schema was created, in milliseconds since the Unix epoch.
    ///
    /// ``now`` is the database's current time, in the same unit.
    package var createdAt: Int64 = 0
    package var now: Int64 = 0

    package init(keys: ObjectKeys) { self.keys = keys }

    /// Checks that a process configured with `bucket` can read the moved blocks, usually with one small request.
    ///
    /// The check looks for the object of ``movedBlock``. If that object exists, the bucket is accepted even under
    /// another name, because the objects may have been copied to it. If the object is missing and the bucket has
    /// another name, the call throws.
    ///
    /// If the object is missing from a bucket with the expected name, it may simply be lost, which is not an error
    /// here. The call then throws only if ``ObjectKeys/ownerMark`` and ``ObjectKeys/sweepMark`` are missing too,
    /// although a sweep has finished. This means that the process uses a different bucket with the same name, at
    /// another endpoint.
    ///
    /// - Throws: ``ObjectStoreError``, ``BlockElsewhere``.
    package func check(_ bucket: (any ObjectStore)?) async throws {
        guard let bucket else {
            if let movedBlock { throw BlockElsewhere(movedBlock, in: location, configured: nil) }
            return
        }
        let isThere = try await bucket.has(movedBlock?.objectKey ?? keys.sweepMark, size: 1)
        guard !isThere, let movedBlock else { return }
        if location == bucket.location {
            guard try await !bucket.has(keys.ownerMark, size: 1) else { return }
            guard sweepFinishedAge != nil, try await !bucket.has(keys.sweepMark, size: 1) else {
                return
            }
        }
        throw BlockElsewhere(movedBlock, in: location, configured: bucket.location)
    }
}

/// A block is in a bucket that this process is not configured to use.
package struct BlockElsewhere: Error, Equatable, CustomStringConvertible {
    private let block: BlockRecord
    private let location: String
    private let configured: String?

    package init(_ block: BlockRecord, in location: String, configured: String?) {
        self.block = block
        self.location = location
        self.configured = configured
    }

    package var description: String {
        guard configured != location else {
            return
                "block \(block.id) of tenant \(block.tenant) is in the bucket \(location), but the one at "
                + "objects.endpoint has neither it nor the mark of the last sweep"
        }
        return
            "block \(block.id) of tenant \(block.tenant) is in the bucket \(location), but store.objects is "
            + (configured.map { "\($0), which does not have it" } ?? "not set")
    }
}

extension ObjectStore {
    /// Whether an object exists and has at least `size` bytes.
    package func has(_ key: String, size: Int) async throws -> Bool {
        do {
            _ = try await read(key, range: max(0, size - 1)..<max(1, size), for: nil)
            return true
        } catch let error as ObjectStoreError where error.kind == .missing {
            return false
        }
    }
}
