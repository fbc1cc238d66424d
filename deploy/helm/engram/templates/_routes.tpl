{{/* The path prefixes that an Ingress or HTTPRoute passes on, as YAML: those for `write`, `grpc` and `query`. */}}
{{- define "engram.paths" -}}
write:
  - /api/v1/push
  - /api/v1/write
  - /api/v1/discarded
  - /api/prom/push
  - /prometheus/api/v1/write
  - /prometheus/api/v1/otlp
  - /prometheus/api/v1/import
  - /api/prom/api/v1/write
  - /api/prom/api/v1/otlp
  - /api/prom/api/v1/import
  - /otlp
  - /api/v1/otlp
  - /v1/metrics
  - /opentelemetry/v1/metrics
  - /api/v1/import
  - /api/v2/write
  - /api/v3/write_lp
  - /write
  - /influx
  - /ping
  {{- if eq (include "engram.authMode" .) "token" }}
  - /distributor/ha_tracker
  - /ha-tracker
  {{- end }}
grpc:
  - /opentelemetry.proto.collector.metrics.v1.MetricsService/Export
query:
  {{- if eq (include "engram.authMode" .) "token" }}
  - /
  {{- else }}
  {{- /* Each is named, because a proxy cannot leave out /prometheus/api/v1/admin. */}}
  {{- range list "query" "query_range" "query_exemplars" "series" "labels" "label" "metadata" "format_query" "parse_query" "read" "export" "rules" "alerts" "search" "cardinality" "status" "features" "services" "objectives" "retention" }}
  - /prometheus/api/v1/{{ . }}
  {{- end }}
  - /prometheus/federate
  - /api/v1/user_limits
  - /api/v1/user_stats
  - /ui
  {{- end }}
{{- end }}
