/// A query and its parameters.
///
/// Times are milliseconds since the Unix epoch.
public struct QueryRequest: Sendable {
    public var tenants: TenantSet
    public var text: String
    public var start: Int64
    /// Equal to `start` for an instant query.
    public var end: Int64
    /// 0 for an instant query.
    public var step: Int64
    /// A time limit in milliseconds, which applies only if it is shorter than the querier's limit.
    public var timeout: Int64?
    public var lookbackDelta: Int64?
    public var features: QueryFeatures
    /// Whether the query's statistics include the number of samples for each step, in addition to the total.
    public var countsSteps: Bool
    /// Whether the work of each node of the query plan and of each fetch is recorded in a trace.
    public var isTraced: Bool
    /// Whether the answer may lack samples of ingesters that do not answer; it then has a warning.
    public var allowsPartial: Bool
    /// Whether a rule sent the query; a tenant's rules and its clients get equal shares of a querier.
    public var isForRule = false
    /// Whether the results cache may be used; the answer is the same either way.
    public var usesKeptResults = true

    public init(
        tenants: TenantSet,
        text: String,
        start: Int64,
        end: Int64,
        step: Int64,
        timeout: Int64? = nil,
        lookbackDelta: Int64? = nil,
        features: QueryFeatures,
        countsSteps: Bool = false,
        isTraced: Bool = false,
        allowsPartial: Bool = false
    ) {
        self.tenants = tenants
        self.text = text
        self.start = start
        self.end = end
        self.step = step
        self.timeout = timeout
        self.lookbackDelta = lookbackDelta
        self.features = features
        self.countsSteps = countsSteps
        self.isTraced = isTraced
        self.allowsPartial = allowsPartial
    }
}
