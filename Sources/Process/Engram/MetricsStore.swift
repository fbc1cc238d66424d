internal import Assembly
public import ClusterInterface
internal import Distribution
public import Logging
internal import Machine
public import MetricsModel
public import PromQL
internal import Querying

/// A store of metrics inside a program: it keeps samples in a folder, and answers PromQL.
///
/// The folder is the same as the data directory of `engram`, and one process at a time can open it. All methods may be
/// called concurrently. Times are milliseconds since the Unix epoch.
public final class MetricsStore: Sendable {
    private let node: EmbeddedNode
    private let limits: LimitsTable

    /// Opens a folder, or creates it; returns when all samples in it can be read.
    ///
    /// - Parameters:
    ///   - limits: The limits of each tenant, such as the retention. By default samples are kept for ever.
    ///   - logger: By default, only warnings and errors are logged.
    public init(
        directory: String,
        limits: TenantLimits = TenantLimits(),
        logger: Logger? = nil
    ) async throws {
        var quiet = Logger(label: "engram")
        quiet.logLevel = .warning
        self.limits = LimitsTable(defaults: limits)
        node = try await EmbeddedNode.open(directory, limits: self.limits, logger: logger ?? quiet)
    }

    deinit {
        // Ignore errors, because no caller is left to receive them and all written samples are in the log.
        Task { [node] in try? await node.close() }
    }

    /// The current time, which is the default for writes and queries.
    public static var now: Int64 { SystemClock.now() }

    /// Stores samples of many series; returns when they are on the disk.
    ///
    /// - Throws: ``MetricsStoreError``, or `PushError` if nothing is stored.
    public func write(_ series: [SampledSeries], tenant: TenantID = .anonymous) async throws {
        let answer = try await node.gate.pass {
            try await node.roles.writer.write(series, of: tenant, isFromClient: true)
        }
        if let message = answer.message {
            throw MetricsStoreError.refused(count: answer.refusedCount, message: message)
        }
    }

    /// Stores one sample.
    ///
    /// Each call waits for the disk. To store many samples, pass them all to ``write(_:tenant:)``.
    public func write(
        _ labels: Labels,
        value: Double,
        at time: Int64 = MetricsStore.now,
        tenant: TenantID = .anonymous
    ) async throws {
        let samples = SampleColumns(timestamps: [time], values: [value])
        try await write([SampledSeries(labels: labels, samples: samples)], tenant: tenant)
    }

    /// Evaluates a query at one time.
    ///
    /// - Throws: `QueryError`, ``MetricsStoreError``.
    public func query(
        _ text: String,
        at time: Int64 = MetricsStore.now,
        tenant: TenantID = .anonymous
    ) async throws -> QueryResult {
        try await run(text, from: time, to: time, step: 0, tenant)
    }

    /// Evaluates a query at each step from `start` through `end`.
    ///
    /// - Throws: `QueryError`, ``MetricsStoreError``.
    public func query(
        _ text: String,
        from start: Int64,
        to end: Int64,
        step: Duration,
        tenant: TenantID = .anonymous
    ) async throws -> QueryResult {
        guard (Duration.milliseconds(1)...Duration.milliseconds(Self.latestTime)).contains(step)
        else {
            throw QueryError.badData("the step \(step) is less than a millisecond, or too long")
        }
        return try await run(text, from: start, to: end, step: step.milliseconds, tenant)
    }

    /// Waits for the calls that are under way, and releases the folder; later calls throw.
    ///
    /// A program that ends without this call loses nothing that was written.
    public func close() async throws { try await node.close() }

    /// The maximum magnitude of a time or step, small enough that adding them cannot overflow.
    private static let latestTime: Int64 = 1 << 60

    private func run(
        _ text: String,
        from start: Int64,
        to end: Int64,
        step: Int64,
        _ tenant: TenantID
    ) async throws -> QueryResult {
        guard start <= end else { throw QueryError.badData("the end is before the start") }
        guard start >= -Self.latestTime, end <= Self.latestTime else {
            throw QueryError.badData("a time of the query is out of range")
        }
        let maximum = Int64(limits.limits(for: tenant).maxPointsPerSeries)
        guard step == 0 || (end - start) / step <= maximum else {
            throw QueryError.badData(
                "the query has more than \(maximum) steps (maxPointsPerSeries); use a longer step"
            )
        }
        let tenants = TenantSet(tenant)
        let request = QueryRequest(
            tenants: tenants,
            text: text,
            start: start,
            end: end,
            step: step,
            features: QueryFeatures(of: tenants, by: limits)
        )
        return try await node.gate.pass { try await node.roles.querier.query(request) }
    }
}
