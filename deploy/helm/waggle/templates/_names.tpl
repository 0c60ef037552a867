{{/*
Every template writes a value through toJson. Unlike toYaml with nindent, its output is one line whatever the value holds.
*/}}

{{- define "waggle.name" -}}
{{- ternary .Release.Name (printf "%s-waggle" .Release.Name) (contains "waggle" .Release.Name) -}}
{{- end }}

{{- define "waggle.secretName" -}}
{{- .Values.existingSecret | default (include "waggle.name" .) -}}
{{- end }}

{{- define "waggle.selector" -}}
{{- dict "app.kubernetes.io/name" "waggle" "app.kubernetes.io/instance" .Release.Name | toJson -}}
{{- end }}

{{/* The labels of an object, from (list $ MORE_LABELS). */}}
{{- define "waggle.labels" -}}
{{- $root := first . -}}
{{- $chart := dict "helm.sh/chart" (printf "waggle-%s" $root.Chart.Version | replace "+" "_") -}}
{{- merge (include "waggle.selector" $root | fromJson) $chart (last .) | toJson -}}
{{- end }}

{{/* An image's reference, from its {repository, tag, digest}. */}}
{{- define "waggle.image" -}}
{{- ternary (printf "%s@%s" .repository .digest) (printf "%s:%s" .repository .tag) (ne .digest "") | toJson -}}
{{- end }}

{{/* What follows a pod's name in its address. The node expands the variable. */}}
{{- define "waggle.peerSuffix" -}}
{{- printf "%s-peers.${POD_NAMESPACE}.svc.%s:15003" (include "waggle.name" .) .Values.clusterDomain -}}
{{- end }}

{{/* The ports for clients, as a JSON map from name to number. */}}
{{- define "waggle.clientPorts" -}}
{{- $ports := dict "api" 15002 -}}
{{- if .Values.qdrant.rest }}{{ $_ := set $ports "qdrant" 6333 }}{{ end -}}
{{- if .Values.qdrant.grpc }}{{ $_ := set $ports "qdrant-grpc" 6334 }}{{ end -}}
{{- if .Values.bolt.enabled }}{{ $_ := set $ports "bolt" 7687 }}{{ end -}}
{{- toJson $ports -}}
{{- end }}
