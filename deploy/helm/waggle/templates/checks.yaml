{{- /* The rules that values.schema.json cannot state. This renders nothing. */ -}}
{{- $name := include "waggle.name" . -}}
{{- if not (regexMatch "^[a-z][-a-z0-9]{0,51}$" $name) -}}
  {{- fail (printf "%s cannot name a StatefulSet and its Services: use up to 52 letters, digits and dashes, starting with a letter" $name) -}}
{{- end -}}

{{- if and .Values.localTenants .Values.hivehub.enabled -}}
  {{- fail "localTenants and hivehub.enabled exclude each other" -}}
{{- end -}}

{{- if and .Values.service.externalTrafficPolicy (eq .Values.service.type "ClusterIP") -}}
  {{- fail "service.externalTrafficPolicy needs service.type NodePort or LoadBalancer" -}}
{{- end -}}

{{- with .Values.backup.s3 -}}
  {{- if and .endpoint (not .bucket) }}{{ fail "backup.s3.endpoint needs backup.s3.bucket" }}{{ end -}}
  {{- if and (not .endpoint) (or .bucket .existingSecret) }}{{ fail "backup.s3 needs backup.s3.endpoint" }}{{ end -}}
{{- end -}}

{{- range $label, $_ := include "waggle.selector" . | fromJson -}}
  {{- if hasKey $.Values.podLabels $label }}{{ fail (printf "podLabels: %s is set by the chart; remove it" $label) }}{{ end -}}
{{- end -}}

{{- /* Stopped members still count towards a quorum, and an upgrade that omits `replicas` falls back to the default. */ -}}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace $name | dig "spec" "replicas" 0 | int -}}
{{- $wanted := int .Values.replicas -}}
{{- if and (lt $wanted $running) (ne $wanted (int .Values.scaleDownTo)) -}}
  {{- fail (printf "replicas would drop from %d to %d. Drain and remove the last nodes with wagglectl, then set scaleDownTo=%d" $running $wanted $wanted) -}}
{{- end -}}
