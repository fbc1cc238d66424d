package import MetricsModel
internal import Scheduling

/// What the ruler knows about one evaluation of a group; the defaults give an evaluation as in Prometheus.
package struct EvaluationOptions: Sendable {
    /// Whether a later evaluation is already due; firing alerts are then not sent yet.
    package var isCatchUp = false
    /// Whether the group may never catch up with the current time; its alerts are then sent even during a catch-up.
    var isFallingBehind = false
    /// How far this evaluation's time is behind that of the newest due evaluation, in milliseconds.
    package var delay: Int64 = 0
    /// Whether an interrupted evaluation for the same time may already have stored the results.
    package var mayBeRepeated = false
    /// Whether only the affected rule fails if the cluster is unavailable for a read or write.
    ///
    /// If true, the other rules continue. If false, the evaluation of the whole group is postponed.
    package var skipsUnavailable = false
    /// The timestamp of the newest sample that clients have sent for the tenant; nil if that is not known.
    package var newestSent: Int64?
    /// Returns whether an outage may have stopped the rule that records the given metric.
    ///
    /// The closure is nil except during an outage and shortly after it.
    package var mayLackRecording: (@Sendable (ByteString) -> Bool)?
    package var hasSeveralTenants = false
    /// The memory claim that is charged for the group's alerts and series; nil if their memory is not limited.
    var memory: MemoryClaim?
    /// Receives the error if the staleness markers of removed rules are refused permanently, and therefore dropped.
    var reportDroppedMarkers: (@Sendable (any Error) -> Void)?
    /// The namespace of the group.
    ///
    /// If two service level objectives have the same name, the namespace keeps their series apart.
    package var namespace = ""

    package init() {}
}
