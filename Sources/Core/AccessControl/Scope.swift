/// A kind of request that a caller may send.
package enum Scope: String, Sendable, CaseIterable {
    /// Sends samples.
    case write
    /// Queries samples, and shows limits and refused series.
    case read
    /// Shows and changes recording and alerting rules.
    case rules
    /// Operates processes, and changes or deletes the data and settings of tenants.
    case admin
}
