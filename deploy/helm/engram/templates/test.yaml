{{- $role := dict "root" . "role" "test" "hook" "test" "suffix" "test" }}
{{- $entrances := include "engram.entrances" . | fromYaml }}
{{- $mode := include "engram.authMode" . }}
{{- /* A token is made in the store. SQLite is on the volume of the one pod, which only pods on the same node can share. */}}
{{- $sharesVolume := and (eq $mode "token") (not .Values.database.secret) }}
{{- $hook := dict "helm.sh/hook" "test" "helm.sh/hook-delete-policy" "before-hook-creation" }}
{{- $metadata := include "engram.podMetadata" (set (omit $role) "annotations" $hook) | fromYaml }}
apiVersion: v1
kind: Pod
metadata:
  {{- include "engram.metadata" $role | fromYaml | merge $metadata | toYaml | nindent 2 }}
spec:
  {{- include "engram.podSettings" (set (omit $role) "sharesVolume" $sharesVolume) | nindent 2 }}
  restartPolicy: Never
  containers:
    - name: test
      {{- include "engram.containerSettings" $role | nindent 6 }}
      command:
        - bash
        - -c
        - {{ .Files.Get "files/write-and-read" | toJson }}
        - write-and-read
        - http://{{ $entrances.write.name }}:{{ $entrances.write.port }}
        - http://{{ $entrances.query.name }}:{{ $entrances.query.port }}
        - {{ quote $mode }}
      {{- include "engram.env" $role | nindent 6 }}
      resources:
        requests: {cpu: 50m}
        limits: {memory: 256Mi}
      volumeMounts:
        - {name: data, mountPath: /var/lib/engram}
        {{- include "engram.mounts" $role | nindent 8 }}
  volumes:
    {{- if $sharesVolume }}
    - name: data
      persistentVolumeClaim: {claimName: {{ .Values.single.existingClaim | default (printf "data-%s-0" (include "engram.name" .)) | quote }}}
    {{- else }}
    - {name: data, emptyDir: {}}
    {{- end }}
    {{- include "engram.volumes" $role | nindent 4 }}
