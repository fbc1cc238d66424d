/// The built-in rule group of each tenant for which `limits.recordServices` is enabled.
///
/// The alerts on requests have the same names and labels as the alerts in `deploy/rules/istio.yml`, so the same
/// Alertmanager routes work for both. `IstioConnectionsFail` exists only in this group.
package enum MeshAlerts {
    package static let namespace = "engram"

    package static let group = """
        name: services
        rules:
          - alert: IstioRequestsFail
            expr: \(share(#"requests{outcome="failure", workload!=""}"#, of: "requests", by: workload))
            for: 5m
            labels: {severity: critical, \(workloadLabels)}
            annotations:
              summary: '{{ $value | humanizePercentage }} of the requests to \(name) fail'
              runbook_url: docs/alerts.md#istiorequestsfail
          - alert: IstioRequestsFail
            expr: \(share(#"requests{outcome="failure", workload=""}"#, of: "requests", by: "host"))
            for: 5m
            labels: {severity: critical, destination_workload: unknown, destination_service: '{{ $labels.host }}'}
            annotations:
              summary: '{{ $value | humanizePercentage }} of the requests to {{ $labels.host }} fail'
              runbook_url: docs/alerts.md#istiorequestsfail
          - alert: IstioConnectionsFail
            expr: \(share("failed_connections", of: "connections", by: workload + ", host"))
            for: 5m
            labels: {severity: critical, \(workloadLabels)}
            annotations:
              summary: '{{ $value | humanizePercentage }} of the connections to {{ or $labels.workload $labels.host }} fail'
              runbook_url: docs/alerts.md#istiorequestsfail
          - alert: IstioRequestsSlow
            expr: (\(p99) >= 0 or \(ratio(#"request_seconds_sum{workload!=""}"#, "requests", by: workload))) > \(Incident.slowSeconds)
            for: 10m
            labels: {severity: warning, \(workloadLabels)}
            annotations:
              summary: 'One of a hundred requests to \(name) takes more than {{ $value | humanizeDuration }}'
              runbook_url: docs/alerts.md#istiorequestsslow

        """

    private static let workload = "namespace, workload"
    /// The query for the p99 request duration; if there are no histogram buckets, the alert on slow requests uses the
    /// mean instead.
    private static let p99 =
        #"histogram_quantile(0.99, sum by (le, \#(workload)) (rate(engram:request_seconds_bucket{workload!=""}[5m])))"#
    private static let name = "{{ $labels.namespace }}/{{ $labels.workload }}"
    private static let workloadLabels =
        "destination_workload: '{{ $labels.workload }}', destination_workload_namespace: '{{ $labels.namespace }}'"

    private static func share(_ part: String, of whole: String, by labels: String) -> String {
        ratio(part, whole, by: labels) + " > \(Incident.failingShare)"
    }

    private static func ratio(_ part: String, _ whole: String, by labels: String) -> String {
        [part, whole].map { "sum by (\(labels)) (rate(engram:\($0)[5m]))" }.joined(separator: " / ")
    }
}
