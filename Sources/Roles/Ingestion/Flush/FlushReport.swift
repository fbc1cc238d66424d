public import MetricsModel
internal import Telemetry

/// The result of a flush.
public struct FlushReport: Sendable, Equatable {
    public var blocks = 0
    public var samples = 0
    /// Tenants whose flush failed, with the first error.
    ///
    /// Their samples stay in memory and in the log.
    public var failures: [(tenant: TenantID, cause: String)] = []
    /// Whether the flush gave up because the store was unavailable, so that ``failures`` may not list all tenants
    /// that were left unflushed.
    package var isAbandoned = false
    /// The trace span of the tenant that was flushed last, which is the largest tenant.
    ///
    /// The span is used as the exemplar of the flush duration metric.
    var span: TraceSpan?

    /// Adds the result of another flush.
    mutating func add(_ other: FlushReport) {
        blocks += other.blocks
        samples += other.samples
        failures += other.failures
        isAbandoned = isAbandoned || other.isAbandoned
    }

    public static func == (left: FlushReport, right: FlushReport) -> Bool {
        left.blocks == right.blocks && left.samples == right.samples
            && left.failures.elementsEqual(right.failures) { $0 == $1 }
    }
}
