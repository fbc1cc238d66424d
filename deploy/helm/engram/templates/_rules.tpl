{{/* The tenants whose rule files a role reads, as YAML. Takes root and role. */}}
{{- define "engram.ruleTenants" -}}
{{- if has .role (list "single" "querier") -}}
  {{- keys (.root.Values.rules | default dict) (.root.Values.ruleConfigMaps | default dict) | uniq | sortAlpha | toYaml -}}
{{- end -}}
{{- end }}
