# Alerts about a cluster or a single engram, for its operators. docs/alerts.md says what each one means and what to do.
groups:
  - name: engram
    rules:
      - alert: EngramRequestsFail
        expr: |
          sum by (job, path) (rate(engram_http_requests_total{status=~"5.."}[5m]))
            / sum by (job, path) (rate(engram_http_requests_total[5m])) > 0.01
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the requests for {{ $labels.path }} fail"
          runbook_url: docs/alerts.md#engramrequestsfail

      - alert: EngramStoreDown
        expr: count(engram_store_up == 0) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} processes do not reach the database"
          runbook_url: docs/alerts.md#engramstoredown

      - alert: EngramDatabaseWentBack
        expr: time() - max(engram_store_went_back_timestamp_seconds > 0) < 3600
        labels: {severity: critical}
        annotations:
          summary: The database has lost commits in a failover or a restore
          runbook_url: docs/alerts.md#engramdatabasewentback

      - alert: EngramTwoPrimaries
        expr: max(engram_store_surplus_primaries) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Several servers of the database accept writes
          runbook_url: docs/alerts.md#engramtwoprimaries

      - alert: EngramLogFailed
        expr: engram_ingester_wal_failed == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot write its log and refuses writes"
          runbook_url: docs/alerts.md#engramlogfailed

      - alert: EngramDataLost
        expr: max(engram_data_losses) > 0
        labels: {severity: critical}
        annotations:
          summary: "Samples may be lost for good; engram losses lists {{ $value }} that nobody has acknowledged"
          runbook_url: docs/alerts.md#engramdatalost

      - alert: EngramLogReplaced
        expr: engram_ingester_log_gap > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has an empty or damaged log, and counts as missing"
          runbook_url: docs/alerts.md#engramlogreplaced

      - alert: EngramFlushesFail
        expr: engram_ingester_flushes_failing_since_timestamp_seconds > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: >-
            {{ $labels.instance }} cannot store its samples
            {{- with printf "engram_ingester_flush_error_info{instance=%q}" $labels.instance | query }}:
            {{ . | first | label "error" }}{{ end }}
          runbook_url: docs/alerts.md#engramflushesfail

      - alert: EngramSamplesNotStored
        # Windows of two hours are stored some minutes after their end.
        expr: time() - engram_ingester_oldest_unstored_timestamp_seconds > 4 * 3600
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has samples of {{ $value | humanizeDuration }} ago that are in no block"
          runbook_url: docs/alerts.md#engramsamplesnotstored

      - alert: EngramIngesterUnhealthy
        expr: max(engram_ring_members{state="UNHEALTHY"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} ingesters on the ring send no heartbeats"
          runbook_url: docs/alerts.md#engramingesterunhealthy

      - alert: EngramProcessDown
        expr: up{job=~"engram.*"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} at {{ $labels.instance }} does not answer"
          runbook_url: docs/alerts.md#engramprocessdown

      - alert: EngramWritesSlow
        expr: |
          histogram_quantile(0.99, sum by (le) (rate(engram_distributor_request_duration_seconds_bucket[5m]))) > 2
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "One of 100 write requests takes {{ $value | humanizeDuration }} or longer"
          runbook_url: docs/alerts.md#engramwritesslow

      - alert: EngramQueriesWait
        expr: min_over_time(engram_querier_waiting_queries[5m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} queries or more wait at {{ $labels.instance }}"
          runbook_url: docs/alerts.md#engramquerieswait

      - alert: EngramQueriesSlow
        expr: |
          histogram_quantile(0.99, sum by (le) (rate(engram_querier_query_duration_seconds_bucket[5m]))) > 10
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "One of 100 queries takes {{ $value | humanizeDuration }} or longer"
          runbook_url: docs/alerts.md#engramqueriesslow

      - alert: EngramRequestsNearLimit
        expr: |
          engram_distributor_in_flight_requests / engram_distributor_in_flight_limit_requests > 0.8
            or engram_distributor_in_flight_bytes / engram_distributor_in_flight_limit_bytes > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The write requests in {{ $labels.instance }} have {{ $value | humanizePercentage }} of their limit"
          runbook_url: docs/alerts.md#engramrequestsnearlimit

      - alert: EngramMemoryNearLimit
        expr: engram_ingester_memory_bytes / engram_ingester_memory_limit_bytes > 0.9
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The samples in memory of {{ $labels.instance }} have {{ $value | humanizePercentage }} of their limit"
          runbook_url: docs/alerts.md#engrammemorynearlimit

      - alert: EngramCompactionStands
        # The metric is 0 until the first success, so until then the time counts from the start of the oldest compactor.
        # If no querier has a compactor, it counts from the start of the oldest querier.
        expr: |
          time() - (
            max(engram_compactor_last_success_timestamp_seconds > 0)
            or min(process_start_time_seconds and engram_compactor_last_success_timestamp_seconds)
            or min(process_start_time_seconds and engram_querier_waiting_queries)
          ) > 6 * 3600
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "No compactor has finished its work for {{ $value | humanizeDuration }}"
          runbook_url: docs/alerts.md#engramcompactionstands

      - alert: EngramBucketFails
        # A missing object has an alert of its own.
        expr: |
          count(
            max by (job, instance) (engram_objects_up) == 0
            or sum by (job, instance) (increase(engram_objects_failures_total{reason!="missing"}[10m])) > 0
          ) > 0
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "Requests of {{ $value }} processes to the bucket fail"
          runbook_url: docs/alerts.md#engrambucketfails

      - alert: EngramObjectsMissing
        expr: max(engram_objects_missing) > 0
        labels: {severity: critical}
        annotations:
          summary: "The bucket lacks {{ $value }} objects that the catalog names"
          runbook_url: docs/alerts.md#engramobjectsmissing

      - alert: EngramObjectsDamaged
        expr: max(engram_objects_damaged) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} objects in the bucket have failed their check"
          runbook_url: docs/alerts.md#engramobjectsdamaged

      - alert: EngramObjectsUnknown
        expr: max(engram_objects_unknown) > 0
        labels: {severity: warning}
        annotations:
          summary: "The bucket has {{ $value }} objects that the catalog has never known"
          runbook_url: docs/alerts.md#engramobjectsunknown

      - alert: EngramBucketNotOwned
        expr: max(engram_objects_owner) == 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: The database does not own its bucket
          runbook_url: docs/alerts.md#engrambucketnotowned

      - alert: EngramMovingBehind
        expr: max(engram_objects_overdue_blocks) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} blocks should have moved into the bucket hours ago"
          runbook_url: docs/alerts.md#engrammovingbehind

      - alert: EngramSweepStands
        expr: time() - max(engram_objects_last_sweep_timestamp_seconds) > 2 * 86400
        for: 6h
        labels: {severity: warning}
        annotations:
          summary: Sweeps of the bucket do not finish
          runbook_url: docs/alerts.md#engramsweepstands

      - alert: EngramCertificateEnds
        # Programs that renew certificates do so earlier.
        expr: |
          min by (job, instance) (
            {__name__=~"engram_(rpc|http)_tls_certificate_not_after_seconds"}
          ) - time() < 48 * 3600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A certificate of {{ $labels.instance }} ends in {{ $value | humanizeDuration }}"
          runbook_url: docs/alerts.md#engramcertificateends

      - alert: EngramClockWrong
        expr: abs(engram_store_clock_offset_seconds) > 5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The clocks of {{ $labels.instance }} and of the database differ by {{ $value | humanizeDuration }}"
          runbook_url: docs/alerts.md#engramclockwrong

      - alert: EngramLimitsRefused
        expr: engram_overrides_reload_failed == 1 or engram_overrides_store_refused_tenants > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} ignores an invalid overrides file, or limits that it does not understand"
          runbook_url: docs/alerts.md#engramlimitsrefused

      - alert: EngramLimitsDiffer
        # Processes read a changed file and changes over HTTP within a minute.
        expr: max(engram_overrides_hash) != min(engram_overrides_hash)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Not all processes have the same limits for tenants"
          runbook_url: docs/alerts.md#engramlimitsdiffer

      - alert: EngramLogDamaged
        expr: |
          engram_ingester_wal_damaged_records + engram_ingester_wal_missing_segments
            + engram_ingester_wal_unreadable_blocks > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} could not read {{ $value }} parts of its log at its last start"
          runbook_url: docs/alerts.md#engramlogdamaged

      - alert: EngramFilesNearLimit
        expr: process_open_fds{job=~"engram.*"} / process_max_fds > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptors"
          runbook_url: docs/alerts.md#engramfilesnearlimit

      - alert: EngramRulesFail
        # The gauge covers groups with long intervals, whose failures are more than five minutes apart.
        expr: |
          increase(engram_rules_failures_total[5m]) > 0
          or increase(engram_rules_evaluations_missed_total[5m]) > 0
          or engram_rules_failing > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot evaluate some rules"
          runbook_url: docs/alerts.md#engramrulesfail

      - alert: EngramRuleGroupSetAside
        expr: engram_rules_groups_set_aside > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not evaluate rule groups during which processes died"
          runbook_url: docs/alerts.md#engramrulegroupsetaside

      - alert: EngramAlertsNotSent
        expr: increase(engram_rules_alert_failures_total[5m]) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot send alerts to {{ $labels.alertmanager }}{{ $labels.webhook }}"
          runbook_url: docs/alerts.md#engramalertsnotsent

      - alert: EngramAlertsDropped
        expr: increase(engram_rules_alerts_dropped_total[15m]) > 0
        labels: {severity: critical}
        annotations:
          summary: >-
            {{ $labels.instance }} has dropped alerts for {{ $labels.alertmanager }}{{ $labels.webhook }}:
            {{ $labels.reason }}
          runbook_url: docs/alerts.md#engramalertsdropped
