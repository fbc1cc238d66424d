/// The rule file of `engram demo`.
///
/// The demo has its own alert for failing requests, which fires within seconds. The alerts that `limits.recordServices`
/// provides would make the user wait five minutes.
enum DemoRules {
    static let text = """
        objectives:
          - name: payments-availability
            description: Customers can pay for their orders.
            workload: orders/payments
            target: 99.5
            period: 3d
            alerts: []
          - name: ratings-latency
            description: Ratings appear without a noticeable delay.
            workload: shop/ratings-v2
            latency: 250ms
            target: 99.5
            period: month
            alerts: []
        groups:
          - name: made-up-recordings
            interval: 15s
            rules:
              - record: destination:istio_requests:rate5m
                expr: sum by (\(workload)) (rate(engram:requests{\(known)}[5m]))
              - record: destination:istio_request_duration_seconds:p99_rate5m
                expr: \(p99)
          - name: made-up-alerts
            interval: 10s
            rules:
              - alert: IstioRequestsFail
                expr: |
                  sum by (\(workload)) (rate(engram:requests{\(known), outcome="failure"}[5m]))
                  / sum by (\(workload)) (rate(engram:requests{\(known)}[5m])) > 0.05
                for: 10s
                labels: {severity: critical}
                annotations:
                  summary: '{{ $value | humanizePercentage }} of the requests to {{ $labels.workload }} fail'
                  runbook: >-
                    Open the workload under Services and look at its codes and its pods.
                    If only one version fails, send its traffic to the other.
              - alert: IstioRequestsSlow
                expr: \(p99) > 2
                for: 10m
                labels: {severity: warning}
                annotations:
                  summary: >-
                    One of a hundred requests to {{ $labels.workload }} takes more than
                    {{ $value | humanizeDuration }}
                  runbook: Open the workload under Services. If one of its callees is slow too, look there first.
              - alert: NoTraffic
                expr: sum by (caller_cluster) (rate(engram:requests{caller="istio-ingressgateway"}[5m])) < 1
                for: 5m
                labels: {severity: critical}
                annotations:
                  summary: The ingress gateway passes on almost no requests
                  runbook: Check the load balancer in front of the gateway, and its certificate.

        """

    private static let workload = "cluster, namespace, workload"
    private static let known = #"workload!="""#
    private static let p99 =
        "histogram_quantile(0.99, sum by (le, \(workload)) "
        + "(rate(engram:request_seconds_bucket{\(known)}[5m])))"
}
