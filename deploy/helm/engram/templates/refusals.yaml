{{- /* Values that contradict each other, which the schema cannot say in plain words. */ -}}
{{- $setByChart := dict
  "http" (list "listen" "tlsCertificateFile" "tlsKeyFile" "tlsTrustRootsFile")
  "rpc" (list "listen" "tlsCertificateFile" "tlsKeyFile" "tlsTrustRootsFile" "tlsServerName")
  "data" (list "directory")
  "store" (list "url" "urlFile" "passwordFile")
  "ring" (list "instanceID" "zone" "advertise")
  "limits" (list "overridesFile")
  "rules" (list "directory") -}}
{{- range $section, $keys := $setByChart -}}
  {{- range $keys -}}
    {{- if hasKey (get ($.Values.config | default dict) $section | default dict) . -}}
      {{- fail (printf "config.%s.%s cannot be set: the chart decides addresses, folders, zones and certificates" $section .) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{- /* Commands in a pod do not read the file of `config`, and a secret must not be in its ConfigMap. */ -}}
{{- range $key, $value := dict
  "store.objects" "url"
  "objects.endpoint" "endpoint"
  "objects.region" "region"
  "objects.accessKeyId" "secret"
  "objects.secretAccessKey" "secret" -}}
  {{- $parts := splitList "." $key -}}
  {{- if hasKey (get ($.Values.config | default dict) (first $parts) | default dict) (last $parts) -}}
    {{- fail (printf "config.%s cannot be set: use the value objects.%s" $key $value) -}}
  {{- end -}}
{{- end -}}
{{- range list "endpoint" "region" "secret" "caSecret" -}}
  {{- if and (get $.Values.objects .) (not $.Values.objects.url) -}}
    {{- fail (printf "objects.%s is for a bucket, which needs objects.url" .) -}}
  {{- end -}}
{{- end -}}

{{- if not .Values.database.secret -}}
  {{- range $key, $isSet := dict
    "database.passwordSecret" .Values.database.passwordSecret
    "database.caSecret" .Values.database.caSecret
    "tls.secret" .Values.tls.secret
    "tls.certManager" .Values.tls.certManager
    "distributor.autoscaling" .Values.distributor.autoscaling.enabled
    "querier.autoscaling" .Values.querier.autoscaling.enabled -}}
    {{- if $isSet -}}
      {{- fail (printf "%s is for a cluster, which needs database.secret" $key) -}}
    {{- end -}}
  {{- end -}}
  {{- if lookup "apps/v1" "Deployment" .Release.Namespace (print (include "engram.name" .) "-distributor") -}}
    {{- fail "this release is a cluster, and without database.secret it would be replaced by one empty pod; pass your values again, or --reuse-values" -}}
  {{- end -}}
{{- end -}}

{{- $zones := list -}}
{{- range .Values.ingester.zones -}}
  {{- if has .name $zones -}}
    {{- fail (printf "ingester.zones has the zone %s twice" .name) -}}
  {{- end -}}
  {{- $statefulSet := print (include "engram.name" $) "-ingester-" .name -}}
  {{- if gt (len $statefulSet) 52 -}}
    {{- fail (printf "%s has more than the 52 characters of a StatefulSet: give the zone a shorter name, which need not be that of its nodes" $statefulSet) -}}
  {{- end -}}
  {{- $zones = append $zones .name -}}
{{- end -}}

{{- $units := dict "" 1 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 -}}
{{- range $role := list "single" "ingester" "distributor" "querier" -}}
  {{- with dig $role "resources" "limits" "memory" "" $.Values.AsMap -}}
    {{- $unit := regexFind "[A-Za-z]*$" (toString .) -}}
    {{- if lt (mulf (toString . | trimSuffix $unit) (get $units $unit | default 0)) 268435456.0 -}}
      {{- fail (printf "%s.resources.limits.memory is %v, but must be at least 256Mi" $role .) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{- /* During a rollout, old and new pods must trust each other. */ -}}
{{- $name := include "engram.name" . -}}
{{- $source := include "engram.tlsSource" . -}}
{{- $before := lookup "v1" "ConfigMap" .Release.Namespace $name | dig "metadata" "annotations" "engram/certificate" $source -}}
{{- if ne $before $source -}}
  {{- $old := ternary (trimPrefix "secret/" $before) (print $name "-tls") (hasPrefix "secret/" $before) -}}
  {{- $new := .Values.tls.secret | default $old -}}
  {{- $oldAuthority := lookup "v1" "Secret" .Release.Namespace $old | dig "data" "ca.crt" "old" -}}
  {{- $newAuthority := lookup "v1" "Secret" .Release.Namespace $new | dig "data" "ca.crt" "new" -}}
  {{- if or (eq $old $new) (ne $oldAuthority $newAuthority) -}}
    {{- fail (printf "the certificate is from %s, and requests would fail while it changes to %s. Name a copy of the Secret %s as tls.secret, and rotate it as in docs/operation/tls.md; or uninstall and install again, which keeps all samples" $before $source $old) -}}
  {{- end -}}
{{- end -}}

{{- if and .Values.tls.secret .Values.tls.certManager -}}
  {{- fail "set tls.secret or tls.certManager, not both" -}}
{{- end -}}
{{- with .Values.serviceAccount.name -}}
  {{- if $.Values.serviceAccount.annotations -}}
    {{- fail "set serviceAccount.name or serviceAccount.annotations, not both: the chart does not change an existing account" -}}
  {{- end -}}
  {{- if eq . $name -}}
    {{- $live := lookup "v1" "ServiceAccount" $.Release.Namespace . -}}
    {{- if eq (dig "metadata" "annotations" "meta.helm.sh/release-name" "" $live) $.Release.Name -}}
      {{- fail (printf "serviceAccount.name is %s, the account of this release, which Helm would then delete; leave the value empty" .) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- if and .Values.single.existingClaim .Values.database.secret -}}
  {{- fail "single.existingClaim is not for a cluster; docs/operation/kubernetes.md says how ingesters take existing claims" -}}
{{- end -}}
{{- if and .Values.overrides .Values.overridesConfigMap -}}
  {{- fail "set overrides or overridesConfigMap, not both" -}}
{{- end -}}
{{- if and .Values.httpRoute.enabled (not .Values.httpRoute.parentRefs) -}}
  {{- fail "httpRoute.parentRefs must name a Gateway" -}}
{{- end -}}
{{- if and .Values.serviceMonitor.enabled (eq (include "engram.authMode" .) "token") (not .Values.serviceMonitor.tokenSecret) -}}
  {{- fail "with config.auth.mode token, /metrics needs a token: set serviceMonitor.tokenSecret" -}}
{{- end -}}
