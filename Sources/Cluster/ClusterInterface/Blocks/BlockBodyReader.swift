internal import MetricsModel

/// Reads the bytes of blocks from where they are: in the database, or in the bucket.
///
/// A block may have moved to the bucket, or back to the database, since its ``BlockRecord`` was read. The reader
/// queries the catalog again only if the bytes are not where the record says, so reading blocks that are still in the
/// database needs no extra round trip.
package struct BlockBodyReader: Sendable {
    private let catalog: any ObjectCatalog
    private let bucket: (any ObjectStore)?

    /// The maximum number of attempts; a read is retried when one of its blocks has moved.
    private static let maximumAttempts = 16

    /// - Parameter bucket: The object store; nil if none is configured for this process.
    package init(catalog: any ObjectCatalog, bucket: (any ObjectStore)?) {
        self.catalog = catalog
        self.bucket = bucket
    }

    /// See ``BlockStore/read(_:)``.
    ///
    /// - Parameter isBackground: true for background work; false if a request of the tenant is waiting for the bytes.
    /// - Throws: ``StoreError``, ``ObjectStoreError``, ``BlockElsewhere``.
    package func read(_ wanted: [BlockRead], isBackground: Bool) async throws -> [[[UInt8]]] {
        guard let tenant = try wanted.oneTenant() else { return [] }
        var wanted = wanted
        var attempts = 0
        while true {
            attempts += 1
            do {
                return try await attempt(wanted, for: isBackground ? nil : tenant)
            } catch let error where Self.isAbsence(error) {
                let rows = try await catalog.currentRecords(of: wanted.map(\.block))
                let current = Dictionary(rows.map { ($0.id, $0) }) { first, _ in first }
                var hasMoved = false
                for index in wanted.indices {
                    guard let row = current[wanted[index].block.id] else {
                        throw error as? StoreError ?? .missing("block \(wanted[index].block.id)")
                    }
                    hasMoved = hasMoved || row.objectKey != wanted[index].block.objectKey
                    wanted[index].block.objectKey = row.objectKey
                }
                // A block that was moved to the bucket and back has the same row as before, although the read may have
                // failed while the block was away. So retry once even if no row shows a move.
                let mayBeBack = attempts == 1 && error is StoreError
                guard hasMoved || mayBeBack, attempts < Self.maximumAttempts else {
                    throw try await explained(error, wanted)
                }
            }
        }
    }

    private func attempt(_ wanted: [BlockRead], for tenant: TenantID?) async throws -> [[[UInt8]]] {
        let moved = wanted.filter { $0.block.objectKey != nil }
        guard !moved.isEmpty else { return try await catalog.readFromDatabase(wanted) }
        guard let bucket else { throw NoBucket() }
        let others = wanted.filter { $0.block.objectKey == nil }
        var near = others.isEmpty ? [] : try await catalog.readFromDatabase(others)[...]
        var far = try await bucket.read(moved, for: tenant)[...]
        return wanted.map { $0.block.objectKey == nil ? near.removeFirst() : far.removeFirst() }
    }

    private static func isAbsence(_ error: any Error) -> Bool {
        if case StoreError.missing = error { return true }
        return error is NoBucket || (error as? ObjectStoreError)?.kind == .missing
    }

    /// Returns the error to report for a failed read.
    ///
    /// A ``StoreError`` is always returned unchanged. Any other error is replaced by ``BlockElsewhere`` if this process
    /// is not configured with the bucket that the catalog names.
    private func explained(_ error: any Error, _ wanted: [BlockRead]) async throws -> any Error {
        guard !(error is StoreError),
            let block = (wanted.first { $0.block.objectKey != nil } ?? wanted.first)?.block
        else { return error }
        let location = try await catalog.state().location
        guard location != bucket?.location else { return error }
        return BlockElsewhere(block, in: location, configured: bucket?.location)
    }

    private struct NoBucket: Error {}
}
