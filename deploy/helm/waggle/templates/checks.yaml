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
{{- $live := lookup "apps/v1" "StatefulSet" .Release.Namespace $name -}}
{{- $running := $live | dig "spec" "replicas" 0 | int -}}
{{- $wanted := int .Values.replicas -}}
{{- if and (lt $wanted $running) (ne $wanted (int .Values.scaleDownTo)) -}}
  {{- fail (printf "replicas would drop from %d to %d. Drain and remove the last nodes with wagglectl, then set scaleDownTo=%d" $running $wanted $wanted) -}}
{{- end -}}

{{- /* A rolling update goes from the last pod to the first, and does not look at those that it has yet to reach. */ -}}
{{- $restarts := ne (dig "metadata" "annotations" "checksum/pods" "" $live) (include "waggle.podTemplate" . | sha256sum) -}}
{{- if and $restarts (lt (dig "status" "readyReplicas" 0 $live | int) $running) -}}
  {{- $down := "" -}}
  {{- range until (min $running $wanted | int) -}}
    {{- $podName := printf "%s-%d" $name . -}}
    {{- $ready := false -}}
    {{- range lookup "v1" "Pod" $.Release.Namespace $podName | dig "status" "conditions" list -}}
      {{- if and (eq .type "Ready") (eq .status "True") }}{{ $ready = true }}{{ end -}}
    {{- end -}}
    {{- if and $ready $down -}}
      {{- fail (printf "%s is not ready, and this upgrade would stop %s too, which can cost the quorum. Repair it first, or list it in upgradeDespite" $down $podName) -}}
    {{- end -}}
    {{- if not (or $ready (has $podName ($.Values.upgradeDespite | default list))) }}{{ $down = $podName }}{{ end -}}
  {{- end -}}
{{- end -}}
