{{/*
The parts of a pod. Each takes root and role, and for ingesters zone.
The pod of a hook also takes hook: `check` with the role that it checks, or `test` with the role `test`.
*/}}

{{/* The value `pod`, with that of the role on top. */}}
{{- define "engram.podValues" -}}
{{- $empty := dict "labels" dict "annotations" dict "nodeSelector" dict -}}
{{- $own := dig .role "pod" dict .root.Values.AsMap -}}
{{- mergeOverwrite $empty (.root.Values.pod | default dict | deepCopy) (deepCopy $own) | toYaml -}}
{{- end }}

{{/* Labels and annotations. Also takes annotations of the caller. */}}
{{- define "engram.podMetadata" -}}
{{- $pod := include "engram.podValues" . | fromYaml -}}
{{- $labels := dict -}}
{{- $annotations := .annotations | default dict -}}
{{- if eq .root.Values.istio.mode "sidecar" -}}
  {{- /* A native sidecar starts before Engram and ends after it, so that the last flush reaches the database. */ -}}
  {{- $_ := set $labels "sidecar.istio.io/inject" "true" -}}
  {{- $_ := set $annotations "sidecar.istio.io/nativeSidecar" "true" -}}
{{- else if eq .root.Values.istio.mode "ambient" -}}
  {{- $_ := set $labels "istio.io/dataplane-mode" "ambient" -}}
{{- end -}}
labels:
  {{- mergeOverwrite $labels $pod.labels (include "engram.selector" . | fromYaml) | toYaml | nindent 2 }}
{{- with mergeOverwrite $annotations $pod.annotations }}
annotations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{/* What the specifications of all pods have in common. Also takes sidecars of the caller, and sharesVolume. */}}
{{- define "engram.podSettings" -}}
{{- $pod := include "engram.podValues" . | fromYaml -}}
serviceAccountName: {{ include "engram.serviceAccount" . | quote }}
automountServiceAccountToken: {{ .root.Values.serviceAccount.mountToken }}
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  seccompProfile: {type: RuntimeDefault}
  {{- with $pod.user }}
  runAsUser: {{ int64 . }}
  runAsGroup: {{ int64 . }}
  fsGroup: {{ int64 . }}
  {{- end }}
  fsGroupChangePolicy: OnRootMismatch
{{- with .root.Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- with $pod.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
{{- with mergeOverwrite $pod.nodeSelector (dig "zone" "nodeSelector" dict .) }}
nodeSelector:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with $pod.tolerations }}
tolerations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with concat ($pod.sidecars | default list) (.sidecars | default list) }}
{{- /* Native sidecars outlive the last flush, and let the pod of a hook end. */}}
initContainers:
  {{- range . }}
  {{- set . "restartPolicy" "Always" | list | toYaml | nindent 2 }}
  {{- end }}
{{- end }}
{{- include "engram.placement" . }}
{{- end }}

{{/* The name of the pod's service account. */}}
{{- define "engram.serviceAccount" -}}
{{- $own := include "engram.name" .root -}}
{{- if .root.Values.serviceAccount.name -}}
  {{- .root.Values.serviceAccount.name -}}
{{- else if and (eq (.hook | default "") "check") (not (lookup "v1" "ServiceAccount" .root.Release.Namespace $own)) -}}
  {{- /* An upgrade that returns to the chart's account makes it only after the check. */ -}}
  default
{{- else -}}
  {{- $own -}}
{{- end -}}
{{- end }}

{{/* What all containers have in common. */}}
{{- define "engram.containerSettings" -}}
image: {{ include "engram.image" .root | quote }}
imagePullPolicy: {{ .root.Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{/* The value `objects` for the roles that use the bucket; the others do not get its keys. */}}
{{- define "engram.objects" -}}
{{- ternary .root.Values.objects dict (has .role (list "single" "querier")) | toYaml -}}
{{- end }}

{{/* The variables of a container. One of the user replaces ours, because Helm 4 cannot apply a name twice. */}}
{{- define "engram.env" -}}
{{- $pod := include "engram.podValues" . | fromYaml -}}
{{- $replaced := dict -}}
{{- range $pod.env -}}
  {{- $_ := set $replaced .name true -}}
{{- end -}}
env:
  {{- range include "engram.ownVariables" . | fromYamlArray }}
  {{- if not (hasKey $replaced .name) }}
  {{- list . | toYaml | nindent 2 }}
  {{- end }}
  {{- end }}
  {{- with $pod.env }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- with $pod.envFrom }}
envFrom:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{/* The variables that the chart sets. Commands of `engram` in the pod use them too. */}}
{{- define "engram.ownVariables" -}}
- {name: ENGRAM_DATA_DIRECTORY, value: /var/lib/engram}
- {name: XDG_CACHE_HOME, value: /tmp/cache}
{{- if eq .role "ingester" }}
- name: POD_IP
  valueFrom:
    fieldRef: {fieldPath: status.podIP}
{{- else if eq .role "querier" }}
{{- /* Kubernetes copies this label from the node since version 1.35. Without it, the variable is empty. */}}
- name: ENGRAM_RING_ZONE
  valueFrom:
    fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}
{{- end }}
{{- with .root.Values.database }}
{{- if .secret }}
- {name: ENGRAM_STORE_URL_FILE, value: /etc/engram/database-login/url}
{{- end }}
{{- if .passwordSecret }}
- {name: ENGRAM_STORE_PASSWORD_FILE, value: /etc/engram/database-login/password}
{{- end }}
{{- if .caSecret }}
- {name: PGSSLMODE, value: verify-full}
- {name: PGSSLROOTCERT, value: /etc/engram/database/ca.crt}
{{- end }}
{{- end }}
{{- $objects := include "engram.objects" . | fromYaml }}
{{- with $objects.url }}
- {name: ENGRAM_STORE_OBJECTS, value: {{ quote . }}}
{{- end }}
{{- with $objects.endpoint }}
- {name: ENGRAM_OBJECTS_ENDPOINT, value: {{ quote . }}}
{{- end }}
{{- with $objects.region }}
- {name: ENGRAM_OBJECTS_REGION, value: {{ quote . }}}
{{- end }}
{{- if $objects.secret }}
- {name: ENGRAM_OBJECTS_ACCESS_KEY_ID_FILE, value: /etc/engram/objects/id}
- {name: ENGRAM_OBJECTS_SECRET_ACCESS_KEY_FILE, value: /etc/engram/objects/secret}
{{- end }}
{{- if $objects.caSecret }}
- {name: ENGRAM_OBJECTS_TLS_TRUST_ROOTS_FILE, value: /etc/engram/objects/ca.crt}
{{- end }}
{{- end }}

{{/* Mounts of the Secrets of the database and the bucket, and those of the user. */}}
{{- define "engram.mounts" -}}
- {name: tmp, mountPath: /tmp}
{{- if .root.Values.database.secret }}
- {name: database-login, mountPath: /etc/engram/database-login, readOnly: true}
{{- end }}
{{- if .root.Values.database.caSecret }}
- {name: database, mountPath: /etc/engram/database, readOnly: true}
{{- end }}
{{- $objects := include "engram.objects" . | fromYaml }}
{{- if or $objects.secret $objects.caSecret }}
- {name: objects, mountPath: /etc/engram/objects, readOnly: true}
{{- end }}
{{- with (include "engram.podValues" . | fromYaml).volumeMounts }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{/* The volumes for engram.mounts. */}}
{{- define "engram.volumes" -}}
- {name: tmp, emptyDir: {}}
{{- $database := .root.Values.database }}
{{- if $database.secret }}
- name: database-login
  projected:
    defaultMode: 288
    sources:
      - secret:
          name: {{ quote $database.secret }}
          items: [{key: {{ quote $database.key }}, path: url}]
      {{- with $database.passwordSecret }}
      - secret:
          name: {{ quote . }}
          items: [{key: {{ $database.passwordKey | default "password" | quote }}, path: password}]
      {{- end }}
{{- end }}
{{- with .root.Values.database.caSecret }}
- name: database
  secret:
    secretName: {{ quote . }}
    items: [{key: ca.crt, path: ca.crt}]
{{- end }}
{{- $objects := include "engram.objects" . | fromYaml }}
{{- if or $objects.secret $objects.caSecret }}
- name: objects
  projected:
    defaultMode: 288
    sources:
      {{- with $objects.secret }}
      - secret:
          name: {{ quote . }}
          items: [{key: {{ quote $objects.idKey }}, path: id}, {key: {{ quote $objects.secretKey }}, path: secret}]
      {{- end }}
      {{- with $objects.caSecret }}
      - secret:
          name: {{ quote . }}
          items: [{key: ca.crt, path: ca.crt}]
      {{- end }}
{{- end }}
{{- with (include "engram.podValues" . | fromYaml).volumes }}
{{ toYaml . }}
{{- end }}
{{- end }}
