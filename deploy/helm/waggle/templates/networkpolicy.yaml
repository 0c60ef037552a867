{{- if .Values.networkPolicy.enabled }}
{{- $nodes := dict "podSelector" (dict "matchLabels" (include "waggle.selector" . | fromJson)) }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "waggle.name" . | toJson }}
  labels: {{ include "waggle.labels" (list . dict) }}
spec:
  podSelector: {{ toJson $nodes.podSelector }}
  policyTypes: [Ingress]
  ingress:
    - from: [{{ toJson $nodes }}]
      ports:
        - {port: 15003, protocol: TCP}
    {{- /* The nodes are always listed, because an empty list would admit everyone. The kubelet's probes need no rule. */}}
    - from: {{ prepend .Values.networkPolicy.clients $nodes | toJson }}
      ports:
        {{- range include "waggle.clientPorts" . | fromJson }}
        - {port: {{ . }}, protocol: TCP}
        {{- end }}
{{- end }}
