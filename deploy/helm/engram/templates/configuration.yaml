{{- if not .Values.serviceAccount.name }}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "engram.metadata" (dict "root" .) | nindent 2 }}
  {{- with .Values.serviceAccount.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "engram.metadata" (dict "root" .) | nindent 2 }}
  {{- if .Values.database.secret }}
  annotations:
    engram/certificate: {{ include "engram.tlsSource" . | quote }}
  {{- end }}
data:
  engram.yaml: |
    {{- include "engram.config" . | nindent 4 }}
  {{- if .Values.database.secret }}
  {{- dict "wait-to-leave" (.Files.Get "files/wait-to-leave") | toYaml | nindent 2 }}
  {{- end }}
{{- if not .Values.overridesConfigMap }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "engram.metadata" (dict "root" . "suffix" "overrides") | nindent 2 }}
data:
  overrides.yaml: |
    {{- dict "overrides" (.Values.overrides | default dict) | toYaml | nindent 4 }}
{{- end }}
{{- with .Values.rules }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "engram.metadata" (dict "root" $ "suffix" "rules") | nindent 2 }}
data:
  {{- range $tenant, $groups := . }}
  "{{ $tenant }}.yml": |
    {{- dict "groups" $groups | toYaml | nindent 4 }}
  {{- end }}
{{- end }}
