internal import Scheduling

/// The queries of a tenant cannot have more memory now, because those of other tenants need some.
public struct MemoryShareExceeded: Error, Sendable, Equatable, CustomStringConvertible {
    /// The tenant's share while others run queries, in bytes.
    public let share: Int
    private let cause: String

    init(_ shortage: MemoryShortage) {
        share = shortage.share
        cause = shortage.description
    }

    public var description: String {
        cause
            + "; ask for fewer series, a shorter range or a longer step, or for less at the same time"
    }
}
