/// A limit of Cortex or Mimir that has no effect in Engram.
///
/// A file that sets it is accepted with a warning. Together, ``all`` and ``LimitKey/all`` cover every limit in the
/// configuration references of Cortex and Mimir, including those of earlier versions.
struct UnusedLimit: Sendable {
    let name: String
    /// Why the limit has no effect and what Engram offers instead, as a clause without a full stop.
    let reason: String

    static let all: [UnusedLimit] = reasons.flatMap { reason, names in
        names.split(whereSeparator: \.isWhitespace).map {
            UnusedLimit(name: String($0), reason: reason)
        }
    }

    static func named(_ name: String) -> UnusedLimit? { byName[name] }

    private static let byName = Dictionary(uniqueKeysWithValues: all.map { ($0.name, $0) })

    /// Maps each reason to the whitespace-separated names of the limits that it explains, in the order of the
    /// documentation.
    static let reasons: KeyValuePairs<String, String> = [
        "`max_samples_per_query` limits what a query reads, and `querier.maxQueryMemory` its memory":
            """
        max_fetched_chunks_per_query max_fetched_chunk_bytes_per_query max_fetched_data_bytes_per_query
        max_estimated_fetched_chunks_per_query_multiplier max_estimated_memory_consumption_per_query
        max_chunks_per_query
        """,
        "use `max_fetched_series_per_query`": "max_series_per_query cardinality_limit",
        "use `ingestion_tenant_shard_size`": "user_subring_size",
        "use `max_query_length`":
            "max_partial_query_length max_labels_query_length",
        "use `max_query_response_size`":
            """
        max_series_query_limit max_label_names_limit max_label_values_limit cardinality_analysis_max_results
        label_names_and_values_results_max_size_bytes label_values_max_cardinality_label_names_per_request
        active_series_results_max_size_bytes
        """,
        "use `query_rejection`, which has another form":
            "blocked_queries limited_queries blocked_requests max_query_expression_size_bytes",
        "use `promql_features`":
            """
        enabled_promql_experimental_functions enabled_promql_extended_range_selectors
        enabled_promql_binop_fill_modifiers enable_delayed_name_removal
        """,
        "tenants share queriers fairly; `max_concurrent_queries` and `tenant_weight` change their shares":
            "max_query_parallelism max_queriers_per_tenant max_queriers_per_user query_priority",
        "large queries are divided without settings by tenant; see `querier.largeQuerySamples`":
            """
        query_vertical_shard_size query_sharding_total_shards query_sharding_max_sharded_queries
        query_sharding_max_regexp_size_bytes cardinality_sharding_max_sharded_queries
        split_instant_queries_by_interval subquery_spin_off_enabled labels_query_optimizer_enabled
        """,
        "cached results are used only while their samples have not changed, so none is ever too old":
            """
        max_cache_freshness results_cache_ttl out_of_order_results_cache_ttl
        results_cache_ttl_for_out_of_order_time_window results_cache_ttl_for_cardinality_query
        results_cache_ttl_for_labels_query results_cache_ttl_for_errors cache_unaligned_requests
        """,
        "queriers know which ingesters have samples":
            "query_ingesters_within query_store_after shuffle_sharding_ingesters_lookback_period",
        "a query can ask for partial results with the parameter `partial_response=1`":
            "query_partial_data rules_partial_data",
        "queries always behave as in Prometheus 3":
            "align_queries_with_step prom2_range_compat",
        "the size of regular expressions has a fixed limit":
            """
        max_regex_pattern_length max_label_cardinality_for_unoptimized_regex
        max_total_label_value_length_for_unoptimized_regex
        """,
        "native histograms count as samples and series":
            """
        native_histogram_ingestion_rate native_histogram_ingestion_burst_size
        max_native_histogram_series_per_user max_global_native_histogram_series_per_user
        max_native_histogram_buckets max_native_histogram_sample_size_bytes
        reduce_native_histogram_over_max_buckets
        """,
        "`ingestion_rate` and `ingestion_burst_size` limit samples, and nothing limits requests of a tenant":
            "request_rate request_burst_size ingestion_burst_factor service_overload_status_code_on_rate_limit_enabled",
        "use `max_sample_age`":
            "past_grace_period enforce_out_of_order_window_on_distributor",
        "`max_global_series_per_user` counts the series in memory":
            "max_active_series_per_user active_series_limit_response_code",
        "the same limits apply to all series and exemplars, and what exceeds them is refused":
            """
        max_label_names_per_info_series label_value_length_over_limit_strategy
        blocked_label_names_for_label_value_bytes label_value_bytes_metric_threshold
        max_exemplars_per_series_per_request ignore_ooo_exemplars
        """,
        "names may be any text in UTF-8": "name_validation_scheme",
        "it is always on":
            """
        enforce_metric_name enforce_metadata_metric_name enable_native_histograms
        native_histograms_ingestion_enabled enable_start_timestamp cardinality_analysis_enabled
        ruler_recording_rules_evaluation_enabled ruler_alerting_rules_evaluation_enabled
        ruler_sync_rules_on_changes_enabled enable_ooo_native_histograms
        ooo_native_histograms_ingestion_enabled
        """,
        "`metric_relabel_configs` and `drop_labels` always apply; to turn them off, set them to `[]`":
            "metric_relabeling_enabled",
        "samples are not forwarded; let senders write to both":
            "forwarding_endpoint forwarding_drop_older_than forwarding_rules",
        "`haTracker.failoverTimeout` and the keys beside it are for all tenants":
            """
        ha_tracker_failover_timeout ha_tracker_sample_failover_timeout ha_tracker_update_timeout
        ha_tracker_update_timeout_jitter_max
        """,
        "Engram takes the HA replica of a whole request from its first series":
            "accept_mixed_ha_samples ha_tracker_per_sample_dedupe merge_duplicate_timeseries",
        "`/prometheus/api/v1/cardinality/active_series` counts the series of a selector":
            """
        active_series_trackers active_series_custom_trackers active_series_additional_custom_trackers
        max_active_series_additional_custom_trackers cost_attribution_labels
        cost_attribution_labels_structured cost_attribution_trackers additional_cost_attribution_trackers
        max_cost_attribution_labels_per_user max_cost_attribution_cardinality_per_user
        max_cost_attribution_cardinality cost_attribution_cooldown separate_metrics_group_label
        active_series_custom_trackers_config
        """,
        "`rules.queryOffset` and `rules.externalURL` are for all tenants; see also `rules.tenantAlertmanagers`":
            """
        ruler_query_offset ruler_evaluation_delay_duration ruler_external_url
        ruler_alert_generator_url_template ruler_alertmanager_client_config
        """,
        "all rule groups are evaluated; delete those that should not be": "disabled_rule_groups",
        "rules have no such limit or setting":
            """
        ruler_tenant_shard_size ruler_max_rules_per_rule_group_by_namespace
        ruler_max_rule_groups_per_tenant_by_namespace ruler_protected_namespaces
        ruler_max_independent_rule_evaluation_concurrency_per_tenant
        ruler_max_rule_evaluation_concurrency_per_tenant ruler_evaluation_consistency_max_delay
        """,
        "the database has the catalog, and all tenants share one bucket; there is no store-gateway or split compaction":
            """
        store_gateway_tenant_shard_size store_gateway_tenant_shard_size_per_zone
        max_downloaded_bytes_per_request max_blocks_per_store_request s3_sse_type s3_sse_kms_key_id
        s3_sse_kms_encryption_context compactor_tenant_shard_size compactor_partition_index_size_bytes
        compactor_partition_series_count compactor_split_and_merge_shards
        compactor_ooo_split_and_merge_shards compactor_split_groups compactor_partial_block_deletion_delay
        compactor_max_lookback compactor_max_per_block_upload_concurrency compactor_block_upload_enabled
        compactor_block_upload_validation_enabled compactor_block_upload_verify_chunks
        compactor_block_upload_max_block_size_bytes out_of_order_blocks_external_label_enabled
        parquet_max_fetched_row_count parquet_max_fetched_chunk_bytes parquet_max_fetched_data_bytes
        parquet_converter_enabled parquet_converter_tenant_shard_size parquet_converter_sort_columns
        compactor_in_memory_tenant_meta_cache_size
        """,
        "Engram's ingesters have no such mechanism":
            """
        early_head_compaction_owned_series_threshold
        early_head_compaction_min_estimated_series_reduction_percentage float_chunk_encoding
        histogram_chunk_encoding ingestion_artificial_delay ingest_storage_read_consistency
        ingestion_partitions_tenant_shard_size ingestion_partitions_tenant_write_shard_size
        min_chunk_length
        """,
        "there is no Alertmanager; run Prometheus Alertmanager beside Engram":
            """
        alertmanager_receivers_firewall_block_cidr_networks
        alertmanager_receivers_firewall_block_private_addresses alertmanager_notification_rate_limit
        alertmanager_notification_rate_limit_per_integration alertmanager_max_config_size_bytes
        alertmanager_max_templates_count alertmanager_max_template_size_bytes
        alertmanager_max_dispatcher_aggregation_groups alertmanager_max_alerts_count
        alertmanager_max_alerts_size_bytes alertmanager_max_silences_count
        alertmanager_max_silences_size_bytes alertmanager_max_silence_size_bytes
        alertmanager_max_grafana_config_size_bytes alertmanager_max_grafana_state_size_bytes
        alertmanager_notify_hook_url alertmanager_notify_hook_receivers alertmanager_notify_hook_timeout
        """,
        "`limits.overridesFile` and `limits.overridesReloadInterval` name and read the file":
            "per_tenant_override_config per_tenant_override_period",
    ]
}
