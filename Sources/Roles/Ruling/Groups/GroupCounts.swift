/// Counts of one worker's rule groups by status, for metrics.
package struct GroupCounts: Sendable, Equatable {
    package var groups = 0
    /// Groups that wait because the cluster did not answer.
    package var waiting = 0
    package var quarantined = 0
    /// Rules whose last evaluation failed or was postponed; rules of stopped groups are not counted.
    package var failingRules = 0
}
