{{/* The tenants whose rule files a role reads, as YAML. Takes root and role. */}}
{{- define "engram.ruleTenants" -}}
{{- if has .role (list "single" "querier") -}}
  {{- keys (.root.Values.rules | default dict) (.root.Values.ruleConfigMaps | default dict) | uniq | sortAlpha | toYaml -}}
{{- end -}}
{{- end }}

{{/*
What a pod needs for its rule files, as YAML: `volumes`, the `mounts` of the server, and `sidecars`. Takes root and role.

A projected volume silently keeps only the last of two equal keys, and keys can change after Helm has run. So if a
tenant has several ConfigMaps, each is a volume, and a sidecar fills the tenant's folder from them.
*/}}
{{- define "engram.rules" -}}
{{- $values := .root.Values -}}
{{- $mounts := list -}}
{{- $sidecarMounts := list -}}
{{- $collected := list -}}
volumes:
  {{- range $index, $tenant := include "engram.ruleTenants" . | fromYamlArray }}
  {{- $sources := list }}
  {{- if hasKey ($values.rules | default dict) $tenant }}
    {{- $items := list (dict "key" (print $tenant ".yml") "path" "helm-values.yml") }}
    {{- $sources = list (dict "name" (print (include "engram.name" $.root) "-rules") "items" $items) }}
  {{- end }}
  {{- $configMaps := get ($values.ruleConfigMaps | default dict) $tenant | default list | uniq }}
  {{- range $configMaps }}
    {{- $sources = append $sources (dict "name" .) }}
  {{- end }}
  {{- $isProjected := le (len $configMaps) 1 }}
  {{- /* The names differ, so that an upgrade never has to merge two types of volume. */}}
  {{- $mount := dict "name" (print (ternary "rules-" "collected-rules-" $isProjected) $index) "mountPath" (print "/etc/engram/rules/" $tenant) }}
  {{- $mounts = append $mounts (merge (dict "readOnly" true) $mount) }}
  {{- if $isProjected }}
  - name: {{ $mount.name }}
    projected:
      sources:
        {{- range $sources }}
        - configMap: {{ toJson . }}
        {{- end }}
  {{- else }}
  {{- $sidecarMounts = append $sidecarMounts $mount }}
  - {name: {{ $mount.name }}, emptyDir: {}}
  {{- range $number, $source := reverse $sources }}
  {{- $volume := print $mount.name "-" $number }}
  {{- $folder := print $tenant "/" $source.name }}
  {{- $collected = append $collected $folder }}
  {{- $sidecarMounts = append $sidecarMounts (dict "name" $volume "mountPath" (print "/etc/engram/rule-sources/" $folder)) }}
  - {name: {{ $volume }}, configMap: {{ toJson $source }}}
  {{- end }}
  {{- end }}
  {{- end }}
mounts: {{ toJson $mounts }}
{{- if $collected }}
sidecars:
  - name: collect-rules
    {{- include "engram.containerSettings" . | nindent 4 }}
    command: [bash, -c, {{ .root.Files.Get "files/collect-rules" | toJson }}, collect-rules]
    args: {{ toJson $collected }}
    workingDir: /etc/engram
    startupProbe:
      exec:
        command: [test, -e, "/etc/engram/rules/{{ first $collected | dir }}/.collected"]
      periodSeconds: 1
      timeoutSeconds: 5
      failureThreshold: 120
    resources:
      requests: {cpu: 5m, memory: 16Mi}
      limits: {memory: 64Mi}
    volumeMounts: {{ toJson $sidecarMounts }}
{{- end }}
{{- end }}
