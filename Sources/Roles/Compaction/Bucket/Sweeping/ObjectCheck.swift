package import ClusterInterface

/// Gradually reads the objects of all blocks, so that damage is found before a query needs their bytes.
package struct ObjectCheck: Sendable {
    /// A block whose object is lost or corrupt.
    package typealias Damage = (block: BlockRecord, cause: String)

    private let bucket: ManagedBucket

    package init(_ bucket: ManagedBucket) { self.bucket = bucket }

    /// Checks the objects that are due.
    ///
    /// To check all objects within ``MovingSettings/checkingTime``, each call must read a certain number of bytes on
    /// average. A call stops at about twice that number. This spreads out the checks when many objects are due at once,
    /// as after an import.
    ///
    /// - Throws: `StoreError`, `ObjectStoreError`, `BlockElsewhere`.
    package func checkDueObjects() async throws -> [Damage] {
        let period = bucket.settings.checkingTime
        guard period > .zero,
            try await !bucket.catalog.blocks(uncheckedFor: period, limit: 1).isEmpty
        else {
            return []
        }
        return try await bucket.underLease("check") { _ in
            var left =
                Double(try await bucket.catalog.movedTotal().size) * 2 * (bucket.interval / period)
            let due = try await bucket.catalog.blocks(
                uncheckedFor: period,
                limit: ManagedBucket.pageSize
            )
            return try await check(
                due.prefix { block in
                    defer { left -= Double(block.size) }
                    return left > 0
                }
            )
        } ?? []
    }

    /// Checks the damaged objects again, because an operator may have restored them.
    package func checkDamagedObjects() async throws -> [Damage] {
        try await check(bucket.catalog.state().damagedBlocks[...])
    }

    private func check(_ blocks: ArraySlice<BlockRecord>) async throws -> [Damage] {
        guard !blocks.isEmpty else { return [] }
        // Verify the bucket first: in the wrong bucket, all objects would seem to be lost.
        try await bucket.catalog.state().check(bucket.objects)
        var found: [Damage] = []
        for block in blocks {
            do {
                _ = try await bucket.verifiedBody(of: block)
                try await bucket.catalog.noteChecked(block, isDamaged: false)
            } catch let error where error.concernsOneBlock {
                try await bucket.catalog.noteChecked(block, isDamaged: true)
                found.append((block, "\(error)"))
            }
        }
        return found
    }
}
