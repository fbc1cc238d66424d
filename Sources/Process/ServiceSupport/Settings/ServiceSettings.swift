public import ClusterInterface
public import Compaction
public import Distribution
public import Ingestion
public import Querying

/// Everything that a process is configured with, read and checked once at start.
///
/// Roles declare their own settings, and keys of the configuration write straight into them. An executable ignores the
/// parts that it does not use.
public struct ServiceSettings: Sendable {
    public var http = HTTPSettings()
    public var rpc = RPCSettings()
    public var data = DataSettings()
    public var store = StoreSettings()
    public var auth = AuthSettings()
    public var ring = RingSettings()
    public var write = WriteSettings()
    public var distributor = DistributorSettings()
    public var haTracker = HATrackerSettings()
    public var ingester = IngesterSettings()
    public var ingestion = IngestionSettings()
    public var querier = QuerierSettings()
    public var querying = QueryingSettings()
    public var compactor = CompactionSettings()
    /// The limits of tenants without limits of their own.
    public var limits = TenantLimits()
    public var overrides = OverridesSettings()
    public var rules = RulesSettings()
    public var ui = UISettings()
    public var telemetry = TelemetrySettings()

    /// The defaults of one executable.
    ///
    /// The properties have the defaults of `engram`; this sets what is different in a cluster.
    public init(defaultsFor executable: Executable) {
        guard executable != .engram else { return }
        auth.mode = .header
        ring.replicationFactor = 3
        telemetry.logFormat = .json
        if executable != .ingester { http.drainDelay = .seconds(5) }
        switch executable {
        case .engram: break
        case .distributor: http.listen = NetworkAddress(host: "0.0.0.0", port: 9010)
        case .ingester: http.listen = NetworkAddress(host: "0.0.0.0", port: 9020)
        case .querier: http.listen = NetworkAddress(host: "0.0.0.0", port: 9030)
        }
    }
}
