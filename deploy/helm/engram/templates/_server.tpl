{{/* The configuration file of all processes. */}}
{{- define "engram.config" -}}
{{- $config := .Values.config | default dict | deepCopy -}}
{{- if and (eq .Values.istio.mode "sidecar") (dig "auth" "meshIdentities" nil $config) -}}
  {{- /* The addresses from which a sidecar connects. */ -}}
  {{- $_ := merge $config (dict "auth" (dict "meshProxies" (list "127.0.0.6" "::6"))) -}}
{{- end -}}
{{- merge $config (dict "limits" (dict "overridesFile" "/etc/engram/overrides/overrides.yaml")) | toYaml -}}
{{- end }}

{{/*
The pod template of a server. Takes root and role, and for ingesters zone.
Only the configuration has a checksum: overrides, rules and certificates are read again when they change.
*/}}
{{- define "engram.server" -}}
{{- $values := .root.Values -}}
{{- $name := include "engram.name" .root -}}
{{- $port := include "engram.port" .role -}}
{{- $isSingle := eq .role "single" -}}
{{- $isIngester := eq .role "ingester" -}}
{{- $rules := include "engram.rules" . | fromYaml -}}
{{- $annotations := dict "checksum/config" (include "engram.config" .root | sha256sum) -}}
{{- if and (ne $values.istio.mode "none") (not $values.serviceMonitor.enabled) (ne (include "engram.authMode" .root) "token") -}}
  {{- /* The Prometheus of Istio finds pods by these. */ -}}
  {{- $_ := merge $annotations (dict "prometheus.io/scrape" "true" "prometheus.io/port" $port "prometheus.io/path" "/metrics") -}}
{{- end -}}
metadata:
  {{- include "engram.podMetadata" (set (omit .) "annotations" $annotations) | nindent 2 }}
spec:
  {{- include "engram.podSettings" (set (omit .) "sidecars" $rules.sidecars) | nindent 2 }}
  {{- if $isIngester }}
  terminationGracePeriodSeconds: {{ int64 $values.ingester.terminationGracePeriodSeconds }}
  {{- else if $isSingle }}
  terminationGracePeriodSeconds: 1200
  {{- else }}
  {{- /* The longest http.drainDelay, and 35 s for the last requests. */}}
  terminationGracePeriodSeconds: 335
  {{- end }}
  containers:
    - name: engram
      {{- include "engram.containerSettings" . | nindent 6 }}
      {{- include "engram.commandLine" . | nindent 6 }}
      {{- include "engram.env" . | nindent 6 }}
      ports:
        - {name: http, containerPort: {{ $port }}}
        {{- if $isIngester }}
        - {name: tcp-rpc, containerPort: 9021}
        {{- end }}
      startupProbe:
        httpGet: {path: /live, port: http}
        periodSeconds: 1
        timeoutSeconds: 5
        failureThreshold: 1200
      {{- /* Never /ready: a long replay of the log would be restarted for ever. */}}
      livenessProbe:
        httpGet: {path: /live, port: http}
        periodSeconds: 20
        timeoutSeconds: 10
        failureThreshold: 6
      readinessProbe:
        httpGet: {path: /ready, port: http}
        periodSeconds: 3
        timeoutSeconds: 5
      {{- if $isIngester }}
      lifecycle:
        preStop:
          exec:
            command:
              - bash
              - /etc/engram/config/wait-to-leave
              - {{ quote .zone.name }}
              - "{{ $name }}-ingester"
              {{- range $values.ingester.zones }}
              - {{ quote .name }}
              {{- end }}
      {{- end }}
      resources:
        {{- toYaml (get $values .role).resources | nindent 8 }}
      volumeMounts:
        - {name: data, mountPath: /var/lib/engram}
        - {name: config, mountPath: /etc/engram/config, readOnly: true}
        - {name: overrides, mountPath: /etc/engram/overrides, readOnly: true}
        {{- if not $isSingle }}
        - {name: tls, mountPath: /etc/engram/tls, readOnly: true}
        {{- end }}
        {{- with $rules.mounts }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- include "engram.mounts" . | nindent 8 }}
  volumes:
    {{- if not (or $isSingle $isIngester) }}
    - {name: data, emptyDir: {}}
    {{- else if and $isSingle $values.single.existingClaim }}
    - name: data
      persistentVolumeClaim: {claimName: {{ quote $values.single.existingClaim }}}
    {{- end }}
    - name: config
      configMap: {name: {{ quote $name }}}
    - name: overrides
      configMap: {name: {{ $values.overridesConfigMap | default (print $name "-overrides") | quote }}}
    {{- if not $isSingle }}
    - name: tls
      secret: {secretName: {{ $values.tls.secret | default (print $name "-tls") | quote }}, defaultMode: 288}
    {{- end }}
    {{- with $rules.volumes }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
    {{- include "engram.volumes" . | nindent 4 }}
{{- end }}

{{/* The claim of a StatefulSet. Takes root and role. Kubernetes refuses any change of it. */}}
{{- define "engram.claim" -}}
{{- $storage := (get .root.Values .role).storage -}}
- metadata:
    name: data
  spec:
    accessModes: [ReadWriteOnce]
    {{- with $storage.className }}
    storageClassName: {{ quote . }}
    {{- end }}
    resources:
      requests: {storage: {{ quote $storage.size }}}
{{- end }}

{{/*
The number of pods of a workload. Takes root, kind, name and wanted, which is the value `replicas`.

While the value is the same as at the last upgrade, the workload keeps its number, so that `kubectl scale` is not undone.
A new value is applied, unless another program has set the number: Helm 4 would then fail half way with a conflict.
*/}}
{{- define "engram.replicas" -}}
{{- $wanted := int .wanted -}}
{{- $live := lookup "apps/v1" .kind .root.Release.Namespace .name -}}
{{- $count := dig "spec" "replicas" $wanted $live | int -}}
{{- if ne (dig "metadata" "annotations" "engram/replicas-value" "" $live) (toString $wanted) -}}
  {{- range dig "metadata" "managedFields" list $live -}}
    {{- if and (ne $count $wanted) (ne .manager "helm") (hasKey (dig "fieldsV1" "f:spec" dict .) "f:replicas") -}}
      {{- fail (printf "%s has scaled %s to %d, and the values ask for %d. Keep the value, or run first: kubectl -n %s scale %s/%s --replicas=%d" .manager $.name $count $wanted $.root.Release.Namespace (lower $.kind) $.name $wanted) -}}
    {{- end -}}
  {{- end -}}
  {{- $count = $wanted -}}
{{- end -}}
{{- $count -}}
{{- end }}

{{/*
Size and class of the claim, for an annotation. Takes root, role, and the name of the StatefulSet.
A change is refused here, because Kubernetes would refuse it only after Helm has changed other objects.
*/}}
{{- define "engram.storage" -}}
{{- $storage := (get .root.Values .role).storage -}}
{{- $wanted := list $storage.size $storage.className | compact | join " " -}}
{{- with (get .root.Values .role).existingClaim -}}
  {{- $wanted = print "the claim " . -}}
{{- end -}}
{{- $live := lookup "apps/v1" "StatefulSet" .root.Release.Namespace .name | dig "metadata" "annotations" "engram/storage-value" $wanted -}}
{{- if ne $live $wanted -}}
  {{- fail (printf "%s.storage of %s is %s, and Kubernetes cannot change it to %s; docs/operation/kubernetes.md says how volumes grow" .role .name $live $wanted) -}}
{{- end -}}
{{- $wanted -}}
{{- end }}

{{/* Where the certificate comes from, for an annotation. */}}
{{- define "engram.tlsSource" -}}
{{- if .Values.tls.secret -}}
secret/{{ .Values.tls.secret }}
{{- else -}}
{{ ternary "cert-manager" "helm" (eq .Values.tls.certManager true) }}
{{- end -}}
{{- end }}

{{/* The name in the certificate of ingesters. It is not in DNS. */}}
{{- define "engram.tlsName" -}}
ingester.engram.internal
{{- end }}
