package import AlertSending
package import Assembly
package import ClusterInterface
internal import ClusterMembership
package import ConfigurationText
package import Limits
package import Ruling
internal import Telemetry
package import TraceSending

/// Everything that a process is configured with, read and checked once at start.
///
/// Roles declare their own settings, and keys of the configuration write straight into them. An executable ignores the
/// parts that it does not use.
package struct ServiceSettings: Sendable {
    package var http = HTTPSettings()
    package var rpc = RPCSettings()
    package var store = StoreSettings()
    package var objects = ObjectSettings()
    package var auth = AuthSettings()
    package var ring = RingSettings()
    package var roles = RoleSettings()
    /// The limits of tenants without limits of their own.
    package var limits = TenantLimits()
    package var overrides = OverridesSettings()
    package var rules = RulesSettings()
    package var ruling = RulingSettings()
    package var alerts = AlertSettings()
    package var ui = UISettings()
    package var telemetry = TelemetrySettings()
    package var tracing = TracingSettings()
    /// Whether the process runs in a pod of Kubernetes.
    package private(set) var isInPod = false

    /// The defaults of one executable.
    ///
    /// The properties have the defaults of `engram`; this sets what is different in a cluster.
    package init(defaultsFor executable: Executable) {
        guard executable != .engram else { return }
        auth.mode = .header
        roles.membership.replicationFactor = 3
        telemetry.logFormat = .json
        if executable != .ingester { http.drainDelay = .seconds(5) }
        switch executable {
        case .engram: break
        case .distributor: http.listen = NetworkAddress(host: "", port: 9010)
        case .ingester: http.listen = NetworkAddress(host: "", port: 9020)
        case .querier: http.listen = NetworkAddress(host: "", port: 9030)
        }
    }

    /// Sets the defaults that depend on the resources of the process, and on where it runs.
    mutating func fitDefaults(to executable: Executable, isInPod: Bool) {
        self.isInPod = isInPod
        // Kubernetes stops an ingester without checking the ring. So let a stopping ingester use the pod's grace period
        // to wait until writes can reach a quorum without this ingester.
        if isInPod { roles.membership.leaveTimeout = .seconds(300) }
        switch executable {
        case .engram: roles.fitBudgets(to: .all)
        case .distributor: roles.fitBudgets(to: .distributor)
        case .ingester: roles.fitBudgets(to: .ingester)
        case .querier: roles.fitBudgets(to: .querier)
        }
    }
}
