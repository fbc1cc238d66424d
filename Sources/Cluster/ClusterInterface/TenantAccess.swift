public import MetricsModel

/// Evaluates PromQL for a role of the cluster, such as rules.
///
/// `TenantQuerier` implements this protocol in every process. It reads from the store and from the ingesters of the
/// ring, which run in the same process or are reached over the network.
public protocol ExpressionEvaluator: Sendable {
    /// Evaluates an expression at one time, with the features and limits of the tenant.
    ///
    /// - Parameters:
    ///   - sources: The tenants whose data is read together; each series gets its tenant's name as the label
    ///     `__tenant_id__`. If the list is empty, only the data of `tenant` is read.
    ///   - time: Milliseconds since the Unix epoch.
    /// - Returns: The elements of the instant vector, each with one sample of that time. A scalar is one element without
    ///   labels.
    /// - Throws: If the expression is neither a vector nor a scalar, if it fails, or if the answer would lack samples.
    func evaluate(
        _ expression: String,
        of tenant: TenantID,
        reading sources: [TenantID],
        at time: Int64
    ) async throws -> [SampledSeries]

    /// Evaluates an expression, and also returns the number of samples read and any warnings.
    func result(
        of expression: String,
        of tenant: TenantID,
        reading sources: [TenantID],
        at time: Int64
    ) async throws -> ExpressionResult

    /// Evaluates an expression, and returns the elements in the same order as Prometheus.
    ///
    /// For example, the elements from the left operand of `or` come first.
    func orderedElements(
        of expression: String,
        of tenant: TenantID,
        reading sources: [TenantID],
        at time: Int64
    ) async throws -> [SampledSeries]

    /// The timestamp of the newest sample that a client has sent for a tenant; results of rules do not count.
    ///
    /// - Returns: Milliseconds since the Unix epoch; nil if that is not known.
    /// - Throws: If too few ingesters answer.
    func newestSent(by tenant: TenantID) async throws -> Int64?

    /// Runs lengthy processing of query results, such as expanding templates, on the cores that run queries.
    ///
    /// The work starts when the query scheduler gives the tenant a core.
    ///
    /// - Parameter work: The processing, which must call its argument `check` often. That call yields to other work,
    ///   and throws if the processing has to stop.
    func compute<Value: Sendable>(
        for tenant: TenantID,
        _ work: @escaping @Sendable (_ check: () throws -> Void) throws -> Value
    ) async throws -> Value
}

extension ExpressionEvaluator {
    /// By default the elements have the order of ``evaluate(_:of:reading:at:)``.
    public func orderedElements(
        of expression: String,
        of tenant: TenantID,
        reading sources: [TenantID],
        at time: Int64
    ) async throws -> [SampledSeries] {
        try await evaluate(expression, of: tenant, reading: sources, at: time)
    }

    /// By default the time is unknown, so rules never wait for samples.
    public func newestSent(by tenant: TenantID) async throws -> Int64? { nil }

    /// Runs the work at once, on the caller's thread.
    public func compute<Value: Sendable>(
        for tenant: TenantID,
        _ work: @escaping @Sendable (_ check: () throws -> Void) throws -> Value
    ) async throws -> Value {
        try work { try Task.checkCancellation() }
    }

    public func result(
        of expression: String,
        of tenant: TenantID,
        reading sources: [TenantID],
        at time: Int64
    ) async throws -> ExpressionResult {
        ExpressionResult(
            elements: try await evaluate(expression, of: tenant, reading: sources, at: time)
        )
    }

    /// Evaluates an expression over the data of the tenant.
    public func evaluate(
        _ expression: String,
        of tenant: TenantID,
        at time: Int64
    ) async throws -> [SampledSeries] {
        try await evaluate(expression, of: tenant, reading: [], at: time)
    }
}

/// The result of an expression at one time.
public struct ExpressionResult: Sendable {
    public var elements: [SampledSeries]
    /// The number of samples that the result was computed from; nil if that is not known.
    public var samplesRead: Int?
    /// A warning that samples may be lost, or that the expression may not compute what its author intends.
    package var warning: String?
    /// A warning that applies only if a recording rule stores the elements; nil if there is none.
    package var recordingWarning: String?

    public init(elements: [SampledSeries], samplesRead: Int? = nil) {
        self.elements = elements
        self.samplesRead = samplesRead
    }
}

/// Writes samples for a role of the cluster, such as rules.
///
/// `TenantWriter` implements this protocol in every process. It replicates the samples to the ingesters of the ring,
/// which run in the same process or are reached over the network.
public protocol SampleWriter: Sendable {
    /// Writes samples, which may include staleness markers; returns once a quorum of ingesters has stored them.
    ///
    /// - Throws: If it is not certain that a quorum has them. Writing the same samples again is safe: each is stored once.
    func write(_ series: [SampledSeries], of tenant: TenantID) async throws -> SampleWriteAnswer
}

/// Some samples of one series.
public struct SampledSeries: Sendable {
    public var labels: Labels
    public var samples: SampleColumns

    public init(labels: Labels, samples: SampleColumns) {
        self.labels = labels
        self.samples = samples
    }
}

/// The outcome of a write that reached its quorum.
public struct SampleWriteAnswer: Sendable, Equatable {
    /// The number of samples that a quorum of ingesters holds, including samples that the ingesters held before this
    /// write.
    public var writtenCount: Int
    /// The number of samples that were refused permanently.
    public var refusedCount: Int
    /// The number of samples that were refused because their series already has another sample at the same or a later
    /// timestamp.
    public var conflictCount = 0
    /// A text that describes the first refusal with its series, and counts the refusals by reason; nil if nothing was
    /// refused.
    public var message: String?

    public init(writtenCount: Int, refusedCount: Int = 0, message: String? = nil) {
        self.writtenCount = writtenCount
        self.refusedCount = refusedCount
        self.message = message
    }
}

/// An error of an ``ExpressionEvaluator`` or a ``SampleWriter`` that reports whether it is transient.
package protocol RetryableError: Error {
    /// Whether the same call can succeed later.
    var isTemporary: Bool { get }
}
