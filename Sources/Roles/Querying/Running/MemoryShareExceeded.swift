internal import Scheduling

/// The error for a query that is refused more memory because other requests need it.
public struct MemoryShareExceeded: Error, Sendable, Equatable, CustomStringConvertible {
    /// The tenant's share of the memory while other tenants run queries, in bytes.
    public let share: Int
    /// Whether the competing requests are mainly the same tenant's, so that the query may fit if it runs alone.
    let mayFitAlone: Bool
    private let cause: String

    init(_ shortage: MemoryShortage) {
        share = shortage.share
        mayFitAlone = shortage.mayFitAlone
        cause = shortage.description
    }

    public var description: String {
        cause
            + "; ask for fewer series, a shorter range or a longer step, or for less at the same time"
    }
}
