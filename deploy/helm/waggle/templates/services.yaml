{{- $name := include "waggle.name" . }}
apiVersion: v1
kind: Service
metadata:
  name: {{ toJson $name }}
  labels: {{ include "waggle.labels" (list . dict) }}
  {{- with .Values.service.annotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  type: {{ toJson .Values.service.type }}
  {{- with .Values.service.externalTrafficPolicy }}
  externalTrafficPolicy: {{ toJson . }}
  {{- end }}
  selector: {{ include "waggle.selector" . }}
  ports:
    {{- range $port, $number := include "waggle.clientPorts" . | fromJson }}
    - {name: {{ $port }}, port: {{ $number }}, targetPort: {{ $port }}}
    {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ printf "%s-peers" $name | toJson }}
  labels: {{ include "waggle.labels" (list . (dict "app.kubernetes.io/component" "peers")) }}
spec:
  clusterIP: None
  {{- /* A node is ready only after it has reached the others. */}}
  publishNotReadyAddresses: true
  selector: {{ include "waggle.selector" . }}
  ports:
    - {name: api, port: 15002, targetPort: api}
    - {name: peer, port: 15003, targetPort: peer}
