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
            - {{ .Files.Get "files/check-upgrade" | toJson }}
            - check-upgrade
            - {{ ternary "engram" "engram-querier" (empty .Values.database.secret) }}
          {{- include "engram.env" $role | nindent 10 }}
          resources:
            requests: {cpu: 50m}
            limits: {memory: 256Mi}
          volumeMounts:
            - {name: data, mountPath: /var/lib/engram}
            - {name: config, mountPath: /etc/engram/config, readOnly: true}
            - {name: overrides, mountPath: /etc/engram/overrides, readOnly: true}
            {{- include "engram.mounts" $role | nindent 12 }}
      volumes:
        - {name: data, emptyDir: {}}
        - name: config
          configMap: {name: {{ quote $name }}}
        - name: overrides
          configMap: {name: {{ .Values.overridesConfigMap | default $name | quote }}}
        {{- include "engram.volumes" $role | nindent 8 }}
{{- end }}
