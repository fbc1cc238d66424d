public import MetricsModel

/// A request for some of the bytes of one block.
public struct BlockRead: Sendable, Equatable {
    public var block: BlockRecord
    /// The ranges to read, as byte offsets into the block's body.
    public var ranges: [Range<Int>]

    public init(_ block: BlockRecord, ranges: [Range<Int>]) {
        self.block = block
        self.ranges = ranges
    }
}

extension BlockStore {
    /// Reads the blocks one at a time; this is the default for stores without batched reads.
    public func read(_ wanted: [BlockRead]) async throws -> [[[UInt8]]] {
        var answers: [[[UInt8]]] = []
        answers.reserveCapacity(wanted.count)
        for one in wanted { answers.append(try await read(one.block, ranges: one.ranges)) }
        return answers
    }
}

extension [BlockRead] {
    /// The tenant of all blocks; nil if there are none.
    ///
    /// - Throws: ``StoreError/corrupt(_:)`` if the blocks belong to several tenants, because a transaction can see the
    ///   rows of only one tenant.
    public func oneTenant() throws(StoreError) -> TenantID? {
        guard let tenant = first?.block.tenant else { return nil }
        for other in self where other.block.tenant != tenant {
            throw .corrupt("one read of blocks of \"\(tenant)\" and \"\(other.block.tenant)\"")
        }
        return tenant
    }
}
