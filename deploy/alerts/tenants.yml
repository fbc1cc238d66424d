# Alerts about single tenants, for those who care for them. docs/alerts.md says what each one means and what to do.
groups:
  - name: engram-tenants
    rules:
      - alert: EngramTenantNearLimit
        expr: |
          max by (tenant, limit) (
            {__name__=~"engram_(ingester|distributor)_limit_usage_ratio"}
          ) > 0.9
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.tenant }} uses {{ $value | humanizePercentage }} of its limit {{ $labels.limit }}"
          runbook_url: docs/alerts.md#engramtenantnearlimit

      - alert: EngramTenantSamplesRefused
        # The others are what somebody has decided for the tenant.
        expr: |
          sum by (tenant, reason) (
            rate(engram_distributor_samples_discarded_total{reason!~"relabel_configuration|writes_blocked"}[5m])
          ) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanize }} samples a second of {{ $labels.tenant }} are refused: {{ $labels.reason }}"
          runbook_url: docs/alerts.md#engramtenantsamplesrefused

      - alert: EngramTenantSilent
        # Ends when the tenant has no more samples in memory, some hours later.
        # The second metric includes the results of rules. It is used only until a restarted ingester gets a write.
        expr: |
          time() - (
            max by (tenant) (engram_ingester_newest_sent_timestamp_seconds)
            or max by (tenant) (engram_ingester_newest_sample_timestamp_seconds)
          ) > 900
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The newest sample of {{ $labels.tenant }} is {{ $value | humanizeDuration }} old"
          runbook_url: docs/alerts.md#engramtenantsilent
