# Run by scripts/run-linters: promtool test rules. Time begins at 0, the start of 1970.
rule_files: [../engram.yml]
evaluation_interval: 1m

tests:
  - name: a cluster that is well
    interval: 1m
    input_series:
      - {series: 'up{job="engram-ingester", instance="a"}', values: 1x600}
      - {series: 'engram_store_went_back_timestamp_seconds{instance="a"}', values: 0x600}
      - {series: 'engram_store_surplus_primaries{instance="a"}', values: 0x600}
      - {series: 'engram_http_requests_total{job="d", path="/api/v1/push", status="204"}', values: 0+6000x600}
      - {series: 'engram_http_requests_total{job="d", path="/api/v1/push", status="503"}', values: 0+6x600}
      - {series: 'engram_store_up{instance="a"}', values: 1x600}
      - {series: 'engram_ingester_wal_failed{instance="a"}', values: 0x600}
      # One flush fails, and the next one succeeds.
      - {series: 'engram_ingester_flushes_failing_since_timestamp_seconds{instance="a"}', values: 0x598 35940 0}
      # Two hours old, always.
      - {series: 'engram_ingester_oldest_unstored_timestamp_seconds{instance="a"}', values: -7200+60x600}
      - {series: 'engram_ring_members{instance="a", state="UNHEALTHY"}', values: 0x600}
      - {series: 'engram_distributor_request_duration_seconds_bucket{le="0.1"}', values: 0+100x600}
      - {series: 'engram_distributor_request_duration_seconds_bucket{le="+Inf"}', values: 0+100x600}
      # Queries wait for a moment now and then.
      - {series: 'engram_querier_waiting_queries{instance="q"}', values: 0 5 0 9 0 3 0 0x590}
      - {series: 'engram_ingester_memory_bytes{instance="a"}', values: 80x600}
      - {series: 'engram_ingester_memory_limit_bytes{instance="a"}', values: 100x600}
      - {series: 'engram_compactor_last_success_timestamp_seconds{instance="q"}', values: 0+60x600}
      - {series: 'engram_rpc_tls_certificate_not_after_seconds{instance="a"}', values: 864000x600}
      - {series: 'engram_store_clock_offset_seconds{instance="a"}', values: -0.1x600}
      - {series: 'engram_overrides_reload_failed{instance="a"}', values: 0x600}
      - {series: 'engram_overrides_store_refused_tenants{instance="a"}', values: 0x600}
      - {series: 'engram_querier_query_duration_seconds_bucket{kind="range", le="10"}', values: 0+100x600}
      - {series: 'engram_querier_query_duration_seconds_bucket{kind="range", le="+Inf"}', values: 0+100x600}
      - {series: 'engram_distributor_in_flight_requests{instance="d"}', values: 100x600}
      - {series: 'engram_distributor_in_flight_limit_requests{instance="d"}', values: 2000x600}
      - {series: 'engram_distributor_in_flight_bytes{instance="d"}', values: 10x600}
      - {series: 'engram_distributor_in_flight_limit_bytes{instance="d"}', values: 20x600}
      - {series: 'engram_overrides_hash{instance="a"}', values: 7x300 8x300}
      # Reads the change a minute later.
      - {series: 'engram_overrides_hash{instance="q"}', values: 7x301 8x299}
      - {series: 'engram_ingester_wal_damaged_records{instance="a"}', values: 0x600}
      - {series: 'engram_ingester_wal_missing_segments{instance="a"}', values: 0x600}
      - {series: 'engram_ingester_log_gap{instance="a"}', values: 0x600}
      - {series: 'engram_data_losses{instance="q"}', values: 0x600}
      - {series: 'engram_ingester_wal_unreadable_blocks{instance="a"}', values: 0x600}
      - {series: 'process_open_fds{job="engram-ingester", instance="a"}', values: 100x600}
      - {series: 'process_max_fds{job="engram-ingester", instance="a"}', values: 1024x600}
      - {series: 'engram_rules_groups_set_aside{instance="a"}', values: 0x600}
      - {series: 'engram_rules_failures_total{instance="a"}', values: 3x600}
      - {series: 'engram_rules_evaluations_missed_total{instance="a"}', values: 0x600}
      - {series: 'engram_rules_alert_failures_total{instance="a", alertmanager="http://am"}', values: 1x600}
      - {series: 'engram_rules_alerts_dropped_total{instance="a", webhook="http://w", reason="refused"}', values: 2x600}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 10h}

  - name: everything is wrong
    interval: 1m
    input_series:
      - {series: 'up{job="engram-ingester", instance="a"}', values: 0x600}
      - {series: 'engram_http_requests_total{job="d", path="/api/v1/push", status="204"}', values: 0+97x600}
      - {series: 'engram_http_requests_total{job="d", path="/api/v1/push", status="503"}', values: 0+3x600}
      - {series: 'engram_store_up{instance="a"}', values: 0x600}
      - {series: 'engram_store_up{instance="b"}', values: 1x600}
      - {series: 'engram_ingester_wal_failed{instance="a"}', values: 1x600}
      - {series: 'engram_ingester_flushes_failing_since_timestamp_seconds{instance="a"}', values: 1x600}
      - {series: 'engram_ingester_flush_error_info{instance="a", tenant="t", error="No space left"}', values: 1x600}
      - {series: 'engram_ingester_oldest_unstored_timestamp_seconds{instance="a"}', values: 0x600}
      - {series: 'engram_ring_members{instance="a", state="UNHEALTHY"}', values: 1x600}
      - {series: 'engram_ring_members{instance="b", state="UNHEALTHY"}', values: 1x600}
      - {series: 'engram_distributor_request_duration_seconds_bucket{le="2.5"}', values: 0+50x600}
      - {series: 'engram_distributor_request_duration_seconds_bucket{le="5"}', values: 0+100x600}
      - {series: 'engram_distributor_request_duration_seconds_bucket{le="+Inf"}', values: 0+100x600}
      - {series: 'engram_querier_waiting_queries{instance="q"}', values: 3x600}
      - {series: 'engram_ingester_memory_bytes{instance="a"}', values: 95x600}
      - {series: 'engram_ingester_memory_limit_bytes{instance="a"}', values: 100x600}
      - {series: 'engram_compactor_last_success_timestamp_seconds{instance="q"}', values: 0x600}
      - {series: 'process_start_time_seconds{instance="q"}', values: 0x600}
      - {series: 'engram_rpc_tls_certificate_not_after_seconds{instance="a"}', values: 72000x600}
      - {series: 'engram_http_tls_certificate_not_after_seconds{instance="a"}', values: 864000x600}
      - {series: 'engram_store_clock_offset_seconds{instance="a"}', values: -9x600}
      - {series: 'engram_overrides_reload_failed{instance="a"}', values: 0x600}
      - {series: 'engram_overrides_store_refused_tenants{instance="a"}', values: 2x600}
      - {series: 'engram_querier_query_duration_seconds_bucket{kind="range", le="10"}', values: 0+95x600}
      - {series: 'engram_querier_query_duration_seconds_bucket{kind="range", le="30"}', values: 0+100x600}
      - {series: 'engram_querier_query_duration_seconds_bucket{kind="range", le="+Inf"}', values: 0+100x600}
      - {series: 'engram_distributor_in_flight_requests{instance="d"}', values: 100x600}
      - {series: 'engram_distributor_in_flight_limit_requests{instance="d"}', values: 2000x600}
      - {series: 'engram_distributor_in_flight_bytes{instance="d"}', values: 19x600}
      - {series: 'engram_distributor_in_flight_limit_bytes{instance="d"}', values: 20x600}
      - {series: 'engram_overrides_hash{instance="a"}', values: 7x600}
      - {series: 'engram_overrides_hash{instance="q"}', values: 8x600}
      - {series: 'engram_store_went_back_timestamp_seconds{instance="a"}', values: 0x590 35400x9}
      - {series: 'engram_store_surplus_primaries{instance="a"}', values: 1x600}
      - {series: 'engram_ingester_wal_damaged_records{instance="a"}', values: 0x600}
      - {series: 'engram_ingester_wal_missing_segments{instance="a"}', values: 2x600}
      - {series: 'engram_ingester_log_gap{instance="a"}', values: 1x600}
      - {series: 'engram_data_losses{instance="q"}', values: 1x600}
      - {series: 'engram_ingester_wal_unreadable_blocks{instance="a"}', values: 0x600}
      - {series: 'process_open_fds{job="engram-ingester", instance="a"}', values: 1000x600}
      - {series: 'process_max_fds{job="engram-ingester", instance="a"}', values: 1024x600}
      - {series: 'engram_rules_groups_set_aside{instance="a"}', values: 1x600}
      - {series: 'engram_rules_failures_total{instance="a"}', values: 3x600}
      - {series: 'engram_rules_evaluations_missed_total{instance="a"}', values: 0+1x600}
      - {series: 'engram_rules_alert_failures_total{instance="a", alertmanager="http://am"}', values: 0+1x600}
      - {series: 'engram_rules_alerts_dropped_total{instance="a", webhook="http://w", reason="refused"}', values: 0+1x600}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 10h
        exp_samples:
          - {labels: '{alertname="EngramRequestsFail"}', value: 1}
          - {labels: '{alertname="EngramStoreDown"}', value: 1}
          - {labels: '{alertname="EngramDatabaseWentBack"}', value: 1}
          - {labels: '{alertname="EngramTwoPrimaries"}', value: 1}
          - {labels: '{alertname="EngramLogFailed"}', value: 1}
          - {labels: '{alertname="EngramDataLost"}', value: 1}
          - {labels: '{alertname="EngramLogReplaced"}', value: 1}
          - {labels: '{alertname="EngramFlushesFail"}', value: 1}
          - {labels: '{alertname="EngramSamplesNotStored"}', value: 1}
          - {labels: '{alertname="EngramIngesterUnhealthy"}', value: 1}
          - {labels: '{alertname="EngramProcessDown"}', value: 1}
          - {labels: '{alertname="EngramWritesSlow"}', value: 1}
          - {labels: '{alertname="EngramQueriesWait"}', value: 1}
          - {labels: '{alertname="EngramMemoryNearLimit"}', value: 1}
          - {labels: '{alertname="EngramCompactionStands"}', value: 1}
          - {labels: '{alertname="EngramCertificateEnds"}', value: 1}
          - {labels: '{alertname="EngramClockWrong"}', value: 1}
          - {labels: '{alertname="EngramLimitsRefused"}', value: 1}
          - {labels: '{alertname="EngramQueriesSlow"}', value: 1}
          - {labels: '{alertname="EngramRequestsNearLimit"}', value: 1}
          - {labels: '{alertname="EngramLimitsDiffer"}', value: 1}
          - {labels: '{alertname="EngramLogDamaged"}', value: 1}
          - {labels: '{alertname="EngramFilesNearLimit"}', value: 1}
          - {labels: '{alertname="EngramRuleGroupSetAside"}', value: 1}
          - {labels: '{alertname="EngramRulesFail"}', value: 1}
          - {labels: '{alertname="EngramAlertsNotSent"}', value: 1}
          - {labels: '{alertname="EngramAlertsDropped"}', value: 1}
    alert_rule_test:
      - alertname: EngramFlushesFail
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations:
              summary: "a cannot store its samples: No space left"
              runbook_url: docs/alerts.md#engramflushesfail
      - alertname: EngramRequestsFail
        eval_time: 10h
        exp_alerts:
          - exp_labels: {severity: critical, job: d, path: /api/v1/push}
            exp_annotations:
              summary: 3% of the requests for /api/v1/push fail
              runbook_url: docs/alerts.md#engramrequestsfail
      - alertname: EngramCertificateEnds
        eval_time: 10h
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: A certificate of a ends in 10h 0m 0s
              runbook_url: docs/alerts.md#engramcertificateends

  - name: a new server whose compactor has not finished yet
    interval: 1m
    input_series:
      - {series: 'engram_compactor_last_success_timestamp_seconds{instance="q"}', values: _x590 0x10}
      - {series: 'process_start_time_seconds{instance="q"}', values: _x590 35400x10}
    promql_expr_test:
      - expr: ALERTS{alertname="EngramCompactionStands"}
        eval_time: 598m
        exp_samples: []

  - name: a cluster in which no querier compacts
    interval: 1m
    input_series:
      - {series: 'engram_querier_waiting_queries{instance="q"}', values: 0x600}
      - {series: 'process_start_time_seconds{instance="q"}', values: 0x600}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EngramCompactionStands"})
        eval_time: 5h
        exp_samples: []
      - expr: count(ALERTS{alertname="EngramCompactionStands", alertstate="firing"})
        eval_time: 8h
        exp_samples: [{labels: '{}', value: 1}]

  - name: a rule that fails once an hour
    interval: 1m
    input_series:
      - {series: 'engram_rules_failures_total{instance="q"}', values: 0x9 1x59}
      - {series: 'engram_rules_failing{instance="q"}', values: 0x9 1x59}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EngramRulesFail", alertstate="firing"})
        eval_time: 21m
        exp_samples: [{labels: '{}', value: 1}]

  - name: a bucket that is well, and then fails in each way
    interval: 1m
    input_series:
      - {series: 'engram_objects_up{instance="a"}', values: 1x100 0 0 1x496 0x600}
      # One request fails, and later they fail all the time although small reads succeed.
      - {series: 'engram_objects_up{instance="b"}', values: 1x1200}
      - {series: 'engram_objects_failures_total{instance="b", reason="throttled"}', values: 0x200 1x398 1+1x600}
      - {series: 'engram_objects_failures_total{instance="c", reason="missing"}', values: 0+1x1200}
      - {series: 'engram_objects_missing{instance="a"}', values: 0x600 2x600}
      - {series: 'engram_objects_damaged{instance="a"}', values: 0x600 1x600}
      - {series: 'engram_objects_unknown{instance="a"}', values: 0x600 3x600}
      - {series: 'engram_objects_owner{instance="a"}', values: 0x30 1x570 0x600}
      - {series: 'engram_objects_overdue_blocks{instance="a"}', values: 5x30 0x570 5x600}
      - {series: 'engram_objects_last_sweep_timestamp_seconds{instance="a"}', values: -136000x1200}
    promql_expr_test:
      - {expr: 'max_over_time(ALERTS{alertstate="firing"}[10h])', eval_time: 595m}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 20h
        exp_samples:
          - {labels: '{alertname="EngramBucketFails"}', value: 1}
          - {labels: '{alertname="EngramObjectsMissing"}', value: 1}
          - {labels: '{alertname="EngramObjectsDamaged"}', value: 1}
          - {labels: '{alertname="EngramObjectsUnknown"}', value: 1}
          - {labels: '{alertname="EngramBucketNotOwned"}', value: 1}
          - {labels: '{alertname="EngramMovingBehind"}', value: 1}
          - {labels: '{alertname="EngramSweepStands"}', value: 1}
    alert_rule_test:
      - alertname: EngramBucketFails
        eval_time: 20h
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: Requests of 2 processes to the bucket fail
              runbook_url: docs/alerts.md#engrambucketfails
