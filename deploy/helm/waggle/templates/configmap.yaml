{{- $name := include "waggle.name" . }}
{{- $peers := list }}
{{- range until (int .Values.replicas) }}
{{- $peers = append $peers (printf "%s-%d.%s" $name . (include "waggle.peerSuffix" $)) }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ toJson $name }}
  labels: {{ include "waggle.labels" (list . dict) }}
data:
  waggled.yml: {{ include "waggle.config" . | toJson }}
  {{- with include "waggle.providers" . }}
  providers.json: {{ toJson . }}
  {{- end }}
  {{- /* Members ignore their peers, so this file is outside the checksum that restarts the pods. */}}
  peers.yml: {{ printf "%s\n" (dict "cluster" (dict "peers" $peers) | toYaml) | toJson }}
