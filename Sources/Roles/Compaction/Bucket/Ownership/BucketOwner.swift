package import ClusterInterface

/// Reads and writes the owner mark, and does what ``Ownership`` decides.
package struct BucketOwner: Sendable {
    private let bucket: ManagedBucket

    /// The maximum number of attempts to update the ownership while other processes change it concurrently.
    private static let maximumAttempts = 8
    private static let checkedTogether = 16

    package init(_ bucket: ManagedBucket) { self.bucket = bucket }

    /// Finds out whether the database may change the bucket, and renews or claims the mark if that is due.
    ///
    /// - Throws: `StoreError`, `ObjectStoreError`, `BlockElsewhere`.
    package func claim() async throws -> BucketRight {
        var owned: DatabaseIdentity?
        return try await claim(remembering: &owned)
    }

    /// Claims the bucket like ``claim()``, but skips the usual wait if the owner mark names the database `owned`.
    ///
    /// The mark names `owned` if this process was connected to the owning database, and has reconnected after a restart
    /// or a failover of that database.
    ///
    /// - Parameter owned: The identity that the database had when the caller last found it to be the owner; it is
    ///   updated if the database is the owner now.
    package func claim(remembering owned: inout DatabaseIdentity?) async throws -> BucketRight {
        var database: DatabaseIdentity?
        let right = try await change { [owned] state, ownership in
            database = state.database
            do {
                return ownership.look(
                    at: try await mark(of: state.keys),
                    as: fresh(state),
                    after: owned
                )
            } catch is DamagedDocument {
                return .stay(.copy(.damagedMark))
            }
        }
        if right == .owner { owned = database }
        return right
    }

    /// - Throws: As ``claim()``, and ``NotOwner``.
    package func require() async throws {
        let right = try await claim()
        guard right == .owner else { throw NotOwner(right) }
    }

    /// The result that ``claim()`` would have, without changing anything.
    package func right(in state: BucketState) async throws -> BucketRight {
        var ownership = Ownership(state.ownership)
        do {
            let step = ownership.look(at: try await mark(of: state.keys), as: fresh(state))
            return if case .stay(let right) = step { right } else { .owner }
        } catch is DamagedDocument {
            return .copy(.damagedMark)
        }
    }

    /// Makes the database the owner, whatever the mark says; the former owner stops when it reads the new mark.
    ///
    /// - Returns: The error if the mark could not be written, for example because the bucket is full. The database is
    ///   the owner even then.
    package func takeOver() async throws -> ObjectStoreError? {
        do {
            _ = try await change { state, ownership in
                .claim(
                    ownership.takeOver(from: try await intactMark(of: state.keys), as: fresh(state))
                )
            }
            return nil
        } catch let error as ObjectStoreError {
            guard try await claim() == .owner else { throw error }
            return error
        }
    }

    /// Switches this database to the store (key prefix) of `keys`, and makes it the next owner of that store's objects.
    func succeed(to keys: ObjectKeys) async throws {
        var state = try await bucket.catalog.state()
        var ownership = Ownership(keys.store == state.keys.store ? state.ownership : "")
        state.keys = keys
        ownership.succeed(try await intactMark(of: keys), as: fresh(state))
        try await bucket.catalog.adoptKeys(
            keys,
            location: bucket.objects.location,
            ownership: ownership.text
        )
    }

    func intactMark(of keys: ObjectKeys) async throws -> OwnerMark? {
        do { return try await mark(of: keys) } catch is DamagedDocument { return nil }
    }

    private func change(
        _ decide: (BucketState, inout Ownership) async throws -> Ownership.Step
    ) async throws -> BucketRight {
        for _ in 0..<Self.maximumAttempts {
            let state = try await bucket.catalog.state()
            try await adoptLocation(state)
            let before = Ownership(state.ownership)
            var ownership = before
            let step = try await decide(state, &ownership)
            if ownership != before,
                try await !bucket.catalog.setOwnership(ownership.text, replacing: state.ownership)
            {
                continue
            }
            switch step {
            case .stay(let right): return right
            // Ignore a failure to renew the mark: a full bucket refuses it, but the owner must still be able to delete
            // objects.
            case .renew(let mark):
                try? await bucket.objects.put(mark.bytes, as: state.keys.ownerMark)
            case .claim(let mark):
                try await bucket.objects.put(mark.bytes, as: state.keys.ownerMark)
            }
            return .owner
        }
        throw StoreError.refused("other processes keep changing the owner of the bucket")
    }

    private func mark(of keys: ObjectKeys) async throws -> OwnerMark? {
        try await bucket.objects.document(OwnerMark.self, at: keys.ownerMark)
    }

    private func fresh(_ state: BucketState) -> OwnerMark {
        OwnerMark(state, interval: Int64(bucket.interval / .milliseconds(1)))
    }

    /// Records the bucket's location in the catalog, after checking that the bucket has all moved blocks.
    ///
    /// A process reads only one bucket, so blocks must not be spread over two.
    private func adoptLocation(_ state: BucketState) async throws {
        let location = bucket.objects.location
        let isKnown = state.location == location
        if !isKnown || state.movedBlock != nil { try await state.check(bucket.objects) }
        guard !isKnown else { return }
        if state.movedBlock != nil { try await requireCopy(of: state.location) }
        guard try await bucket.catalog.adopt(location, hasMovedBlocks: state.movedBlock != nil)
        else {
            throw StoreError.refused("another process moves blocks into another bucket")
        }
    }

    /// Throws unless the configured bucket has the object of every moved block.
    ///
    /// - Parameter location: The previous bucket, to which the blocks were moved.
    private func requireCopy(of location: String) async throws {
        var last = ""
        while true {
            let blocks = try await bucket.catalog.movedBlocks(
                after: last,
                limit: Self.checkedTogether
            )
            guard let key = blocks.last?.objectKey else { return }
            last = key
            try await withThrowingTaskGroup(of: Void.self) { [objects = bucket.objects] group in
                for block in blocks {
                    group.addTask {
                        guard try await !objects.has(block.objectKey ?? "", size: block.size) else {
                            return
                        }
                        throw BlockElsewhere(block, in: location, configured: objects.location)
                    }
                }
                try await group.waitForAll()
            }
        }
    }
}
