internal import ClusterInterface
internal import MetricsModel
internal import Ruling
internal import ServiceSupport

extension ServiceProcess {
    /// The labels that alerts of a tenant get: those of all tenants, and its own, which count more.
    var externalLabels: @Sendable (TenantID) -> TextMap {
        let common = settings.rules.externalLabels.pairs.map { ($0.name, $0.value) }
        return { [limits = limits.table] tenant in
            let own = limits.limits(for: tenant).externalLabels.pairs.map { ($0.name, $0.value) }
            return TextMap(common + own)
        }
    }
}
