package import MetricsModel

/// How rules are evaluated; times in milliseconds.
package struct RulingSettings: Sendable {
    /// The interval of groups that set none.
    package var evaluationInterval: Int64 = 60_000
    /// The query offset of groups that set none.
    package var queryOffset: Int64 = 0
    /// How long after it was sent an alert is sent again.
    package var resendDelay: Int64 = 60_000
    /// How far back the ruler catches up on missed evaluations.
    package var catchUpTime: Int64 = 3_600_000
    /// The URL at which users reach Engram or Grafana; the prefix of links in alerts.
    package var externalURL = ""
    /// Labels that the alerts of a tenant get unless they have them; templates see them too.
    package var externalLabels: @Sendable (TenantID) -> TextMap = { _ in [:] }

    /// The name of a label that every alert gets, with the tenant as its value; if it is empty, see
    /// ``Alert/hasTenantLabel``.
    package var tenantLabel = ""
    /// The IDs of the configured webhooks, under which the states of alerts store delivery receipts.
    package var webhooks: [String] = []

    package init() {}
}
