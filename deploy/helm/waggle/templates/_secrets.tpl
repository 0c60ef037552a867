{{/* The container's variables from Secrets, as a JSON map from name to {secret, key, optional}. */}}
{{- define "waggle.secretEnv" -}}
{{- $own := include "waggle.secretName" . -}}
{{- $all := dict
  "WAGGLE_AUTH__ROOT_PASSWORD" (dict "secret" $own "key" "root-password")
  "WAGGLE_AUTH__JWT_SECRET" (dict "secret" $own "key" "jwt-secret")
  "WAGGLE_CLUSTER__JOIN_SECRET" (dict "secret" $own "key" "join-secret")
  "WAGGLE_METRICS__SCRAPE_TOKEN" (dict "secret" $own "key" "scrape-token") -}}
{{- if .Values.hivehub.enabled -}}
  {{- $hub := required "hivehub.enabled needs hivehub.existingSecret" .Values.hivehub.existingSecret -}}
  {{- $_ := set $all "HIVEHUB_SERVICE_API_KEY" (dict "secret" $hub "key" "service-api-key") -}}
  {{- $_ := set $all "HIVEHUB_INBOUND_SERVICE_SECRET" (dict "secret" $hub "key" "inbound-secret" "optional" true) -}}
  {{- $_ := set $all "HIVEHUB_SIGNING_SECRET" (dict "secret" $hub "key" "signing-secret" "optional" true) -}}
{{- end -}}
{{- if .Values.backup.s3.endpoint -}}
  {{- $s3 := required "backup.s3.endpoint needs backup.s3.existingSecret" .Values.backup.s3.existingSecret -}}
  {{- $_ := set $all "AWS_ACCESS_KEY_ID" (dict "secret" $s3 "key" "access-key-id") -}}
  {{- $_ := set $all "AWS_SECRET_ACCESS_KEY" (dict "secret" $s3 "key" "secret-access-key") -}}
{{- end -}}
{{- range $name, $source := .Values.secretEnv -}}
  {{- if or (hasKey $all $name) (has $name (list "POD_NAME" "POD_NAMESPACE")) -}}
    {{- fail (printf "secretEnv.%s is set by the chart; remove it" $name) -}}
  {{- end -}}
  {{- $_ := set $all $name $source -}}
{{- end -}}
{{- toJson $all -}}
{{- end }}

{{/* The files in /run/waggle/secrets, as a JSON map from name to {secret, key}. The password is for wagglectl. */}}
{{- define "waggle.secretFiles" -}}
{{- $all := dict "root-password" (dict "secret" (include "waggle.secretName" .) "key" "root-password") -}}
{{- if .Values.embedder.enabled -}}
  {{- $_ := set $all "embedder-key" (dict "secret" (include "waggle.secretName" .) "key" "embedder-key") -}}
{{- end -}}
{{- with .Values.tls.existingSecret -}}
  {{- $_ := set $all "tls.crt" (dict "secret" . "key" "tls.crt") -}}
  {{- $_ := set $all "tls.key" (dict "secret" . "key" "tls.key") -}}
{{- end -}}
{{- range $name, $source := .Values.secretFiles -}}
  {{- if hasKey $all $name }}{{ fail (printf "secretFiles.%s is set by the chart; choose another name" $name) }}{{ end -}}
  {{- $_ := set $all $name $source -}}
{{- end -}}
{{- toJson $all -}}
{{- end }}
