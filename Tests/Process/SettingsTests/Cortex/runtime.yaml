# Limits of the teams, loaded by all Cortex processes (-runtime-config.file).
overrides:
  # What a team gets that has not asked for more.
  web: &standard
    ingestion_rate: 50000
    ingestion_burst_size: 100000
    max_series_per_user: 500000
    max_series_per_metric: 50000
    max_label_names_per_series: 40
    max_fetched_series_per_query: 100000
    max_fetched_chunks_per_query: 2000000
    max_query_length: 32d
    max_query_parallelism: 14
    store_gateway_tenant_shard_size: 3
    compactor_blocks_retention_period: 90d
    ruler_max_rules_per_rule_group: 20
  payments:
    <<: *standard
    # Written by a script in Go.
    ingestion_rate: 1e+06
    ingestion_burst_size: 2e+06
    max_series_per_user: 0
    max_global_series_per_user: 8e+06
    compactor_blocks_retention_period: 1y
    accept_ha_samples: true
    ha_replica_label: __replica__
    metric_relabel_configs:
      - source_labels: [__name__]
        regex: "go_gc_.*|process_.*"
        action: drop
  search:
    <<: *standard
    max_label_value_length: 4096
    max_metadata_length: 4096
    out_of_order_time_window: 2h
    query_rejection:
      enabled: true
      query_attributes:
        - regex: ".*count.*"
          time_range_limit: {min: 30d}
  batch:
    <<: *standard
    max_exemplars: -1
    reject_old_samples: true
    reject_old_samples_max_age: 3d
  # Left the company; the senders are still there.
  games:
    ingestion_rate: 0
    ingestion_burst_size: 0

ingester_limits:
  max_ingestion_rate: 300000
  max_series: 5000000
ingester_stream_chunks_when_using_blocks: true
multi_kv_config:
  primary: consul
