{{- if .Values.networkPolicy.enabled }}
{{- $istio := .Values.istio.mode }}
{{- range ternary (list "single") (list "distributor" "ingester" "querier") (empty .Values.database.secret) }}
{{- $role := dict "root" $ "role" . "suffix" (ternary "" . (eq . "single")) }}
{{- $port := include "engram.port" . }}
{{- $peers := $.Values.networkPolicy.monitoring }}
{{- if ne . "ingester" }}
  {{- $peers = concat $.Values.networkPolicy.clients $peers }}
{{- end }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "engram.metadata" $role | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "engram.selector" $role | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        {{- /* For `helm test` and `engram doctor`. It also keeps the list from being empty, which would admit everyone. */}}
        - podSelector:
            matchLabels:
              {{- include "engram.releaseSelector" $ | nindent 14 }}
        {{- with $peers }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      ports:
        - port: {{ $port }}
        {{- if eq $istio "ambient" }}
        {{- /* The tunnel, which carries the connections to all ports. */}}
        - port: 15008
        {{- else if eq $istio "sidecar" }}
        {{- /* The metrics of the sidecar. */}}
        - port: 15020
        - port: 15090
        {{- end }}
    {{- if eq . "ingester" }}
    - from:
        - podSelector:
            matchLabels:
              {{- include "engram.releaseSelector" $ | nindent 14 }}
            matchExpressions: [{key: app.kubernetes.io/component, operator: In, values: [distributor, querier]}]
      ports:
        - port: 9021
    {{- else if eq . "querier" }}
    {{- /* Queriers share large queries, on a port that each chooses. */}}
    - from:
        - podSelector:
            matchLabels:
              {{- include "engram.selector" $role | nindent 14 }}
    {{- end }}
    {{- if eq $istio "ambient" }}
    {{- /* Istio gives the probes of the kubelet these addresses. */}}
    - from:
        - ipBlock: {cidr: 169.254.7.127/32}
        - ipBlock: {cidr: "fd16:9254:7127:1337:ffff:ffff:ffff:ffff/128"}
      ports:
        - port: {{ $port }}
    {{- end }}
{{- end }}
{{- end }}
