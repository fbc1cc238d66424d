# Run by scripts/run-linters: promtool test rules.
rule_files: [../machines.yml]
evaluation_interval: 1m

tests:
  - interval: 1m
    input_series:
      - {series: 'node_filesystem_avail_bytes{instance="db", mountpoint="/pg", fstype="ext4"}', values: 10x60}
      - {series: 'node_filesystem_size_bytes{instance="db", mountpoint="/pg", fstype="ext4"}', values: 100x60}
      - {series: 'node_filesystem_avail_bytes{instance="db", mountpoint="/", fstype="ext4"}', values: 20x60}
      - {series: 'node_filesystem_size_bytes{instance="db", mountpoint="/", fstype="ext4"}', values: 100x60}
      - {series: 'node_filesystem_avail_bytes{instance="db", mountpoint="/run", fstype="tmpfs"}', values: 0x60}
      - {series: 'node_filesystem_size_bytes{instance="db", mountpoint="/run", fstype="tmpfs"}', values: 100x60}
    alert_rule_test:
      - alertname: DiskNearFull
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, instance: db, mountpoint: /pg, fstype: ext4}
            exp_annotations:
              summary: 10% of /pg on db is free
              runbook_url: docs/alerts.md#disknearfull
