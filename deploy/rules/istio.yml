# Traffic of an Istio mesh by workload, and alerts on its service levels.
#
# limits.recordServices gives the same alerts without this file; see docs/guides/mesh.md.
#
# The error ratio, the p99 and the alerts count as the page Services does, so they work only in Engram. The rates keep
# Istio's labels for queries of your own. They are plain PromQL, which misses the first requests of each series.
#
# Each sum is a sum of rates, never a rate of sums: if pods were added up first, the restart of one would look like a
# reset of all.
#
# Several proxies report the same request. For each pair of caller and workload, the rates take the reporter source,
# else waypoint, else destination. The source comes first because it sees requests that never arrive, and only the last
# result of a retried one. The recordings hold each request once, so do not filter them by reporter.
#
# The workload is "unknown" if a service has no pods left or is outside the mesh. Durations, error ratios and alerts
# then have the label destination_service. They add up workloads of the same namespace and name in all clusters.
groups:
  - name: istio-workloads
    rules:
      - record: workload:istio_requests:rate5m
        expr: |
          sum without (instance, pod, node, pod_template_hash, job) (
            rate(istio_requests_total{reporter="source"}[5m])
            or on (source_cluster, source_workload_namespace, source_workload, destination_workload_namespace, destination_workload)
            rate(istio_requests_total{reporter="waypoint"}[5m])
            or on (source_cluster, source_workload_namespace, source_workload, destination_workload_namespace, destination_workload)
            rate(istio_requests_total{reporter="destination"}[5m])
          )
      - record: workload:istio_request_duration_milliseconds_bucket:rate5m
        expr: |
          sum by (le, destination_workload, destination_workload_namespace) (
            rate(istio_request_duration_milliseconds_bucket{reporter="source", destination_workload!="unknown"}[5m])
            or on (source_cluster, source_workload_namespace, source_workload, destination_workload_namespace, destination_workload)
            rate(istio_request_duration_milliseconds_bucket{reporter="waypoint", destination_workload!="unknown"}[5m])
            or on (source_cluster, source_workload_namespace, source_workload, destination_workload_namespace, destination_workload)
            rate(istio_request_duration_milliseconds_bucket{reporter="destination", destination_workload!="unknown"}[5m])
          )
          or
          sum by (le, destination_workload, destination_workload_namespace, destination_service) (
            rate(istio_request_duration_milliseconds_bucket{reporter="source", destination_workload="unknown"}[5m])
            or on (source_cluster, source_workload_namespace, source_workload, destination_workload_namespace, destination_workload)
            rate(istio_request_duration_milliseconds_bucket{reporter="waypoint", destination_workload="unknown"}[5m])
            or on (source_cluster, source_workload_namespace, source_workload, destination_workload_namespace, destination_workload)
            rate(istio_request_duration_milliseconds_bucket{reporter="destination", destination_workload="unknown"}[5m])
          )
      # The same for native histograms.
      - record: workload:istio_request_duration_milliseconds:rate5m
        expr: |
          sum by (destination_workload, destination_workload_namespace) (
            rate(istio_request_duration_milliseconds{reporter="source", destination_workload!="unknown"}[5m])
            or on (source_cluster, source_workload_namespace, source_workload, destination_workload_namespace, destination_workload)
            rate(istio_request_duration_milliseconds{reporter="waypoint", destination_workload!="unknown"}[5m])
            or on (source_cluster, source_workload_namespace, source_workload, destination_workload_namespace, destination_workload)
            rate(istio_request_duration_milliseconds{reporter="destination", destination_workload!="unknown"}[5m])
          )
          or
          sum by (destination_workload, destination_workload_namespace, destination_service) (
            rate(istio_request_duration_milliseconds{reporter="source", destination_workload="unknown"}[5m])
            or on (source_cluster, source_workload_namespace, source_workload, destination_workload_namespace, destination_workload)
            rate(istio_request_duration_milliseconds{reporter="waypoint", destination_workload="unknown"}[5m])
            or on (source_cluster, source_workload_namespace, source_workload, destination_workload_namespace, destination_workload)
            rate(istio_request_duration_milliseconds{reporter="destination", destination_workload="unknown"}[5m])
          )
      - record: workload:istio_tcp_sent_bytes:rate5m
        expr: |
          sum without (instance, pod, node, pod_template_hash, job) (
            rate(istio_tcp_sent_bytes_total{reporter="source"}[5m])
            or on (source_cluster, source_workload_namespace, source_workload, destination_workload_namespace, destination_workload)
            rate(istio_tcp_sent_bytes_total{reporter="waypoint"}[5m])
            or on (source_cluster, source_workload_namespace, source_workload, destination_workload_namespace, destination_workload)
            rate(istio_tcp_sent_bytes_total{reporter="destination"}[5m])
          )
      - record: workload:istio_tcp_received_bytes:rate5m
        expr: |
          sum without (instance, pod, node, pod_template_hash, job) (
            rate(istio_tcp_received_bytes_total{reporter="source"}[5m])
            or on (source_cluster, source_workload_namespace, source_workload, destination_workload_namespace, destination_workload)
            rate(istio_tcp_received_bytes_total{reporter="waypoint"}[5m])
            or on (source_cluster, source_workload_namespace, source_workload, destination_workload_namespace, destination_workload)
            rate(istio_tcp_received_bytes_total{reporter="destination"}[5m])
          )

  - name: istio-service-levels
    rules:
      # Code 0 means that the caller got no response. A failed gRPC call usually has code 200; its statuses here are
      # the server errors of OpenTelemetry: Unknown, DeadlineExceeded, Unimplemented, Internal, Unavailable, DataLoss.
      - record: workload:istio_request_errors:rate5m
        expr: |
          workload:istio_requests:rate5m{response_code=~"0|5.."}
          or
          workload:istio_requests:rate5m{grpc_response_status=~"2|4|12|13|14|15"}
      - record: workload:istio_request_errors:ratio_rate5m
        expr: |
          sum without (workload, namespace) (label_join(label_join(
            sum by (workload, namespace) (rate(engram:requests{outcome="failure", workload!~"|PassthroughCluster|BlackHoleCluster"}[5m]))
            / sum by (workload, namespace) (rate(engram:requests[5m])),
            "destination_workload", "", "workload"), "destination_workload_namespace", "", "namespace"
          ))
      # Failures without a workload are divided by all requests to their service, so that a few do not read as 100 %.
      - record: workload:istio_request_errors:ratio_rate5m
        expr: |
          sum without (host) (label_join(
            sum by (host) (rate(engram:requests{outcome="failure", workload=~"|PassthroughCluster|BlackHoleCluster"}[5m]))
            / sum by (host) (rate(engram:requests[5m])),
            "destination_service", "", "host"
          ))
        labels: {destination_workload: unknown, destination_workload_namespace: unknown}
      - record: workload:istio_request_duration_milliseconds:p99_rate5m
        expr: |
          sum without (workload, namespace) (label_join(label_join(
            histogram_quantile(0.99, sum by (le, workload, namespace) (
              rate(engram:request_seconds_bucket{workload!~"|PassthroughCluster|BlackHoleCluster"}[5m])
            )) * 1000,
            "destination_workload", "", "workload"), "destination_workload_namespace", "", "namespace"
          ))
      - record: workload:istio_request_duration_milliseconds:p99_rate5m
        expr: |
          sum without (host) (label_join(
            histogram_quantile(0.99, sum by (le, host) (
              rate(engram:request_seconds_bucket{workload=~"|PassthroughCluster|BlackHoleCluster"}[5m])
            )) * 1000,
            "destination_service", "", "host"
          ))
        labels: {destination_workload: unknown, destination_workload_namespace: unknown}

      - alert: IstioRequestsFail
        expr: workload:istio_request_errors:ratio_rate5m > 0.01
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: >-
            {{ $value | humanizePercentage }} of the requests to
            {{ with $labels.destination_service }}{{ . }}{{ else -}}
            {{ $labels.destination_workload_namespace }}/{{ $labels.destination_workload }}{{ end }} fail
          runbook_url: docs/alerts.md#istiorequestsfail
      - alert: IstioRequestsSlow
        expr: workload:istio_request_duration_milliseconds:p99_rate5m > 1000
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            One of a hundred requests to
            {{ with $labels.destination_service }}{{ . }}{{ else -}}
            {{ $labels.destination_workload_namespace }}/{{ $labels.destination_workload }}{{ end }} takes more than
            {{ $value | printf "%.0f" }} ms
          runbook_url: docs/alerts.md#istiorequestsslow
