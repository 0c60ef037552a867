{{- if .Values.serviceMonitor.enabled }}
{{- $name := include "waggle.name" . }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ toJson $name }}
  labels: {{ include "waggle.labels" (list . .Values.serviceMonitor.labels) }}
spec:
  selector:
    matchLabels: {{ merge (include "waggle.selector" . | fromJson) (dict "app.kubernetes.io/component" "peers") | toJson }}
  endpoints:
    - port: api
      interval: {{ toJson .Values.serviceMonitor.interval }}
      authorization:
        credentials:
          name: {{ include "waggle.secretName" . | toJson }}
          key: scrape-token
      {{- if .Values.tls.existingSecret }}
      scheme: https
      tlsConfig: {{ merge (deepCopy .Values.serviceMonitor.tlsConfig) (dict "serverName" (printf "%s.%s.svc" $name .Release.Namespace)) | toJson }}
      {{- end }}
      {{- /* The rules and dashboards depend on the first two. A pod's name, unlike its address, survives a restart. */}}
      relabelings:
        - {action: replace, targetLabel: job, replacement: waggle}
        - {action: replace, targetLabel: cluster, replacement: {{ printf "%s/%s" .Release.Namespace $name | toJson }}}
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name, __meta_kubernetes_namespace], separator: .}
{{- end }}
