public import MetricsModel

/// How rules are evaluated; times in milliseconds.
public struct RulingSettings: Sendable {
    /// The interval of groups that set none.
    public var evaluationInterval: Int64 = 60_000
    /// The query offset of groups that set none.
    public var queryOffset: Int64 = 0
    /// How long after it was sent an alert is sent again.
    public var resendDelay: Int64 = 60_000
    /// How far back the ruler catches up on missed evaluations.
    public var catchUpTime: Int64 = 3_600_000
    /// Where users reach Engram or Grafana; begins the links in alerts.
    public var externalURL = ""
    /// Labels that the alerts of a tenant get unless they have them; templates see them too.
    public var externalLabels: @Sendable (TenantID) -> TextMap = { _ in [:] }

    /// The name of a label with the tenant that all alerts get; if it is empty, see ``Alert/hasTenantLabel``.
    public var tenantLabel = ""
    /// The IDs of the webhooks in the states of alerts.
    public var webhooks: [String] = []

    public init() {}
}
