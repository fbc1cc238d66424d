# Run by scripts/run-linters: promtool test rules.
rule_files: [../tenants.yml]
evaluation_interval: 1m

tests:
  - interval: 1m
    input_series:
      - {series: 'engram_ingester_limit_usage_ratio{instance="a", tenant="big", limit="max_global_series_per_user"}', values: 0.5x60}
      - {series: 'engram_ingester_limit_usage_ratio{instance="b", tenant="big", limit="max_global_series_per_user"}', values: 0.95x60}
      - {series: 'engram_distributor_limit_usage_ratio{instance="d", tenant="big", limit="ingestion_rate"}', values: 0.2x60}
      - {series: 'engram_distributor_samples_discarded_total{tenant="big", reason="rate_limited"}', values: 0+60x60}
      - {series: 'engram_distributor_samples_discarded_total{tenant="small", reason="rate_limited"}', values: 7x60}
      - {series: 'engram_distributor_samples_discarded_total{tenant="big", reason="writes_blocked"}', values: 0+60x60}
      - {series: 'engram_ingester_newest_sample_timestamp_seconds{instance="a", tenant="big"}', values: 0+60x60}
      - {series: 'engram_ingester_newest_sample_timestamp_seconds{instance="b", tenant="big"}', values: 0x60}
      - {series: 'engram_ingester_newest_sample_timestamp_seconds{instance="b", tenant="small"}', values: 1800x60}
      # The rules of this tenant keep writing after its sender has stopped.
      - {series: 'engram_ingester_newest_sample_timestamp_seconds{instance="a", tenant="ruled"}', values: 0+60x60}
      - {series: 'engram_ingester_newest_sent_timestamp_seconds{instance="a", tenant="ruled"}', values: 1800x60}
    alert_rule_test:
      - alertname: EngramTenantNearLimit
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, tenant: big, limit: max_global_series_per_user}
            exp_annotations:
              summary: big uses 95% of its limit max_global_series_per_user
              runbook_url: docs/alerts.md#engramtenantnearlimit
      - alertname: EngramTenantSamplesRefused
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, tenant: big, reason: rate_limited}
            exp_annotations:
              summary: "1 samples a second of big are refused: rate_limited"
              runbook_url: docs/alerts.md#engramtenantsamplesrefused
      - alertname: EngramTenantSilent
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, tenant: ruled}
            exp_annotations:
              summary: The newest sample of ruled is 30m 0s old
              runbook_url: docs/alerts.md#engramtenantsilent
          - exp_labels: {severity: warning, tenant: small}
            exp_annotations:
              summary: The newest sample of small is 30m 0s old
              runbook_url: docs/alerts.md#engramtenantsilent
