internal import ServiceSupport

/// The help texts of `/metrics`.
enum MetricDescriptions {
    static let all: [String: MetricDescription] = texts.mapValues { MetricDescription(help: $0) }

    private static let texts = [
        "engram_distributor_samples_received_total":
            "Samples in valid write requests, including samples that are then refused.",
        "engram_distributor_samples_discarded_total":
            "Samples that were refused and that no retry can store, by reason.",
        "engram_distributor_exemplars_received_total":
            "Exemplars in valid write requests, including exemplars that are then refused.",
        "engram_distributor_exemplars_discarded_total":
            "Exemplars that were refused or not kept, by reason.",
        "engram_distributor_metadata_received_total":
            "Metadata entries in valid write requests, including entries that are then refused.",
        "engram_distributor_metadata_discarded_total":
            "Metadata entries that were refused and that no retry can store, by reason.",
        "engram_distributor_requests_total":
            "Write requests, by outcome; overloaded, unavailable and election_failed are faults of the cluster.",
        "engram_distributor_replica_writes_total":
            "Batches of samples sent to ingesters, one for each replica, by outcome, and by reason if they failed.",
        "engram_distributor_resent_series_total":
            "Series whose labels were sent again because an ingester did not know them.",
        "engram_distributor_request_duration_seconds":
            "Duration of write requests, accepted and refused ones.",
        "engram_distributor_limit_usage_ratio":
            "Samples that a tenant sends in a second, as a share of what this distributor accepts; 1 is the limit.",
        "engram_distributor_in_flight_bytes": "Bytes of the write requests in progress.",
        "engram_distributor_in_flight_requests": "Write requests in progress.",
        "engram_distributor_in_flight_limit_bytes":
            "Bytes of write requests in progress from which on others are refused.",
        "engram_distributor_in_flight_limit_requests":
            "Write requests in progress from which on others are refused.",
        "engram_distributor_live_distributors":
            "Running distributors, which share the ingestion rates of the whole cluster.",
        "engram_distributor_deduped_samples_total":
            "Samples that HA deduplication dropped because another replica is elected.",
        "engram_distributor_ha_elections_total":
            "Elections of HA replicas by this distributor, by reason.",
        "engram_distributor_ha_store_failures_total":
            "Elections of HA replicas that could not be written because the store did not answer.",
        "engram_distributor_ha_replayed_samples_total":
            "Samples stored from the failover buffer after their replica was elected.",
        "engram_distributor_ha_replay_refused_samples_total":
            "Samples from the failover buffer that were refused after their replica was elected.",
        "engram_distributor_ha_dropped_requests_total":
            "Requests that the failover buffer had no room for.",
        "engram_distributor_ha_kept_bytes": "Bytes in the failover buffer.",
        "engram_distributor_ha_clusters": "HA clusters that this distributor knows.",
        "engram_ingester_series": "Series in memory.",
        "engram_ingester_limit_usage_ratio":
            "Series of a tenant in memory, as a share of the limit for this ingester; 1 is the limit.",
        "engram_ingester_oldest_unstored_timestamp_seconds":
            "Time since which samples may be in no block yet; absent if all are stored.",
        "engram_ingester_newest_sample_timestamp_seconds":
            "Timestamp of the newest sample of a tenant in memory.",
        "engram_ingester_tenants": "Tenants with series in memory.",
        "engram_ingester_samples_appended_total":
            "Samples written to memory and to the write-ahead log.",
        "engram_ingester_samples_duplicate_total":
            "Samples that the ingester already had, with the same value.",
        "engram_ingester_exemplars_appended_total":
            "Exemplars written to memory and to the write-ahead log.",
        "engram_ingester_exemplars_lost_total":
            "Exemplars that left memory before they were in a block.",
        "engram_ingester_metadata_refused_total":
            "Metadata entries over the limit of a tenant or a metric, by reason.",
        "engram_ingester_blocks_flushed_total": "Blocks written to the store.",
        "engram_ingester_blocks_stored_again_total":
            "Flushed blocks that the database had lost, and that were stored again.",
        "engram_ingester_blocks_not_kept_total":
            "Flushed blocks that did not stay on the local disk for ingester.keepFlushed, for lack of room.",
        "engram_ingester_kept_blocks_bytes":
            "Bytes of flushed blocks that are kept on the local disk for a failover of the database.",
        "engram_store_went_back_timestamp_seconds":
            "When the database was last found to have lost commits; 0 if it was not.",
        "engram_store_surplus_primaries":
            "Servers of store.url that accept writes, beyond the one that should.",
        "engram_ingester_series_found_stored_total":
            "Series that a flush left out because the store already had them, for example from a replica.",
        "engram_ingester_flush_failures_total":
            "Flushes of one tenant that failed; each is tried again.",
        "engram_ingester_flushes_failing_since_timestamp_seconds":
            "Time of the first failure of flushes that still fail; 0 if none fails.",
        "engram_ingester_flush_error_info":
            "The last error of the flushes that have failed longest, with their tenant; absent if none fails.",
        "engram_ingester_flush_duration_seconds": "Duration of a flush of all tenants.",
        "engram_ingester_wal_replay_duration_seconds":
            "Duration of the replay of the write-ahead log at start.",
        "engram_ingester_wal_checkpoint_bytes":
            "Size of the newest checkpoint of the write-ahead log.",
        "engram_ingester_wal_checkpoint_failures_total":
            "Checkpoints of the write-ahead log that could not be written.",
        "engram_ingester_wal_damaged_records":
            "Damaged records that the replay of the write-ahead log skipped.",
        "engram_ingester_wal_unreadable_blocks":
            "Places of the write-ahead log that the disk could not read at start.",
        "engram_ingester_wal_missing_segments":
            "Segments that were missing in the middle of the write-ahead log at start.",
        "engram_ingester_wal_records_total":
            "Records written to the write-ahead log, one for each batch.",
        "engram_ingester_wal_written_bytes_total": "Bytes written to the write-ahead log.",
        "engram_ingester_wal_syncs_total":
            "Syncs of the write-ahead log to disk; waiting records share one.",
        "engram_ingester_wal_failures_total":
            "Times that the write-ahead log could no longer be written.",
        "engram_ingester_wal_failed":
            "1 while the write-ahead log cannot be written and writes are refused.",
        "engram_ingester_memory_bytes":
            "Estimated bytes of the series and samples in memory.",
        "engram_ingester_memory_limit_bytes":
            "Size of the series and samples in memory from which on writes are refused.",
        "engram_ingester_early_flushes_total":
            "Flushes before the end of their time window because memory was short.",
        "engram_querier_queries_total": "Requests to the query API, by kind and status.",
        "engram_querier_query_duration_seconds": "Duration of requests to the query API.",
        "engram_querier_running_queries": "Queries that run now.",
        "engram_querier_waiting_queries": "Queries that wait until fewer others run.",
        "engram_overrides_reload_failed":
            "1 while the overrides file is invalid or unreadable and the limits read before apply.",
        "engram_overrides_last_reload_success_timestamp_seconds":
            "Time at which a valid overrides file was last read, at start or after a change.",
        "engram_overrides_hash":
            "A number for the limits of single tenants; equal in all processes that have the same.",
        "engram_overrides_store_version":
            "Newest version of the limits in the store that applies.",
        "engram_overrides_store_last_read_timestamp_seconds":
            "Time at which changed limits were last read from the store.",
        "engram_overrides_store_failures_total": "Failed reads of limits from the store.",
        "engram_overrides_store_refused_tenants":
            "Tenants whose limits in the store are ignored because this version does not know them.",
        "engram_compactor_jobs_total": "Merges of blocks, by outcome.",
        "engram_compactor_blocks_merged_total": "Blocks that merges replaced.",
        "engram_compactor_blocks_written_total": "Blocks that merges wrote.",
        "engram_compactor_read_bytes_total": "Bytes of the blocks that merges replaced.",
        "engram_compactor_written_bytes_total": "Bytes of the blocks that merges wrote.",
        "engram_compactor_blocks_expired_total":
            "Blocks older than the retention of their tenant.",
        "engram_compactor_samples_deleted_total":
            "Samples that deletion requests removed from blocks.",
        "engram_compactor_blocks_removed_total":
            "Replaced and expired blocks whose bytes were removed.",
        "engram_compactor_removed_bytes_total":
            "Bytes of the replaced and expired blocks that were removed.",
        "engram_compactor_job_progress_ratio": "Progress of the current merge, 0 to 1.",
        "engram_compactor_queue_days":
            "Days that wait for the compactor, each tenant's counted.",
        "engram_compactor_last_success_timestamp_seconds":
            "Time at which the compactor last checked all tenants without a failure.",
        "engram_compactor_job_duration_seconds": "Duration of a merge.",
        "engram_querier_ingesters_given_up_total":
            "Slow ingesters that a query did not wait for because other replicas had answered.",
        "engram_querier_answers_without_store_total":
            "Selectors answered from ingesters alone because the store was unavailable.",
        "engram_querier_cache_hits_total": "Parts of blocks found in a cache, by cache.",
        "engram_querier_cache_misses_total": "Parts of blocks not found in a cache, by cache.",
        "engram_querier_cache_evictions_total":
            "Parts of blocks evicted to make room, by cache; whole files in the disk cache.",
        "engram_querier_cache_size_bytes": "Bytes in a cache, by cache.",
        "engram_querier_cache_errors_total":
            "Errors of the disk cache, by reason; queries then read the store.",
        "engram_rpc_tls_reload_failures_total":
            "Changed TLS files that were refused; the certificate before them stays in use.",
        "engram_rpc_tls_certificate_not_after_seconds":
            "Time at which the certificate chain in use expires, in seconds since 1970.",
        "engram_rpc_tls_handshake_failures_total":
            "Failed TLS handshakes, by the side that this process was on.",
        "engram_http_ignored_tenants":
            "Different tenants that requests have named although auth.mode is none, at most 100.",
        "engram_http_tls_reload_failures_total":
            "Changed TLS files of the HTTP server that were refused; the certificate before them stays in use.",
        "engram_http_tls_certificate_not_after_seconds":
            "Time at which the certificate chain of the HTTP server expires, in seconds since 1970.",
        "engram_http_tls_handshake_failures_total":
            "Failed TLS handshakes of HTTP clients; the side is always server.",
        "engram_access_refusals_total":
            "Requests refused because of their access token or mesh identity, by reason.",
        "engram_access_token_store_failures_total":
            "Failed reads and updates of access tokens in the store; the known ones stay in force.",
        "engram_access_key_set_failures_total":
            "Failed reads of the keys for JSON Web Tokens; the previous ones stay in force.",
        "engram_data_losses": "Losses of samples that no operator has acknowledged.",
        "engram_ingester_log_gap":
            "1 while the log is new, damaged or outdated and other ingesters have not stored their copies yet, else 0.",
        "engram_ring_members":
            "Ingesters on the ring, by state; UNHEALTHY if the last heartbeat is too old.",
        "engram_store_up": "1 while the store answers, else 0.",
        "engram_store_clock_offset_seconds":
            "How far the clock of this machine is ahead of that of the database.",
        "engram_http_requests_total":
            "Requests of tenants, by path and status: 4xx are errors of clients, 5xx of this process.",
        "engram_rules_groups": "Rule groups that this process evaluates.",
        "engram_rules_groups_waiting":
            "Rule groups whose evaluation waits because the cluster did not answer.",
        "engram_rules_groups_set_aside":
            "Rule groups that are not evaluated because two processes in a row died during their evaluation.",
        "engram_rules_failing": "Rules whose last evaluation failed or had to wait.",
        "engram_rules_alerts_failing_since_timestamp_seconds":
            "Since when an Alertmanager or webhook takes no alerts; 0 while it does.",
        "engram_rules_refused_files":
            "Rule files with a mistake; their previous rules stay in force.",
        "engram_rules_evaluations_total": "Evaluations of rule groups.",
        "engram_rules_evaluations_made_up_total":
            "Evaluations that were late by an interval or more, and were made up for.",
        "engram_rules_evaluations_missed_total":
            "Evaluations that were too late to be made up for.",
        "engram_rules_failures_total": "Evaluations of single rules that failed.",
        "engram_rules_alerts_sent_total":
            "Alerts sent, by Alertmanager or webhook; each may be sent many times.",
        "engram_rules_alert_failures_total":
            "Requests with alerts that failed, by Alertmanager or webhook; they are tried again.",
        "engram_rules_alerts_waiting": "Alerts that wait to be sent, by Alertmanager or webhook.",
    ]
}
