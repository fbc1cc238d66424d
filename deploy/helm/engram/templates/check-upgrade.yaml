{{- if .Release.IsUpgrade }}
{{- $name := print (include "engram.name" .) "-check" }}
{{- $role := dict "root" . "role" "check" "suffix" "check" }}
{{- $hook := dict "helm.sh/hook" "pre-upgrade" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
{{- /* The ConfigMaps of the release still have the old values. */}}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "engram.metadata" $role | nindent 2 }}
  annotations:
    {{- toYaml $hook | nindent 4 }}
    helm.sh/hook-weight: "-1"
data:
  engram.yaml: |
    {{- include "engram.config" . | nindent 4 }}
  overrides.yaml: |
    {{- dict "overrides" (.Values.overrides | default dict) | toYaml | nindent 4 }}
  {{- range $tenant, $groups := .Values.rules }}
  "rules-{{ $tenant }}.yml": |
    {{- dict "groups" $groups | toYaml | nindent 4 }}
  {{- end }}
{{- $isCluster := not (empty .Values.database.secret) }}
{{- $certificate := .Values.tls.secret | default (print (include "engram.name" .) "-tls") }}
{{- /* An upgrade from one pod to a cluster makes the certificate only after this check. */}}
{{- $lacksCertificate := and $isCluster (not .Values.tls.secret) (not (lookup "v1" "Secret" .Release.Namespace $certificate)) }}
{{- /* Each role has its own variables and volumes, and so its own Job. */}}
{{- range ternary (list "distributor" "ingester" "querier") (list "single") $isCluster }}
{{- $role := dict "root" $ "role" . "hook" "check" "suffix" (print "check-" .) }}
{{- $server := dict "root" $ "role" . "zone" (first $.Values.ingester.zones) "lacksCertificate" $lacksCertificate }}
{{- $commandLine := include "engram.commandLine" $server | fromYaml }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "engram.metadata" $role | nindent 2 }}
  annotations:
    {{- toYaml $hook | nindent 4 }}
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  {{- /* Less than the five minutes for which Helm waits. */}}
  activeDeadlineSeconds: 240
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      {{- include "engram.podMetadata" $role | nindent 6 }}
    spec:
      {{- include "engram.podSettings" $role | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: check
          {{- include "engram.containerSettings" $role | nindent 10 }}
          command:
            - bash
            - -c
            - {{ $.Files.Get "files/check-upgrade" | toJson }}
            - check-upgrade
          args:
            {{- concat $commandLine.command $commandLine.args | toYaml | nindent 12 }}
          {{- include "engram.env" $role | nindent 10 }}
          resources:
            requests: {cpu: 50m, memory: 64Mi}
            {{- /* Some defaults follow the limit, and can contradict other keys. */}}
            {{- with dig . "resources" "limits" "memory" "" $.Values.AsMap }}
            limits: {memory: {{ toJson . }}}
            {{- end }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/engram}
            - {name: config, mountPath: /etc/engram/config, readOnly: true}
            - {name: overrides, mountPath: /etc/engram/overrides, readOnly: true}
            {{- if $isCluster }}
            - {name: tls, mountPath: /etc/engram/tls, readOnly: true}
            {{- end }}
            {{- include "engram.mounts" $role | nindent 12 }}
      volumes:
        - {name: data, emptyDir: {}}
        - name: config
          configMap: {name: {{ quote $name }}}
        - name: overrides
          configMap: {name: {{ $.Values.overridesConfigMap | default $name | quote }}}
        {{- if $isCluster }}
        - name: tls
          secret: {secretName: {{ quote $certificate }}, defaultMode: 288, optional: true}
        {{- end }}
        {{- include "engram.volumes" $role | nindent 8 }}
{{- end }}
{{- end }}
