/// The queries of a tenant hold more than its share of the memory, and those of other tenants need some.
public struct MemoryShareExceeded: Error, Sendable, Equatable, CustomStringConvertible {
    /// The tenant's share while others run queries, in bytes.
    public let share: Int

    package init(share: Int) { self.share = share }

    public var description: String {
        "the memory for queries is used up (querier.maxMemory), and those of this tenant have more than its share of "
            + "\(share) bytes; ask for fewer series, a shorter range or a longer step, or for less at the same time"
    }
}
