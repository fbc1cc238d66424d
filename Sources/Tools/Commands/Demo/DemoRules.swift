/// The rule file of `engram demo`.
///
/// Alerts read the metrics and not the recordings, so that their graphs have a past. Every caller in this mesh has a
/// proxy, so the reporter `source` sees each request once.
enum DemoRules {
    static let text = """
        groups:
          - name: made-up-recordings
            interval: 15s
            rules:
              - record: destination:istio_requests:rate5m
                expr: sum by (\(workload)) (rate(istio_requests_total{\(known)}[5m]))
              - record: destination:istio_request_duration_milliseconds:p99_rate5m
                expr: \(p99)
          - name: made-up-alerts
            interval: 10s
            rules:
              - alert: RequestsFail
                expr: |
                  sum by (\(workload)) (rate(istio_requests_total{\(known), response_code=~"5.."}[5m]))
                  / sum by (\(workload)) (rate(istio_requests_total{\(known)}[5m])) > 0.05
                for: 10s
                labels: {severity: critical}
                annotations:
                  summary: '{{ $value | humanizePercentage }} of the requests to {{ $labels.destination_workload }} fail'
                  runbook: >-
                    Open the workload under Services and look at its codes and flags. UF means that callers cannot
                    connect. If only one version fails, send its traffic to the other.
              - alert: RequestsSlow
                expr: \(p99) > 2000
                for: 10m
                labels: {severity: warning}
                annotations:
                  summary: >-
                    One of a hundred requests to {{ $labels.destination_workload }} takes more than
                    {{ $value | printf "%.0f" }} ms
                  runbook: Open the workload under Services. If one of its callees is slow too, look there first.
              - alert: NoTraffic
                expr: sum by (mesh_id) (rate(istio_requests_total{reporter="source", source_workload="istio-ingressgateway"}[5m])) < 1
                for: 5m
                labels: {severity: critical}
                annotations:
                  summary: The ingress gateway passes on almost no requests
                  runbook: Check the load balancer in front of the gateway, and its certificate.

        """

    private static let workload = "mesh_id, destination_workload_namespace, destination_workload"
    private static let known = #"reporter="source", destination_workload!="unknown""#
    private static let p99 =
        "histogram_quantile(0.99, sum by (le, \(workload)) "
        + "(rate(istio_request_duration_milliseconds_bucket{\(known)}[5m])))"
}
