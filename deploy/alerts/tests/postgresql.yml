# Run by scripts/run-linters: promtool test rules.
rule_files: [../postgresql.yml]
evaluation_interval: 1m

tests:
  - interval: 1m
    input_series:
      - {series: 'pg_stat_activity_count{instance="full", state="idle", datname="engram"}', values: 80x60}
      - {series: 'pg_stat_activity_count{instance="full", state="active", datname="engram"}', values: 10x60}
      - {series: 'pg_settings_max_connections{instance="full", server="full:5432"}', values: 100x60}
      - {series: 'pg_stat_activity_count{instance="free", state="idle", datname="engram"}', values: 80x60}
      - {series: 'pg_settings_max_connections{instance="free", server="free:5432"}', values: 100x60}
      - {series: 'pg_stat_archiver_failed_count{instance="full"}', values: 0+1x60}
      - {series: 'pg_stat_archiver_failed_count{instance="free"}', values: 5x60}
      - {series: 'pg_stat_replication_pg_wal_lsn_diff{instance="full", application_name="near"}', values: 5e8x60}
      - {series: 'pg_stat_replication_pg_wal_lsn_diff{instance="full", application_name="far"}', values: 2147483648x60}
    alert_rule_test:
      - alertname: PostgreSQLConnectionsUsed
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, instance: full}
            exp_annotations:
              summary: 90% of the connections to full are used
              runbook_url: docs/alerts.md#postgresqlconnectionsused
      - alertname: PostgreSQLArchivingFails
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, instance: full}
            exp_annotations:
              summary: full cannot archive its WAL
              runbook_url: docs/alerts.md#postgresqlarchivingfails
      - alertname: PostgreSQLStandbyLags
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, instance: full, application_name: far}
            exp_annotations:
              summary: The standby far lacks 2GiB of the WAL of full
              runbook_url: docs/alerts.md#postgresqlstandbylags
