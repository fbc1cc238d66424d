# Run with: engram rules test deploy/rules/tests/istio.yml
rule_files: [../istio.yml]
evaluation_interval: 1m
group_eval_order: [istio-workloads, istio-service-levels]

tests:
  - name: only the destination reports, one of two pods restarts, and 2 % of the requests fail
    interval: 1m
    input_series:
      - series: istio_requests_total{reporter="destination",destination_workload="cart",destination_workload_namespace="shop",response_code="200",pod="a"}
        values: 0+2880x10 0+2880x10
      - series: istio_requests_total{reporter="destination",destination_workload="cart",destination_workload_namespace="shop",response_code="200",pod="b"}
        values: 0+3000x21
      - series: istio_requests_total{reporter="destination",destination_workload="cart",destination_workload_namespace="shop",response_code="503",pod="a"}
        values: 0+120x21
    promql_expr_test:
      - expr: workload:istio_requests:rate5m
        eval_time: 9m
        exp_samples:
          - labels: workload:istio_requests:rate5m{reporter="destination",destination_workload="cart",destination_workload_namespace="shop",response_code="200"}
            value: 98
          - labels: workload:istio_requests:rate5m{reporter="destination",destination_workload="cart",destination_workload_namespace="shop",response_code="503"}
            value: 2
      - expr: workload:istio_request_errors:ratio_rate5m
        eval_time: 9m
        exp_samples:
          - labels: workload:istio_request_errors:ratio_rate5m{destination_workload="cart",destination_workload_namespace="shop"}
            value: 0.02
    alert_rule_test:
      - alertname: IstioRequestsFail
        eval_time: 5m
      - alertname: IstioRequestsFail
        eval_time: 9m
        exp_alerts:
          - exp_labels: {severity: critical, destination_workload: cart, destination_workload_namespace: shop}
            exp_annotations:
              summary: 2% of the requests to shop/cart fail
              runbook_url: docs/alerts.md#istiorequestsfail

  - name: slow requests
    interval: 1m
    input_series:
      - series: istio_request_duration_milliseconds_bucket{reporter="waypoint",destination_workload="cart",destination_workload_namespace="shop",le="1000",pod="a"}
        values: 0+60x30
      - series: istio_request_duration_milliseconds_bucket{reporter="waypoint",destination_workload="cart",destination_workload_namespace="shop",le="2000",pod="a"}
        values: 0+120x30
      - series: istio_request_duration_milliseconds_bucket{reporter="waypoint",destination_workload="cart",destination_workload_namespace="shop",le="+Inf",pod="a"}
        values: 0+120x30
    alert_rule_test:
      - alertname: IstioRequestsSlow
        eval_time: 10m
      - alertname: IstioRequestsSlow
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, destination_workload: cart, destination_workload_namespace: shop}
            exp_annotations:
              summary: One of a hundred requests to shop/cart takes more than 1980 ms
              runbook_url: docs/alerts.md#istiorequestsslow

  - name: a healthy mesh counts each request once and raises nothing
    interval: 1m
    input_series:
      - series: istio_requests_total{reporter="source",source_workload="web",destination_workload="cart",destination_workload_namespace="shop",response_code="200"}
        values: 0+1800x20
      - series: istio_requests_total{reporter="destination",source_workload="web",destination_workload="cart",destination_workload_namespace="shop",response_code="200"}
        values: 0+1800x20
      - series: istio_requests_total{reporter="source",source_workload="web",destination_workload="cart",destination_workload_namespace="shop",response_code="404"}
        values: 0+480x20
      - series: istio_requests_total{reporter="destination",source_workload="web",destination_workload="cart",destination_workload_namespace="shop",response_code="404"}
        values: 0+480x20
      - series: istio_requests_total{reporter="source",source_workload="web",destination_workload="pay",destination_workload_namespace="shop",response_code="200",grpc_response_status="0"}
        values: 0+720x20
      - series: istio_requests_total{reporter="destination",source_workload="web",destination_workload="pay",destination_workload_namespace="shop",response_code="200",grpc_response_status="0"}
        values: 0+720x20
      # Proxies keep the counters of failures that ended long ago.
      - series: istio_requests_total{reporter="source",source_workload="web",destination_workload="unknown",destination_workload_namespace="unknown",response_code="503",destination_service="cart.shop.svc"}
        values: 75+0x20
      - series: istio_request_duration_milliseconds_bucket{reporter="source",source_workload="web",destination_workload="cart",destination_workload_namespace="shop",le="1000"}
        values: 0+2280x20
      - series: istio_request_duration_milliseconds_bucket{reporter="destination",source_workload="web",destination_workload="cart",destination_workload_namespace="shop",le="1000"}
        values: 0+2280x20
      - series: istio_request_duration_milliseconds_bucket{reporter="source",source_workload="web",destination_workload="cart",destination_workload_namespace="shop",le="2000"}
        values: 0+2280x20
      - series: istio_request_duration_milliseconds_bucket{reporter="destination",source_workload="web",destination_workload="cart",destination_workload_namespace="shop",le="2000"}
        values: 0+2280x20
      - series: istio_request_duration_milliseconds_bucket{reporter="source",source_workload="web",destination_workload="cart",destination_workload_namespace="shop",le="+Inf"}
        values: 0+2280x20
      - series: istio_request_duration_milliseconds_bucket{reporter="destination",source_workload="web",destination_workload="cart",destination_workload_namespace="shop",le="+Inf"}
        values: 0+2280x20
    promql_expr_test:
      - expr: round(sum by (destination_workload) (workload:istio_requests:rate5m))
        eval_time: 15m
        exp_samples:
          - {labels: '{destination_workload="cart"}', value: 38}
          - {labels: '{destination_workload="pay"}', value: 12}
          - {labels: '{destination_workload="unknown"}', value: 0}
    alert_rule_test:
      - alertname: IstioRequestsFail
        eval_time: 15m
      - alertname: IstioRequestsSlow
        eval_time: 15m

  - name: all pods of two services are gone after five minutes
    interval: 1m
    input_series:
      - series: istio_requests_total{reporter="source",source_workload="web",destination_workload="cart",destination_workload_namespace="shop",response_code="200",destination_service="cart.shop.svc"}
        values: 0+1200x5 6000+0x14
      - series: istio_requests_total{reporter="destination",source_workload="web",destination_workload="cart",destination_workload_namespace="shop",response_code="200",destination_service="cart.shop.svc"}
        values: 0+1200x5 stale
      - series: istio_requests_total{reporter="source",source_workload="web",destination_workload="unknown",destination_workload_namespace="unknown",response_code="503",destination_service="cart.shop.svc",response_flags="UH"}
        values: _x5 0+1200x15
      - series: istio_requests_total{reporter="waypoint",source_workload="batch",destination_workload="unknown",destination_workload_namespace="unknown",response_code="503",destination_service="pay.shop.svc",response_flags="UH"}
        values: _x5 0+180x15
    alert_rule_test:
      - alertname: IstioRequestsFail
        eval_time: 10m
      - alertname: IstioRequestsFail
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: critical, destination_workload: unknown, destination_workload_namespace: unknown, destination_service: cart.shop.svc}
            exp_annotations:
              summary: 100% of the requests to cart.shop.svc fail
              runbook_url: docs/alerts.md#istiorequestsfail
          - exp_labels: {severity: critical, destination_workload: unknown, destination_workload_namespace: unknown, destination_service: pay.shop.svc}
            exp_annotations:
              summary: 100% of the requests to pay.shop.svc fail
              runbook_url: docs/alerts.md#istiorequestsfail

  - name: failures without a workload are a share of all requests to the service
    interval: 1m
    input_series:
      - series: istio_requests_total{reporter="source",source_workload="web",destination_workload="cart",destination_workload_namespace="shop",response_code="200",destination_service="cart.shop.svc"}
        values: 0+900x20
      - series: istio_requests_total{reporter="destination",source_workload="web",destination_workload="cart",destination_workload_namespace="shop",response_code="200",destination_service="cart.shop.svc"}
        values: 0+900x20
      - series: istio_requests_total{reporter="source",source_workload="web",destination_workload="unknown",destination_workload_namespace="unknown",response_code="503",destination_service="cart.shop.svc",response_flags="UH"}
        values: 0+180x20
      - series: istio_requests_total{reporter="source",source_workload="web",destination_workload="unknown",destination_workload_namespace="unknown",response_code="500",destination_service="cart.shop.svc",response_flags="FI"}
        values: 0+120x20
      # One in 500 is too few for an alert.
      - series: istio_requests_total{reporter="source",source_workload="web",destination_workload="pay",destination_workload_namespace="shop",response_code="200",destination_service="pay.shop.svc"}
        values: 0+29940x20
      - series: istio_requests_total{reporter="destination",source_workload="web",destination_workload="pay",destination_workload_namespace="shop",response_code="200",destination_service="pay.shop.svc"}
        values: 0+29940x20
      - series: istio_requests_total{reporter="source",source_workload="web",destination_workload="unknown",destination_workload_namespace="unknown",response_code="503",destination_service="pay.shop.svc",response_flags="UH"}
        values: 0+60x20
    promql_expr_test:
      - expr: round(sum by (destination_workload) (workload:istio_requests:rate5m))
        eval_time: 15m
        exp_samples:
          - {labels: '{destination_workload="cart"}', value: 15}
          - {labels: '{destination_workload="pay"}', value: 499}
          - {labels: '{destination_workload="unknown"}', value: 6}
    alert_rule_test:
      - alertname: IstioRequestsFail
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical, destination_workload: unknown, destination_workload_namespace: unknown, destination_service: cart.shop.svc}
            exp_annotations:
              summary: 25% of the requests to cart.shop.svc fail
              runbook_url: docs/alerts.md#istiorequestsfail

  - name: a failed attempt does not count if its retry succeeds
    interval: 1m
    input_series:
      - series: istio_requests_total{reporter="source",source_workload="web",destination_workload="cart",destination_workload_namespace="shop",response_code="200"}
        values: 0+1440x20
      - series: istio_requests_total{reporter="destination",source_workload="web",destination_workload="cart",destination_workload_namespace="shop",response_code="200"}
        values: 0+1440x20
      - series: istio_requests_total{reporter="destination",source_workload="web",destination_workload="cart",destination_workload_namespace="shop",response_code="503"}
        values: 0+360x20
    promql_expr_test:
      - expr: round(sum by (response_code) (workload:istio_requests:rate5m))
        eval_time: 15m
        exp_samples:
          - {labels: '{response_code="200"}', value: 24}
    alert_rule_test:
      - alertname: IstioRequestsFail
        eval_time: 15m

  - name: callers without a proxy are counted at the destination
    interval: 1m
    input_series:
      - series: istio_requests_total{reporter="source",source_workload="web",destination_workload="cart",destination_workload_namespace="shop",response_code="200"}
        values: 0+1080x20
      - series: istio_requests_total{reporter="destination",source_workload="web",destination_workload="cart",destination_workload_namespace="shop",response_code="200"}
        values: 0+1080x20
      - series: istio_requests_total{reporter="destination",source_workload="unknown",destination_workload="cart",destination_workload_namespace="shop",response_code="500"}
        values: 0+120x20
    promql_expr_test:
      - expr: round(sum by (source_workload, reporter) (workload:istio_requests:rate5m))
        eval_time: 15m
        exp_samples:
          - {labels: '{source_workload="web",reporter="source"}', value: 18}
          - {labels: '{source_workload="unknown",reporter="destination"}', value: 2}
    alert_rule_test:
      - alertname: IstioRequestsFail
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical, destination_workload: cart, destination_workload_namespace: shop}
            exp_annotations:
              summary: 10% of the requests to shop/cart fail
              runbook_url: docs/alerts.md#istiorequestsfail

  - name: a waypoint counts after the source and before the destination
    interval: 1m
    input_series:
      - series: istio_requests_total{reporter="source",source_workload="ingress",destination_workload="cart",destination_workload_namespace="shop",response_code="200"}
        values: 0+1680x20
      - series: istio_requests_total{reporter="waypoint",source_workload="ingress",destination_workload="cart",destination_workload_namespace="shop",response_code="200"}
        values: 0+1680x20
      - series: istio_requests_total{reporter="waypoint",source_workload="web",destination_workload="cart",destination_workload_namespace="shop",response_code="503"}
        values: 0+720x20
      - series: istio_requests_total{reporter="destination",source_workload="web",destination_workload="cart",destination_workload_namespace="shop",response_code="503"}
        values: 0+720x20
    promql_expr_test:
      - expr: round(sum by (source_workload, reporter) (workload:istio_requests:rate5m))
        eval_time: 15m
        exp_samples:
          - {labels: '{source_workload="ingress",reporter="source"}', value: 28}
          - {labels: '{source_workload="web",reporter="waypoint"}', value: 12}
    alert_rule_test:
      - alertname: IstioRequestsFail
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical, destination_workload: cart, destination_workload_namespace: shop}
            exp_annotations:
              summary: 30% of the requests to shop/cart fail
              runbook_url: docs/alerts.md#istiorequestsfail

  - name: gRPC calls fail by their status
    interval: 1m
    input_series:
      - series: istio_requests_total{reporter="source",source_workload="web",destination_workload="pay",destination_workload_namespace="shop",response_code="200",grpc_response_status="0"}
        values: 0+1800x20
      - series: istio_requests_total{reporter="destination",source_workload="web",destination_workload="pay",destination_workload_namespace="shop",response_code="200",grpc_response_status="0"}
        values: 0+1800x20
      - series: istio_requests_total{reporter="source",source_workload="web",destination_workload="pay",destination_workload_namespace="shop",response_code="200",grpc_response_status="2"}
        values: 0+60x20
      - series: istio_requests_total{reporter="source",source_workload="web",destination_workload="pay",destination_workload_namespace="shop",response_code="200",grpc_response_status="4"}
        values: 0+60x20
      - series: istio_requests_total{reporter="source",source_workload="web",destination_workload="pay",destination_workload_namespace="shop",response_code="200",grpc_response_status="12"}
        values: 0+60x20
      - series: istio_requests_total{reporter="source",source_workload="web",destination_workload="pay",destination_workload_namespace="shop",response_code="200",grpc_response_status="13"}
        values: 0+60x20
      - series: istio_requests_total{reporter="source",source_workload="web",destination_workload="pay",destination_workload_namespace="shop",response_code="200",grpc_response_status="14"}
        values: 0+60x20
      - series: istio_requests_total{reporter="source",source_workload="web",destination_workload="pay",destination_workload_namespace="shop",response_code="200",grpc_response_status="15"}
        values: 0+60x20
      # A call with both a bad code and a bad status fails once.
      - series: istio_requests_total{reporter="source",source_workload="web",destination_workload="pay",destination_workload_namespace="shop",response_code="503",grpc_response_status="14"}
        values: 0+240x20
      # Cancelled, NotFound, OutOfRange and Unauthenticated are not errors of the server.
      - series: istio_requests_total{reporter="source",source_workload="web",destination_workload="pay",destination_workload_namespace="shop",response_code="200",grpc_response_status="1"}
        values: 0+60x20
      - series: istio_requests_total{reporter="source",source_workload="web",destination_workload="pay",destination_workload_namespace="shop",response_code="200",grpc_response_status="5"}
        values: 0+300x20
      - series: istio_requests_total{reporter="source",source_workload="web",destination_workload="pay",destination_workload_namespace="shop",response_code="200",grpc_response_status="11"}
        values: 0+120x20
      - series: istio_requests_total{reporter="source",source_workload="web",destination_workload="pay",destination_workload_namespace="shop",response_code="200",grpc_response_status="16"}
        values: 0+120x20
    promql_expr_test:
      - expr: round(sum by (destination_workload) (workload:istio_requests:rate5m))
        eval_time: 15m
        exp_samples:
          - {labels: '{destination_workload="pay"}', value: 50}
    alert_rule_test:
      - alertname: IstioRequestsFail
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical, destination_workload: pay, destination_workload_namespace: shop}
            exp_annotations:
              summary: 20% of the requests to shop/pay fail
              runbook_url: docs/alerts.md#istiorequestsfail

  - name: code 0 and refused connections are failures, 4xx is not
    interval: 1m
    input_series:
      - series: istio_requests_total{reporter="source",source_workload="web",destination_workload="cart",destination_workload_namespace="shop",response_code="429"}
        values: 0+1020x20
      - series: istio_requests_total{reporter="destination",source_workload="web",destination_workload="cart",destination_workload_namespace="shop",response_code="429"}
        values: 0+1020x20
      - series: istio_requests_total{reporter="source",source_workload="web",destination_workload="cart",destination_workload_namespace="shop",response_code="0",response_flags="DC"}
        values: 0+60x20
      - series: istio_requests_total{reporter="destination",source_workload="web",destination_workload="cart",destination_workload_namespace="shop",response_code="0",response_flags="DC"}
        values: 0+60x20
      - series: istio_requests_total{reporter="source",source_workload="web",destination_workload="cart",destination_workload_namespace="shop",response_code="503",response_flags="UF"}
        values: 0+120x20
    promql_expr_test:
      - expr: round(sum by (destination_workload) (workload:istio_requests:rate5m))
        eval_time: 15m
        exp_samples:
          - {labels: '{destination_workload="cart"}', value: 20}
    alert_rule_test:
      - alertname: IstioRequestsFail
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical, destination_workload: cart, destination_workload_namespace: shop}
            exp_annotations:
              summary: 15% of the requests to shop/cart fail
              runbook_url: docs/alerts.md#istiorequestsfail

  - name: workloads of the same name in other namespaces and clusters
    interval: 1m
    input_series:
      - series: istio_requests_total{reporter="source",source_workload="web",destination_workload="cart",destination_workload_namespace="shop",response_code="200",source_cluster="east",destination_cluster="east"}
        values: 0+1200x20
      - series: istio_requests_total{reporter="destination",source_workload="web",destination_workload="cart",destination_workload_namespace="shop",response_code="200",source_cluster="east",destination_cluster="east"}
        values: 0+1200x20
      - series: istio_requests_total{reporter="source",source_workload="web",destination_workload="cart",destination_workload_namespace="staging",response_code="500",source_cluster="east",destination_cluster="east"}
        values: 0+180x20
      - series: istio_requests_total{reporter="destination",source_workload="web",destination_workload="cart",destination_workload_namespace="staging",response_code="500",source_cluster="east",destination_cluster="east"}
        values: 0+180x20
      # The caller in east does not hide its namesake in west, which only the destination reports.
      - series: istio_requests_total{reporter="destination",source_workload="web",destination_workload="cart",destination_workload_namespace="shop",response_code="200",source_cluster="west",destination_cluster="west"}
        values: 0+1140x20
      # A failure can lack the cluster. It still belongs to its workload.
      - series: istio_requests_total{reporter="source",source_workload="web",destination_workload="cart",destination_workload_namespace="shop",response_code="503",source_cluster="east",destination_cluster="unknown"}
        values: 0+60x20
    promql_expr_test:
      - expr: round(sum by (destination_cluster, destination_workload_namespace) (workload:istio_requests:rate5m))
        eval_time: 15m
        exp_samples:
          - {labels: '{destination_cluster="east",destination_workload_namespace="shop"}', value: 20}
          - {labels: '{destination_cluster="east",destination_workload_namespace="staging"}', value: 3}
          - {labels: '{destination_cluster="west",destination_workload_namespace="shop"}', value: 19}
          - {labels: '{destination_cluster="unknown",destination_workload_namespace="shop"}', value: 1}
    alert_rule_test:
      - alertname: IstioRequestsFail
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical, destination_workload: cart, destination_workload_namespace: shop}
            exp_annotations:
              summary: 2.5% of the requests to shop/cart fail
              runbook_url: docs/alerts.md#istiorequestsfail
          - exp_labels: {severity: critical, destination_workload: cart, destination_workload_namespace: staging}
            exp_annotations:
              summary: 100% of the requests to staging/cart fail
              runbook_url: docs/alerts.md#istiorequestsfail

  - name: callers in two namespaces have the same name
    interval: 1m
    input_series:
      - series: istio_requests_total{reporter="source",source_workload="web",destination_workload="cart",destination_workload_namespace="shop",response_code="200",source_workload_namespace="shop"}
        values: 0+540x20
      - series: istio_requests_total{reporter="destination",source_workload="web",destination_workload="cart",destination_workload_namespace="shop",response_code="200",source_workload_namespace="shop"}
        values: 0+540x20
      - series: istio_requests_total{reporter="destination",source_workload="web",destination_workload="cart",destination_workload_namespace="shop",response_code="200",source_workload_namespace="staging"}
        values: 0+240x20
    promql_expr_test:
      - expr: round(sum by (source_workload_namespace) (workload:istio_requests:rate5m))
        eval_time: 15m
        exp_samples:
          - {labels: '{source_workload_namespace="shop"}', value: 9}
          - {labels: '{source_workload_namespace="staging"}', value: 4}

  - name: both hops through an egress gateway count
    interval: 1m
    input_series:
      - series: istio_requests_total{reporter="source",source_workload="web",destination_workload="egress",destination_workload_namespace="shop",response_code="200",destination_service="bank.example"}
        values: 0+420x20
      - series: istio_requests_total{reporter="source",source_workload="egress",destination_workload="unknown",destination_workload_namespace="unknown",response_code="200",destination_service="bank.example"}
        values: 0+420x20
    promql_expr_test:
      - expr: round(sum by (source_workload, destination_workload) (workload:istio_requests:rate5m))
        eval_time: 15m
        exp_samples:
          - {labels: '{source_workload="web",destination_workload="egress"}', value: 7}
          - {labels: '{source_workload="egress",destination_workload="unknown"}', value: 7}
    alert_rule_test:
      - alertname: IstioRequestsFail
        eval_time: 15m

  - name: hosts outside the mesh are told apart
    interval: 1m
    input_series:
      - series: istio_requests_total{reporter="source",source_workload="web",destination_workload="unknown",destination_workload_namespace="unknown",response_code="200",destination_service="maps.example",destination_service_name="PassthroughCluster"}
        values: 0+300x20
      - series: istio_requests_total{reporter="source",source_workload="web",destination_workload="unknown",destination_workload_namespace="unknown",response_code="502",destination_service="ads.example",destination_service_name="BlackHoleCluster"}
        values: 0+120x20
    promql_expr_test:
      - expr: round(sum by (destination_service_name) (workload:istio_requests:rate5m))
        eval_time: 15m
        exp_samples:
          - {labels: '{destination_service_name="PassthroughCluster"}', value: 5}
          - {labels: '{destination_service_name="BlackHoleCluster"}', value: 2}
    alert_rule_test:
      - alertname: IstioRequestsFail
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical, destination_workload: unknown, destination_workload_namespace: unknown, destination_service: ads.example}
            exp_annotations:
              summary: 100% of the requests to ads.example fail
              runbook_url: docs/alerts.md#istiorequestsfail

  - name: reporters that name different services still count once
    interval: 1m
    input_series:
      - series: istio_requests_total{reporter="source",source_workload="web",destination_workload="cart",destination_workload_namespace="shop",response_code="200",destination_service="cart-canary.shop.svc"}
        values: 0+660x20
      - series: istio_requests_total{reporter="destination",source_workload="web",destination_workload="cart",destination_workload_namespace="shop",response_code="200",destination_service="cart.shop.svc"}
        values: 0+660x20
    promql_expr_test:
      - expr: round(sum by (destination_service) (workload:istio_requests:rate5m))
        eval_time: 15m
        exp_samples:
          - {labels: '{destination_service="cart-canary.shop.svc"}', value: 11}

  - name: durations are those that the caller sees
    interval: 1m
    input_series:
      # The delay arises before the destination.
      - series: istio_request_duration_milliseconds_bucket{reporter="source",source_workload="web",destination_workload="cart",destination_workload_namespace="shop",destination_service="cart.shop.svc",le="1000"}
        values: 0+120x20
      - series: istio_request_duration_milliseconds_bucket{reporter="source",source_workload="web",destination_workload="cart",destination_workload_namespace="shop",destination_service="cart.shop.svc",le="2000"}
        values: 0+240x20
      - series: istio_request_duration_milliseconds_bucket{reporter="source",source_workload="web",destination_workload="cart",destination_workload_namespace="shop",destination_service="cart.shop.svc",le="+Inf"}
        values: 0+240x20
      - series: istio_request_duration_milliseconds_bucket{reporter="destination",source_workload="web",destination_workload="cart",destination_workload_namespace="shop",destination_service="cart.shop.svc",le="1000"}
        values: 0+240x20
      - series: istio_request_duration_milliseconds_bucket{reporter="destination",source_workload="web",destination_workload="cart",destination_workload_namespace="shop",destination_service="cart.shop.svc",le="2000"}
        values: 0+240x20
      - series: istio_request_duration_milliseconds_bucket{reporter="destination",source_workload="web",destination_workload="cart",destination_workload_namespace="shop",destination_service="cart.shop.svc",le="+Inf"}
        values: 0+240x20
      - series: istio_request_duration_milliseconds_bucket{reporter="destination",source_workload="unknown",destination_workload="cart",destination_workload_namespace="shop",destination_service="cart.shop.svc",le="1000"}
        values: 0+60x20
      - series: istio_request_duration_milliseconds_bucket{reporter="destination",source_workload="unknown",destination_workload="cart",destination_workload_namespace="shop",destination_service="cart.shop.svc",le="2000"}
        values: 0+60x20
      - series: istio_request_duration_milliseconds_bucket{reporter="destination",source_workload="unknown",destination_workload="cart",destination_workload_namespace="shop",destination_service="cart.shop.svc",le="+Inf"}
        values: 0+60x20
      # A fast host does not hide a slow one.
      - series: istio_request_duration_milliseconds_bucket{reporter="source",source_workload="web",destination_workload="unknown",destination_workload_namespace="unknown",destination_service="bank.example",le="1000"}
        values: 0+0x20
      - series: istio_request_duration_milliseconds_bucket{reporter="source",source_workload="web",destination_workload="unknown",destination_workload_namespace="unknown",destination_service="bank.example",le="2000"}
        values: 0+60x20
      - series: istio_request_duration_milliseconds_bucket{reporter="source",source_workload="web",destination_workload="unknown",destination_workload_namespace="unknown",destination_service="bank.example",le="+Inf"}
        values: 0+60x20
      - series: istio_request_duration_milliseconds_bucket{reporter="source",source_workload="web",destination_workload="unknown",destination_workload_namespace="unknown",destination_service="maps.example",le="1000"}
        values: 0+18000x20
      - series: istio_request_duration_milliseconds_bucket{reporter="source",source_workload="web",destination_workload="unknown",destination_workload_namespace="unknown",destination_service="maps.example",le="2000"}
        values: 0+18000x20
      - series: istio_request_duration_milliseconds_bucket{reporter="source",source_workload="web",destination_workload="unknown",destination_workload_namespace="unknown",destination_service="maps.example",le="+Inf"}
        values: 0+18000x20
    promql_expr_test:
      - expr: round(workload:istio_request_duration_milliseconds_bucket:rate5m{le="+Inf",destination_workload="cart"})
        eval_time: 15m
        exp_samples:
          - {labels: '{le="+Inf",destination_workload="cart",destination_workload_namespace="shop"}', value: 5}
    alert_rule_test:
      - alertname: IstioRequestsSlow
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, destination_workload: cart, destination_workload_namespace: shop}
            exp_annotations:
              summary: One of a hundred requests to shop/cart takes more than 1975 ms
              runbook_url: docs/alerts.md#istiorequestsslow
          - exp_labels: {severity: warning, destination_workload: unknown, destination_workload_namespace: unknown, destination_service: bank.example}
            exp_annotations:
              summary: One of a hundred requests to bank.example takes more than 1990 ms
              runbook_url: docs/alerts.md#istiorequestsslow

  - name: TCP bytes count once
    interval: 1m
    input_series:
      - series: istio_tcp_sent_bytes_total{reporter="source",source_workload="cart",destination_workload="db",destination_workload_namespace="shop"}
        values: 0+48000x20
      - series: istio_tcp_sent_bytes_total{reporter="destination",source_workload="cart",destination_workload="db",destination_workload_namespace="shop"}
        values: 0+48000x20
      - series: istio_tcp_received_bytes_total{reporter="source",source_workload="cart",destination_workload="db",destination_workload_namespace="shop"}
        values: 0+3000x20
      - series: istio_tcp_received_bytes_total{reporter="destination",source_workload="cart",destination_workload="db",destination_workload_namespace="shop"}
        values: 0+3000x20
      - series: istio_tcp_sent_bytes_total{reporter="waypoint",source_workload="pay",destination_workload="db",destination_workload_namespace="shop"}
        values: 0+12000x20
      - series: istio_tcp_sent_bytes_total{reporter="destination",source_workload="pay",destination_workload="db",destination_workload_namespace="shop"}
        values: 0+12000x20
      - series: istio_tcp_received_bytes_total{reporter="waypoint",source_workload="pay",destination_workload="db",destination_workload_namespace="shop"}
        values: 0+1200x20
      - series: istio_tcp_received_bytes_total{reporter="destination",source_workload="pay",destination_workload="db",destination_workload_namespace="shop"}
        values: 0+1200x20
      # Without mTLS neither side knows the other, and both halves stay.
      - series: istio_tcp_sent_bytes_total{reporter="source",source_workload="cart",destination_workload="unknown",destination_workload_namespace="unknown"}
        values: 0+18000x20
      - series: istio_tcp_received_bytes_total{reporter="source",source_workload="cart",destination_workload="unknown",destination_workload_namespace="unknown"}
        values: 0+1800x20
      - series: istio_tcp_sent_bytes_total{reporter="destination",source_workload="unknown",destination_workload="cache",destination_workload_namespace="shop"}
        values: 0+18000x20
      - series: istio_tcp_received_bytes_total{reporter="destination",source_workload="unknown",destination_workload="cache",destination_workload_namespace="shop"}
        values: 0+1800x20
    promql_expr_test:
      - expr: round(sum by (destination_workload) (workload:istio_tcp_sent_bytes:rate5m))
        eval_time: 15m
        exp_samples:
          - {labels: '{destination_workload="db"}', value: 1000}
          - {labels: '{destination_workload="unknown"}', value: 300}
          - {labels: '{destination_workload="cache"}', value: 300}
      - expr: round(sum by (destination_workload) (workload:istio_tcp_received_bytes:rate5m))
        eval_time: 15m
        exp_samples:
          - {labels: '{destination_workload="db"}', value: 70}
          - {labels: '{destination_workload="unknown"}', value: 30}
          - {labels: '{destination_workload="cache"}', value: 30}
    alert_rule_test:
      - alertname: IstioRequestsFail
        eval_time: 15m

  - name: the recording can stand in for the rate in a query that chooses reporters
    interval: 1m
    input_series:
      - series: istio_requests_total{reporter="source",source_workload="web",destination_workload="cart",destination_workload_namespace="shop",response_code="200"}
        values: 0+840x20
      - series: istio_requests_total{reporter="destination",source_workload="web",destination_workload="cart",destination_workload_namespace="shop",response_code="200"}
        values: 0+840x20
      - series: istio_requests_total{reporter="destination",source_workload="unknown",destination_workload="cart",destination_workload_namespace="shop",response_code="200"}
        values: 0+360x20
    promql_expr_test:
      - expr: |
          round(sum(
            workload:istio_requests:rate5m{reporter="source"}
            or on (source_workload, destination_workload) workload:istio_requests:rate5m{reporter="destination"}
          ))
        eval_time: 15m
        exp_samples:
          - {labels: '{}', value: 20}

  - name: native histograms are slow too
    interval: 1m
    input_series:
      - series: istio_request_duration_milliseconds{reporter="source",source_workload="web",destination_workload="cart",destination_workload_namespace="shop"}
        values: '{{schema:0 count:0 sum:0}}+{{schema:0 count:60 sum:240000 offset:12 buckets:[60]}}x20'
    promql_expr_test:
      - expr: count by (destination_workload) (ALERTS{alertname="IstioRequestsSlow", alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{destination_workload="cart"}', value: 1}

  - name: failures that arrive as a new series count
    interval: 1m
    input_series:
      - series: istio_requests_total{reporter="source",destination_workload="cart",destination_workload_namespace="shop",response_code="200",pod="a"}
        values: 0+168x20
      - series: istio_requests_total{reporter="source",destination_workload="cart",destination_workload_namespace="shop",response_code="503",pod="a"}
        values: _x10 280x10
    promql_expr_test:
      - expr: round(100 * workload:istio_request_errors:ratio_rate5m)
        eval_time: 12m
        exp_samples:
          - {labels: '{destination_workload="cart",destination_workload_namespace="shop"}', value: 25}
