{{/* Command and arguments of a server. Takes root and role, for ingesters zone, and perhaps lacksCertificate. */}}
{{- define "engram.commandLine" -}}
{{- $isSingle := eq .role "single" -}}
command:
  {{- with and (eq .role "querier") (include "engram.zoneCases" .root) }}
  - bash
  - -c
  - {{ printf `case $ENGRAM_RING_ZONE in %sesac; exec "$0" "$@"` . | quote }}
  {{- end }}
  - {{ ternary "engram" (print "engram-" .role) $isSingle }}
args:
  - --config=/etc/engram/config/engram.yaml
  - --http-listen=:{{ include "engram.port" .role }}
  {{- if include "engram.ruleTenants" . | fromYamlArray }}
  - --rules-directory=/etc/engram/rules
  {{- end }}
  {{- if not (or $isSingle .lacksCertificate) }}
  - --rpc-tls-certificate-file=/etc/engram/tls/tls.crt
  - --rpc-tls-key-file=/etc/engram/tls/tls.key
  - --rpc-tls-trust-roots-file=/etc/engram/tls/ca.crt
  {{- if ne .role "ingester" }}
  - --rpc-tls-server-name={{ include "engram.tlsName" . }}
  {{- end }}
  {{- else if not $isSingle }}
  - --rpc-plaintext=true
  {{- end }}
  {{- if eq .role "ingester" }}
  - --ring-zone={{ .zone.name }}
  {{- /* The brackets suit both address families. */}}
  - --ring-advertise=[$(POD_IP)]:9021
  {{- end }}
  {{- if and (eq .role "querier") (eq .root.Values.istio.mode "sidecar") }}
  - --querier-rpc-listen=:9021
  {{- end }}
{{- end }}

{{/* The branches of a shell's `case` that turn a zone of nodes into the zone of its ingesters, if their names differ. */}}
{{- define "engram.zoneCases" -}}
{{- range .Values.ingester.zones -}}
  {{- $ofNodes := dig "nodeSelector" "topology.kubernetes.io/zone" .name . -}}
  {{- if ne $ofNodes .name -}}
    {{- printf "'%s') ENGRAM_RING_ZONE=%s ;; " $ofNodes .name -}}
  {{- end -}}
{{- end -}}
{{- end }}
