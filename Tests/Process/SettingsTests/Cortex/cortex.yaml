# The configuration of all processes; each sets its own -target.
target: querier
auth_enabled: true
http_prefix: /prometheus

server:
  http_listen_port: 8080
  grpc_listen_port: 9095
  log_level: warn
  log_format: json
  grpc_server_max_recv_msg_size: 104857600

distributor:
  shard_by_all_labels: true
  max_recv_msg_size: 104857600
  remote_timeout: 5s
  instance_limits:
    max_inflight_push_requests: 2000
  ha_tracker:
    enable_ha_tracker: true
    ha_tracker_update_timeout: 15s
    ha_tracker_failover_timeout: 45s
    kvstore:
      store: consul
      consul: {host: "consul:8500"}

ingester:
  lifecycler:
    join_after: 30s
    availability_zone: ${ZONE}
    ring:
      kvstore:
        store: memberlist
      replication_factor: 3
      heartbeat_timeout: 1m0s

memberlist:
  join_members: [cortex-gossip:7946]

limits:
  max_label_names_per_series: 40
  accept_ha_samples: true
  compactor_blocks_retention_period: 400d
  max_query_lookback: 400d
  max_cache_freshness: 10m
  ruler_max_rules_per_rule_group: 20

runtime_config:
  file: /etc/cortex/runtime.yaml
  period: 30s

tenant_federation:
  enabled: false

querier:
  timeout: 2m0s
  max_concurrent: 20
  lookback_delta: 5m
  max_samples: 5e+07

frontend:
  log_queries_longer_than: 10s

query_range:
  split_queries_by_interval: 24h
  cache_results: true
  results_cache:
    cache:
      memcached_client: {host: memcached}

blocks_storage:
  backend: s3
  s3:
    bucket_name: metrics
    endpoint: s3.eu-central-1.amazonaws.com
    access_key_id: AKIAEXAMPLE
    secret_access_key: not-a-real-secret
  tsdb:
    dir: /data/tsdb
    block_ranges_period: [2h]

compactor:
  data_dir: /data/compactor
  compaction_interval: 30m

store_gateway:
  sharding_enabled: true

ruler:
  external_url: https://metrics.example.org
  alertmanager_url: http://alertmanager:9093
  evaluation_interval: 1m

alertmanager:
  external_url: https://alerts.example.org
