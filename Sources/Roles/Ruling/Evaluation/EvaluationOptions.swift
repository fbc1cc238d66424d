package import MetricsModel
internal import Scheduling

/// What the ruler knows about one evaluation of a group; the defaults give an evaluation as in Prometheus.
package struct EvaluationOptions: Sendable {
    /// Whether a later evaluation is already due; firing alerts are then not sent yet.
    package var isCatchUp = false
    /// Whether the group may never reach the present, so that its alerts are sent even during a catch-up.
    var isFallingBehind = false
    /// How many milliseconds this evaluation time lies before the newest one that is due.
    package var delay: Int64 = 0
    /// Whether the results may be stored already, by an evaluation that was interrupted.
    package var mayBeRepeated = false
    /// Whether a rule that cannot read or write now fails alone, instead of postponing its group.
    package var skipsUnavailable = false
    /// The timestamp of the newest sample that clients have sent for the tenant; nil if that is not known.
    package var newestSent: Int64?
    /// Whether the recording of a metric may have stopped, during an outage or just after it; nil at other times.
    package var mayLackRecording: (@Sendable (ByteString) -> Bool)?
    package var hasSeveralTenants = false
    /// The claim that is charged for the alerts and series of the group; nil if they have no limit.
    var memory: MemoryClaim?
    /// The namespace of the group, which tells the series of objectives with the same name apart.
    package var namespace = ""

    package init() {}
}
