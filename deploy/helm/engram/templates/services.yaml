{{- range ternary (list "single") (list "distributor" "querier") (empty .Values.database.secret) }}
{{- $role := dict "root" $ "role" . "suffix" (ternary "" . (eq . "single")) }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "engram.metadata" $role | nindent 2 }}
  {{- with $.Values.service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ $.Values.service.type }}
  selector:
    {{- include "engram.selector" $role | nindent 4 }}
  ports:
    {{- $takesWrites := ne . "querier" }}
    {{- /* Both ports lead to one port of the pod, for which a sidecar uses only one protocol. gRPC needs HTTP/2. */}}
    {{- $protocol := ternary "kubernetes.io/h2c" "http" (and $takesWrites (eq $.Values.istio.mode "sidecar")) }}
    - {name: http, port: {{ include "engram.port" . }}, targetPort: http, appProtocol: {{ $protocol }}}
    {{- if $takesWrites }}
    - {name: grpc, port: {{ (include "engram.entrances" $ | fromYaml).grpc.port }}, targetPort: http, appProtocol: kubernetes.io/h2c}
    {{- end }}
{{- end }}
{{- if .Values.database.secret }}
{{- $role := dict "root" . "role" "ingester" "suffix" "ingester" }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "engram.metadata" $role | nindent 2 }}
spec:
  clusterIP: None
  {{- /* A mesh passes calls only to listed pods. An ingester takes writes before it is ready, and reads while it leaves. */}}
  publishNotReadyAddresses: true
  selector:
    {{- include "engram.selector" $role | nindent 4 }}
  ports:
    - {name: http, port: {{ include "engram.port" "ingester" }}, targetPort: http, appProtocol: http}
    {{- /* Each call is for one chosen pod, and has its own TLS: no proxy may balance or read it. */}}
    - {name: tcp-rpc, port: 9021, targetPort: tcp-rpc, appProtocol: tcp}
{{- if eq .Values.istio.mode "sidecar" }}
{{- $role := dict "root" . "role" "querier" "suffix" "querier-rpc" }}
---
{{- /* A sidecar passes calls between queriers only to a port that a service has. */}}
apiVersion: v1
kind: Service
metadata:
  {{- include "engram.metadata" $role | nindent 2 }}
spec:
  clusterIP: None
  selector:
    {{- include "engram.selector" $role | nindent 4 }}
  ports:
    - {name: tcp-rpc, port: 9021, appProtocol: tcp}
{{- end }}
{{- end }}
