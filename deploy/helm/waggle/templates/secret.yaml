{{- if not .Values.existingSecret }}
{{- $name := include "waggle.name" . }}
{{- $current := lookup "v1" "Secret" .Release.Namespace $name | dig "data" dict }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ toJson $name }}
  labels: {{ include "waggle.labels" (list . dict) }}
  annotations:
    {{- /* The volumes outlive the release, and their root account has this password. */}}
    helm.sh/resource-policy: keep
type: Opaque
data:
  {{- /* In hexadecimal, a password never contains its user's name, which the node would refuse. */}}
  {{- range list "root-password" "join-secret" "jwt-secret" "scrape-token" (ternary "embedder-key" "" .Values.embedder.enabled) | compact }}
  {{ . }}: {{ get $current . | default (randBytes 32 | sha256sum | b64enc) | toJson }}
  {{- end }}
{{- end }}
