public import MetricsModel

/// How rules are evaluated; times in milliseconds.
public struct RulingSettings: Sendable {
    /// The interval of groups that set none.
    public var evaluationInterval: Int64 = 60_000
    /// The query offset of groups that set none.
    public var queryOffset: Int64 = 0
    /// How long after it was sent an alert is sent again.
    public var resendDelay: Int64 = 60_000
    /// How far back evaluations are made up for that nobody could do in time.
    public var catchUpTime: Int64 = 3_600_000
    /// How long after the source of a rule has fallen silent its data may still come, since its sender may be away.
    ///
    /// Until then, alerts go on firing. What should have been recorded is made up for when the data is there.
    public var silenceTolerance: Int64 = 3_600_000
    /// Where users reach Engram or Grafana; begins the links in alerts.
    public var externalURL = ""
    /// Labels that the alerts of a tenant get unless they have them; templates see them too.
    public var externalLabels: @Sendable (TenantID) -> TextMap = { _ in [:] }

    public init() {}
}
