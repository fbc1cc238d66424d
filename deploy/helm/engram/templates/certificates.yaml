{{- $name := include "engram.name" . }}
{{- $tlsName := include "engram.tlsName" . }}
{{- if .Values.tls.certManager }}
{{- /* An authority of its own, because anyone with one of its certificates can read and write every tenant. */}}
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  {{- include "engram.metadata" (dict "root" . "suffix" "self-signed") | nindent 2 }}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "engram.metadata" (dict "root" . "suffix" "authority") | nindent 2 }}
spec:
  isCA: true
  commonName: engram-authority
  secretName: "{{ $name }}-authority"
  duration: 87600h
  {{- /* With the same key, certificates from before a renewal stay valid. */}}
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Never}
  issuerRef: {kind: Issuer, name: "{{ $name }}-self-signed"}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  {{- include "engram.metadata" (dict "root" . "suffix" "authority") | nindent 2 }}
spec:
  ca: {secretName: "{{ $name }}-authority"}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "engram.metadata" (dict "root" . "suffix" "tls") | nindent 2 }}
spec:
  commonName: engram
  dnsNames: [{{ $tlsName }}]
  usages: [digital signature, server auth, client auth]
  secretName: "{{ $name }}-tls"
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Always}
  issuerRef: {kind: Issuer, name: "{{ $name }}-authority"}
{{- else if and .Values.database.secret (not .Values.tls.secret) }}
{{- $data := (lookup "v1" "Secret" .Release.Namespace (print $name "-tls")).data }}
{{- if not $data }}
  {{- /* The key of the authority is not kept, so nobody can make another certificate. */}}
  {{- $authority := genCA "engram-authority" 3650 }}
  {{- $certificate := genSignedCert "engram" nil (list $tlsName) 3650 $authority }}
  {{- $data = dict "ca.crt" (b64enc $authority.Cert) "tls.crt" (b64enc $certificate.Cert) "tls.key" (b64enc $certificate.Key) }}
{{- end }}
apiVersion: v1
kind: Secret
metadata:
  {{- include "engram.metadata" (dict "root" . "suffix" "tls") | nindent 2 }}
  annotations:
    engram/warning: >-
      Only `helm upgrade` keeps this certificate. `helm template` and Argo CD make a new one each time, which breaks
      calls between pods during a rollout. With them, set tls.certManager=true, or set tls.secret to a copy of this Secret.
type: kubernetes.io/tls
data:
  {{- toYaml $data | nindent 2 }}
{{- end }}
