import ClusterInterface
import Foundation
import Testing

@testable import ConfigurationText
@testable import Limits
@testable import Machine

/// Overrides files and configurations as operators of Cortex and Mimir have them.
@Suite struct CortexLimitTests {
    /// The limits of a tenant `a`, and the warnings.
    private static func read(
        _ limits: String,
        isStrategySet: Bool = false
    ) throws(ConfigurationError) -> (limits: TenantLimits?, warnings: [String]) {
        let overrides = try TenantOverrides(
            path: "FILE",
            bytes: Array("overrides: {a: {\(limits)}}".utf8),
            defaults: TenantLimits(),
            executable: .engram,
            isStrategySet: isStrategySet
        )
        return (overrides.limits["a"], overrides.warnings.map(\.description))
    }

    /// The names of the limits in the configuration references of Cortex 1.21 and Mimir 3.
    private static let names = """
        accept_ha_samples accept_mixed_ha_samples active_series_additional_custom_trackers
        active_series_custom_trackers active_series_limit_response_code active_series_results_max_size_bytes
        active_series_trackers additional_cost_attribution_trackers alertmanager_max_alerts_count
        alertmanager_max_alerts_size_bytes alertmanager_max_config_size_bytes
        alertmanager_max_dispatcher_aggregation_groups alertmanager_max_silence_size_bytes
        alertmanager_max_silences_count alertmanager_max_silences_size_bytes alertmanager_max_template_size_bytes
        alertmanager_max_templates_count alertmanager_notification_rate_limit
        alertmanager_notification_rate_limit_per_integration alertmanager_receivers_firewall_block_cidr_networks
        alertmanager_receivers_firewall_block_private_addresses align_queries_with_step
        blocked_label_names_for_label_value_bytes blocked_queries blocked_requests cache_unaligned_requests
        cardinality_analysis_enabled cardinality_analysis_max_results cardinality_sharding_max_sharded_queries
        compactor_block_upload_enabled compactor_block_upload_max_block_size_bytes
        compactor_block_upload_validation_enabled compactor_block_upload_verify_chunks
        compactor_blocks_retention_period compactor_max_lookback compactor_max_per_block_upload_concurrency
        compactor_ooo_split_and_merge_shards compactor_partial_block_deletion_delay
        compactor_partition_index_size_bytes compactor_partition_series_count compactor_split_and_merge_shards
        compactor_split_groups compactor_tenant_shard_size cost_attribution_cooldown
        cost_attribution_labels_structured cost_attribution_trackers creation_grace_period disabled_rule_groups
        drop_labels early_head_compaction_min_estimated_series_reduction_percentage
        early_head_compaction_owned_series_threshold enable_delayed_name_removal enable_native_histograms
        enable_start_timestamp enable_type_and_unit_labels enabled_promql_binop_fill_modifiers
        enabled_promql_experimental_functions enabled_promql_extended_range_selectors enforce_metadata_metric_name
        enforce_metric_name enforce_out_of_order_window_on_distributor float_chunk_encoding ha_cluster_label
        ha_max_clusters ha_replica_label ha_tracker_failover_timeout ha_tracker_per_sample_dedupe
        ha_tracker_sample_failover_timeout ha_tracker_update_timeout ha_tracker_update_timeout_jitter_max
        histogram_chunk_encoding ignore_ooo_exemplars ingest_storage_read_consistency ingestion_artificial_delay
        ingestion_burst_factor ingestion_burst_size ingestion_partitions_tenant_shard_size
        ingestion_partitions_tenant_write_shard_size ingestion_rate ingestion_rate_strategy
        ingestion_tenant_shard_size label_names_and_values_results_max_size_bytes
        label_value_bytes_metric_threshold label_value_length_over_limit_strategy
        label_values_max_cardinality_label_names_per_request labels_query_optimizer_enabled limited_queries
        limits_per_label_set max_active_series_additional_custom_trackers max_active_series_per_user
        max_blocks_per_store_request max_cache_freshness max_cost_attribution_cardinality
        max_downloaded_bytes_per_request max_estimated_fetched_chunks_per_query_multiplier
        max_estimated_memory_consumption_per_query max_exemplars max_exemplars_per_series_per_request
        max_fetched_chunk_bytes_per_query max_fetched_chunks_per_query max_fetched_data_bytes_per_query
        max_fetched_series_per_query max_global_exemplars_per_user max_global_metadata_per_metric
        max_global_metadata_per_user max_global_native_histogram_series_per_user max_global_series_per_metric
        max_global_series_per_user max_label_cardinality_for_unoptimized_regex max_label_name_length
        max_label_names_limit max_label_names_per_info_series max_label_names_per_series max_label_value_length
        max_label_values_limit max_labels_query_length max_labels_size_bytes max_metadata_length
        max_metadata_per_metric max_metadata_per_user max_native_histogram_buckets
        max_native_histogram_sample_size_bytes max_native_histogram_series_per_user
        max_outstanding_requests_per_tenant max_partial_query_length max_queriers_per_tenant
        max_query_expression_size_bytes max_query_length max_query_lookback max_query_parallelism
        max_query_response_size max_regex_pattern_length max_series_per_metric max_series_per_user
        max_series_query_limit max_total_label_value_length_for_unoptimized_regex max_total_query_length
        merge_duplicate_timeseries metric_relabel_configs name_validation_scheme
        native_histogram_ingestion_burst_size native_histogram_ingestion_rate native_histograms_ingestion_enabled
        otel_convert_histograms_to_nhcb otel_created_timestamp_zero_ingestion_enabled
        otel_keep_identifying_resource_attributes otel_label_name_preserve_multiple_underscores
        otel_label_name_underscore_sanitization otel_metric_suffixes_enabled otel_native_delta_ingestion
        otel_promote_scope_metadata otel_translation_strategy out_of_order_blocks_external_label_enabled
        out_of_order_results_cache_ttl out_of_order_time_window parquet_converter_enabled
        parquet_converter_sort_columns parquet_converter_tenant_shard_size parquet_max_fetched_chunk_bytes
        parquet_max_fetched_data_bytes parquet_max_fetched_row_count past_grace_period prom2_range_compat
        promote_otel_resource_attributes promote_resource_attributes query_ingesters_within query_partial_data
        query_priority query_rejection query_sharding_max_regexp_size_bytes query_sharding_max_sharded_queries
        query_sharding_total_shards query_store_after query_vertical_shard_size
        reduce_native_histogram_over_max_buckets reject_old_samples reject_old_samples_max_age request_burst_size
        request_rate results_cache_ttl results_cache_ttl_for_cardinality_query results_cache_ttl_for_errors
        results_cache_ttl_for_labels_query results_cache_ttl_for_out_of_order_time_window
        ruler_alert_generator_url_template ruler_alerting_rules_evaluation_enabled ruler_alertmanager_client_config
        ruler_evaluation_consistency_max_delay ruler_evaluation_delay_duration ruler_external_labels
        ruler_external_url ruler_max_independent_rule_evaluation_concurrency_per_tenant
        ruler_max_rule_evaluation_results ruler_max_rule_groups_per_tenant
        ruler_max_rule_groups_per_tenant_by_namespace ruler_max_rules_per_rule_group
        ruler_max_rules_per_rule_group_by_namespace ruler_min_rule_evaluation_interval ruler_protected_namespaces
        ruler_query_offset ruler_recording_rules_evaluation_enabled ruler_sync_rules_on_changes_enabled
        ruler_tenant_shard_size rules_partial_data s3_sse_kms_encryption_context s3_sse_kms_key_id s3_sse_type
        separate_metrics_group_label shuffle_sharding_ingesters_lookback_period store_gateway_tenant_shard_size
        store_gateway_tenant_shard_size_per_zone subquery_spin_off_enabled
        """.split(whereSeparator: \.isWhitespace).map(String.init)

    @Test func `every name of Cortex and Mimir is known, and has one declaration`() {
        #expect(Self.names.count > 200)
        let oldSamples = ["reject_old_samples", "reject_old_samples_max_age"]
        for name in Self.names where !oldSamples.contains(name) {
            let isUsed = LimitKey.named(name) != nil
            #expect(isUsed != (UnusedLimit.named(name) != nil), "\(name)")
        }
        for name in UnusedLimit.all.map(\.name) {
            #expect(LimitKey.named(name) == nil, "\(name) is a limit")
        }
    }

    @Test(arguments: [
        "max_series_per_query: 100000", "cardinality_limit: 100000", "min_chunk_length: 0",
        "user_subring_size: 3", "max_queriers_per_user: 2", "enable_ooo_native_histograms: true",
        "metric_relabeling_enabled: true", "ooo_native_histograms_ingestion_enabled: true",
        "forwarding_rules: {up: {ingest: true}}", "forwarding_drop_older_than: 1h",
        "forwarding_endpoint: other", "active_series_custom_trackers_config: {}",
        "compactor_in_memory_tenant_meta_cache_size: 10",
        "ruler_max_rule_evaluation_concurrency_per_tenant: 4",
    ])
    func `limits of other versions are accepted with a warning`(text: String) throws {
        let found = try Self.read(text + ", maxSeries: 7")
        #expect(found.limits?.maxSeries == 7)
        #expect(found.warnings.count == 1)
        #expect(found.warnings.first?.contains("has no effect here") == true)
    }

    @Test func `a limit without effect is accepted, with one warning for all tenants`() throws {
        let overrides = try TenantOverridesTests.read(
            """
            overrides:
              a: {max_cache_freshness: 10m, maxSeries: 7}
              b: {max_cache_freshness: 5m}
              c: {query_priority: {enabled: true, priorities: [{priority: 1}]}}
            """
        )
        #expect(overrides.limits["a"]?.maxSeries == 7)
        #expect(
            overrides.warnings.map(\.description) == [
                "overrides.a.max_cache_freshness in file FILE, line 2 and 1 more place: "
                    + "max_cache_freshness has no effect here: cached results are used only while "
                    + "their samples have not changed, so none is ever too old",
                "overrides.c.query_priority in file FILE, line 4: query_priority has no effect here: "
                    + "tenants share queriers fairly; `max_concurrent_queries` and `tenant_weight` "
                    + "change their shares",
            ]
        )
    }

    @Test(arguments: [
        ("ingestion_rate: 1e+06, ingestion_rate_strategy: local", "ingestionRate", "1000000"),
        ("ingestion_rate: 25000.5, ingestion_rate_strategy: local", "ingestionRate", "25001"),
        ("max_series_per_user: 50000.0", "maxSeries", "50000"),
        ("max_exemplars: -1", "maxExemplars", "0"), ("maxSeries: 1e3", "maxSeries", "1000"),
    ])
    func `numbers are read as Cortex reads them`(
        text: String,
        limit: String,
        value: String
    ) throws {
        let found = try Self.read(text)
        let limits = try #require(found.limits)
        #expect(LimitKey.named(limit)?.property.text(limits) == value)
        #expect(found.warnings.isEmpty)
    }

    @Test(arguments: ["maxSeries: 0xG", "maxSeries: inf", "maxSeries: 1.5", "max_exemplars: some"])
    func `other texts are no numbers`(text: String) {
        #expect(throws: ConfigurationError.self) { try Self.read(text) }
    }

    @Test func `a value above ours counts as the greatest, with a warning`() throws {
        let length = try Self.read("max_metadata_length: 4096")
        #expect(length.limits?.maxMetadataLength == 1024)
        #expect(length.warnings.count == 1)
        #expect(length.warnings[0].hasSuffix("4096 counts as 1024, the greatest value here"))
        let period = try Self.read("creation_grace_period: 30d")
        #expect(period.limits?.creationGracePeriodMilliseconds == Int64(7 * 86_400_000))
        #expect(period.warnings.count == 1)
        // Under Engram's own key, a value that is too large is refused instead of clamped.
        #expect(throws: ConfigurationError.self) { try Self.read("maxMetadataLength: 4096") }
    }

    @Test(arguments: [
        (
            "ingestion_rate: 0",
            "0 means no limit here, and that nothing passes in Cortex; for that, write `block_writes: true`"
        ),
        ("ingestion_burst_size: 0", "0 means what two seconds bring here, and that nothing passes"),
        (
            "max_exemplars: 0",
            "0 means none here, and the default in Cortex; for that, delete the line"
        ),
        (
            "ingestion_rate: 5",
            "is for all distributors together here, and for each of them in Cortex"
        ),
    ])
    func `a value with another meaning keeps it, and gives the line to write`(
        text: String,
        warning: String
    ) throws {
        let found = try Self.read(text)
        #expect(found.warnings.count == 1)
        #expect(found.warnings.first?.contains(warning) == true, "\(found.warnings)")
        let ours = text.replacing("ingestion_rate", with: "ingestionRate")
            .replacing("ingestion_burst_size", with: "ingestionBurstSize")
            .replacing("max_exemplars", with: "maxExemplars")
        let same = try Self.read(ours)
        #expect(same.limits == found.limits && same.warnings.isEmpty)
    }

    @Test func `the length of queries has a warning only under the name of Cortex`() throws {
        let found = try Self.read("max_query_length: 1h")
        #expect(found.limits?.maxQueryLengthMilliseconds == 3_600_000)
        #expect(found.warnings.count == 1)
        #expect(found.warnings.first?.contains("Cortex also counts windows") == true)
        for text in ["maxQueryLength: 1h", "max_total_query_length: 1h", "max_query_length: 0s"] {
            #expect(try Self.read(text).warnings.isEmpty, "\(text)")
        }
    }

    @Test func `a rate with a strategy gives no warning`() throws {
        #expect(
            try Self.read("ingestion_rate: 5, ingestion_rate_strategy: global").warnings.isEmpty
        )
        #expect(try Self.read("ingestion_rate: 5", isStrategySet: true).warnings.isEmpty)
    }

    @Test(arguments: [
        ("reject_old_samples: false", 0), ("reject_old_samples: true", 14),
        ("reject_old_samples: true, reject_old_samples_max_age: 3d", 3),
        ("reject_old_samples_max_age: 3d", 0),
        ("reject_old_samples: False, reject_old_samples_max_age: 3d", 0),
    ])
    func `the two keys for old samples are one limit`(text: String, days: Int64) throws {
        #expect(try Self.read(text).limits?.maxSampleAgeMilliseconds == days * 86_400_000)
    }

    @Test func `a mistake in the keys for old samples is named`() {
        for text in [
            "reject_old_samples: maybe",
            "reject_old_samples: true, reject_old_samples_max_age: old",
            "reject_old_samples: true, max_sample_age: 1d",
        ] {
            #expect(throws: ConfigurationError.self) { try Self.read(text) }
        }
    }

    @Test func `other sections of a runtime file give a warning`() throws {
        let overrides = try TenantOverridesTests.read(
            "ingester_limits: {max_series: 5}\nmulti_kv_config: {primary: consul}\n"
                + "distributor_limits: {}\ningester_stream_chunks_when_using_blocks: true\n"
                + "overrides: {a: {maxSeries: 1}}\n"
        )
        #expect(overrides.warnings.map(\.source) == (1...4).map { .file(path: "FILE", line: $0) })
        #expect(overrides.limits["a"]?.maxSeries == 1)
    }

    @Test func `all mistakes of a file are told at once, by line`() {
        let error = #expect(throws: ConfigurationError.self) {
            try TenantOverridesTests.read(
                """
                overrides:
                  a:
                    lateWindow: never
                    max_serie: 5
                  b c: {}
                  d: {maxSeries: [1]}
                apiAllowedLimits: [speed]
                """
            )
        }
        let lines = error?.description.split(separator: "\n") ?? []
        #expect(lines.first == "5 mistakes")
        for (line, part) in zip(
            lines.dropFirst(),
            [
                "overrides.a.lateWindow: \"never\" from file FILE, line 3",
                "overrides.a.max_serie in file FILE, line 4; did you mean max_series?",
                "\"b c\" from file FILE, line 5",
                "overrides.d.maxSeries: \"a list\" from file FILE, line 6",
                "unknown limit apiAllowedLimits.speed in file FILE, line 7",
            ]
        ) { #expect(line.contains(part), "\(line)") }
        #expect(error?.exitCode == .configuration)
    }

    @Test func `of very many mistakes, the first ones are told`() {
        let tenants = (0..<1000).map { "  t\($0): {speed: 1}\n" }.joined()
        let error = #expect(throws: ConfigurationError.self) {
            try TenantOverridesTests.read("overrides:\n" + tenants)
        }
        let lines = error?.description.split(separator: "\n") ?? []
        #expect(lines.first == "1000 mistakes")
        #expect(lines.count == FileFindings.maximumCount + 2 && lines.last == "  and 900 more")
    }

    @Test func `the mistakes of a tenant hold up no other tenant`() throws {
        func read(
            _ text: String,
            after earlier: TenantOverrides
        ) throws(ConfigurationError) -> TenantOverrides {
            try TenantOverrides(
                path: "FILE",
                bytes: Array(text.utf8),
                defaults: TenantLimits(),
                executable: .engram,
                after: earlier
            )
        }
        let first = try TenantOverridesTests.read(
            "overrides: {a: {maxSeries: 1}, b: {maxSeries: 2}}"
        )
        let second = try read(
            "overrides: {a: {maxSeries: one}, b: {maxSeries: 3}, c: {maxSerie: 4}}",
            after: first
        )
        #expect(second.limits.mapValues(\.maxSeries) == ["a": 1, "b": 3])
        #expect(second.mistakes?.description.contains("2 mistakes") == true)
        // The only change in this file is an invalid value. There is nothing to apply, so the whole file is refused.
        #expect(throws: ConfigurationError.self) {
            try read("overrides: {a: {maxSeries: two}, b: {maxSeries: 3}}", after: second)
        }
        // A mistake in `hardLimits` makes the whole file invalid, although the change for `b` is valid.
        #expect(throws: ConfigurationError.self) {
            try read("overrides: {b: {maxSeries: 5}}\nhardLimits: {maxSeries: x}", after: second)
        }
        let fixed = try read("overrides: {a: {maxSeries: 1}, b: {maxSeries: 3}}", after: second)
        #expect(fixed.mistakes == nil && fixed.limits.count == 2)
    }
}
