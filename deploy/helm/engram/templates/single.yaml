{{- if not .Values.database.secret }}
{{- $role := dict "root" . "role" "single" }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "engram.metadata" $role | nindent 2 }}
  annotations:
    engram/storage-value: {{ include "engram.storage" (dict "root" . "role" "single" "name" (include "engram.name" .)) | quote }}
spec:
  replicas: 1
  serviceName: {{ include "engram.name" . | quote }}
  {{- /* With OrderedReady, an upgrade would not replace a pod that cannot start. */}}
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "engram.selector" $role | nindent 6 }}
  template:
    {{- include "engram.server" $role | nindent 4 }}
  {{- if not .Values.single.existingClaim }}
  volumeClaimTemplates:
    {{- include "engram.claim" $role | nindent 4 }}
  {{- end }}
{{- end }}
