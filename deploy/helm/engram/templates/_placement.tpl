{{/* Affinity and spread: the chart's for the role, with the value `pod.affinity` on top. */}}
{{- define "engram.placement" -}}
{{- $affinity := (include "engram.podValues" . | fromYaml).affinity | default dict -}}
{{- $placement := dict -}}
{{- if .hook -}}
  {{- /* A rule that keeps servers apart could leave no node for a hook. */ -}}
  {{- $affinity = pick $affinity "nodeAffinity" -}}
  {{- if .sharesVolume -}}
    {{- $placement = include "engram.besideSingle" . | fromYaml -}}
  {{- end -}}
{{- else if eq .role "ingester" -}}
  {{- $placement = include "engram.zonePlacement" . | fromYaml -}}
{{- else if ne .role "single" -}}
  {{- $placement = include "engram.spread" . | fromYaml -}}
{{- end -}}
{{- with $affinity -}}
  {{- $placement = mergeOverwrite $placement (dict "affinity" .) -}}
{{- end -}}
{{- with $placement -}}
  {{- toYaml . | nindent 0 -}}
{{- end -}}
{{- end }}

{{/*
Keeps the ingesters of one zone together and those of different zones apart, whatever the zones of the nodes are called.
These are only preferences, so that a cluster with fewer zones or nodes runs them too.
*/}}
{{- define "engram.zonePlacement" -}}
affinity:
  podAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
      - weight: 20
        podAffinityTerm:
          topologyKey: topology.kubernetes.io/zone
          labelSelector:
            matchLabels:
              {{- include "engram.selector" . | nindent 14 }}
  podAntiAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
      {{- range list "topology.kubernetes.io/zone" "kubernetes.io/hostname" }}
      - weight: 100
        podAffinityTerm:
          topologyKey: {{ . }}
          labelSelector:
            matchLabels:
              {{- include "engram.selector" (omit $ "zone") | nindent 14 }}
            matchExpressions: [{key: zone, operator: NotIn, values: [{{ quote $.zone.name }}]}]
      {{- end }}
{{- /* The large skew makes this weaker than the affinity. It replaces the scheduler's default, which spreads over zones. */}}
topologySpreadConstraints:
  - topologyKey: kubernetes.io/hostname
    maxSkew: 10
    whenUnsatisfiable: ScheduleAnyway
    labelSelector:
      matchLabels:
        {{- include "engram.selector" . | nindent 8 }}
{{- end }}

{{/*
Spreads the pods of a role over zones and nodes.
A second constraint would not do for nodes: the scheduler ignores all constraints if the nodes have no zones.
*/}}
{{- define "engram.spread" -}}
topologySpreadConstraints:
  - topologyKey: topology.kubernetes.io/zone
    maxSkew: 1
    whenUnsatisfiable: ScheduleAnyway
    matchLabelKeys: [pod-template-hash]
    labelSelector:
      matchLabels:
        {{- include "engram.selector" . | nindent 8 }}
affinity:
  podAntiAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
      - weight: 100
        podAffinityTerm:
          topologyKey: kubernetes.io/hostname
          labelSelector:
            matchLabels:
              {{- include "engram.selector" . | nindent 14 }}
{{- end }}

{{/* Puts a pod on the node of the single pod. */}}
{{- define "engram.besideSingle" -}}
affinity:
  podAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      - topologyKey: kubernetes.io/hostname
        labelSelector:
          matchLabels:
            {{- include "engram.selector" (dict "root" .root "role" "single") | nindent 12 }}
{{- end }}
