{{- if .Values.ingress.enabled }}
{{- $values := .Values.ingress }}
{{- $entrances := include "engram.entrances" . | fromYaml }}
{{- $paths := include "engram.paths" . | fromYaml }}
{{- $ingresses := list (dict "paths" $paths "annotations" $values.annotations) }}
{{- with $values.grpcAnnotations }}
  {{- /* It inherits the annotations, since they may check clients. Only one Ingress can own the certificate. */}}
  {{- $inherited := omit ($values.annotations | default dict) "cert-manager.io/issuer" "cert-manager.io/cluster-issuer" "kubernetes.io/tls-acme" }}
  {{- $ingresses = list
    (dict "paths" (omit $paths "grpc") "annotations" $values.annotations)
    (dict "paths" (pick $paths "grpc") "annotations" (mergeOverwrite $inherited .) "suffix" "grpc") }}
{{- end }}
{{- range $ingresses }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  {{- include "engram.metadata" (dict "root" $ "suffix" .suffix) | nindent 2 }}
  {{- with .annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with $values.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  {{- with $values.tlsSecret }}
  tls:
    - secretName: {{ quote . }}
      hosts: {{ list $values.host | compact | toJson }}
  {{- end }}
  rules:
    - host: {{ quote $values.host }}
      http:
        paths:
          {{- range $use, $prefixes := .paths }}
          {{- $service := get $entrances $use }}
          {{- range $prefixes }}
          - path: {{ . }}
            {{- /* ingress-nginx refuses a dot in paths of the other types. */}}
            pathType: {{ ternary "ImplementationSpecific" "Prefix" (contains "." .) }}
            backend:
              service: {name: {{ quote $service.name }}, port: {name: {{ ternary "grpc" "http" (eq $use "grpc") }}}}
          {{- end }}
          {{- end }}
{{- end }}
{{- end }}
