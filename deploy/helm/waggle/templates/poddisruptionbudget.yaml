{{- if .Values.podDisruptionBudget.enabled }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "waggle.name" . | toJson }}
  labels: {{ include "waggle.labels" (list . dict) }}
spec:
  {{- /* However many nodes there are, any two can be the majority of a group with three replicas. */}}
  maxUnavailable: 1
  selector:
    matchLabels: {{ include "waggle.selector" . }}
{{- end }}
