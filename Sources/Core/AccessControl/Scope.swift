/// A kind of request that a caller may send.
package enum Scope: String, Sendable, CaseIterable {
    /// Allows writing samples.
    case write
    /// Allows querying samples, and viewing limits and refused series.
    case read
    /// Allows viewing and changing recording and alerting rules.
    case rules
    /// Allows operating processes, and changing or deleting the data and settings of tenants.
    case admin
}
