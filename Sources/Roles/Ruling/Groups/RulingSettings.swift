package import MetricsModel

/// How rules are evaluated; times in milliseconds.
package struct RulingSettings: Sendable {
    /// The interval of groups that set none.
    package var evaluationInterval: Int64 = 60_000
    /// The query offset of groups that set none.
    package var queryOffset: Int64 = 0
    /// How long to wait before an alert is sent again.
    package var resendDelay: Int64 = 60_000
    /// How far back the ruler catches up on missed evaluations.
    package var catchUpTime: Int64 = 3_600_000
    /// The URL at which users reach Engram or Grafana; the prefix of links in alerts.
    package var externalURL = ""
    /// Returns the labels that are added to a tenant's alerts, unless an alert already has a label of that name.
    ///
    /// Templates can read these labels too.
    package var externalLabels: @Sendable (TenantID) -> TextMap = { _ in [:] }

    /// The name of a label that is added to every alert, with the tenant as its value.
    ///
    /// If the name is empty, ``Alert/hasTenantLabel`` decides whether an alert gets a tenant label.
    package var tenantLabel = ""
    /// The IDs of the configured webhooks; an alert's state stores its delivery receipts under these IDs.
    package var webhooks: [String] = []

    package init() {}
}
