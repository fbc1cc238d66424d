{{/* The start of all names. It leaves room for role and zone in the 52 characters that a StatefulSet may have. */}}
{{- define "engram.name" -}}
{{- $name := ternary .Release.Name (print .Release.Name "-engram") (contains "engram" .Release.Name) | replace "." "-" -}}
{{- if regexMatch "^[0-9]" $name -}}
{{- /* The name of a Service must begin with a letter. */ -}}
{{- $name = print "engram-" .Release.Name | replace "." "-" -}}
{{- end -}}
{{- if gt (len $name) 26 -}}
{{- $name = printf "%s-%s" (trunc 20 $name | trimSuffix "-") (sha256sum $name | trunc 5) -}}
{{- end -}}
{{- $name -}}
{{- end }}

{{/* The labels that select all pods of the release. They must never change. */}}
{{- define "engram.releaseSelector" -}}
app.kubernetes.io/name: engram
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* The labels that select the pods of one role. Takes root and role, and perhaps hook or zone. */}}
{{- define "engram.selector" -}}
{{ include "engram.releaseSelector" .root }}
app.kubernetes.io/component: {{ .hook | default .role }}
{{- with .zone }}
zone: {{ .name | quote }}
{{- end }}
{{- end }}

{{/* Name, namespace and labels of an object. Takes root, and perhaps suffix, role, zone and labels. */}}
{{- define "engram.metadata" -}}
name: {{ list (include "engram.name" .root) .suffix | compact | join "-" | quote }}
namespace: {{ .root.Release.Namespace | quote }}
labels:
  {{- if .role }}
  {{- include "engram.selector" . | nindent 2 }}
  {{- else }}
  {{- include "engram.releaseSelector" .root | nindent 2 }}
  {{- end }}
  app.kubernetes.io/managed-by: {{ .root.Release.Service }}
  {{- with .labels }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end }}

{{- define "engram.image" -}}
{{- $tag := .Values.image.tag | default .Chart.AppVersion -}}
{{ .Values.image.repository }}:{{ ternary $tag (int64 $tag) (kindIs "string" $tag) }}
{{- end }}

{{/* The HTTP port of a role. */}}
{{- define "engram.port" -}}
{{ get (dict "single" 9009 "distributor" 9010 "ingester" 9020 "querier" 9030) . }}
{{- end }}

{{/* The Services that take writes and queries, as YAML: `write`, `grpc` and `query`, each with name and port. */}}
{{- define "engram.entrances" -}}
{{- $name := include "engram.name" . -}}
{{- if .Values.database.secret -}}
write: {name: "{{ $name }}-distributor", port: {{ include "engram.port" "distributor" }}}
grpc: {name: "{{ $name }}-distributor", port: 4317}
query: {name: "{{ $name }}-querier", port: {{ include "engram.port" "querier" }}}
{{- else -}}
write: {name: "{{ $name }}", port: {{ include "engram.port" "single" }}}
grpc: {name: "{{ $name }}", port: 4317}
query: {name: "{{ $name }}", port: {{ include "engram.port" "single" }}}
{{- end -}}
{{- end }}

{{/* auth.mode, or the default of the executables. */}}
{{- define "engram.authMode" -}}
{{ dig "auth" "mode" (ternary "none" "header" (empty .Values.database.secret)) (.Values.config | default dict) }}
{{- end }}
