{{- if .Values.prometheusRule.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "waggle.name" . | toJson }}
  labels: {{ include "waggle.labels" (list . .Values.prometheusRule.labels) }}
spec:
  groups: {{ (.Files.Get "files/alerts.yml" | fromYaml).groups | required "files/alerts.yml has no rules; it is a symbolic link to deploy/monitoring" | toJson }}
{{- end }}
