{{/* The configuration keys that follow from the chart's values. `config` must not set them. */}}
{{- define "waggle.managedConfig" -}}
include: [peers.yml]
data_dir: /var/lib/waggle
server:
  host: 0.0.0.0
  port: 15002
  drain_seconds: {{ int .Values.shutdown.drainSeconds }}
  liveness:
    listen: 0.0.0.0:15004
  {{- if .Values.tls.existingSecret }}
  tls:
    enabled: true
    cert_path: /run/waggle/secrets/tls.crt
    key_path: /run/waggle/secrets/tls.key
  {{- end }}
cluster:
  node_id: ${POD_NAME}
  listen: 0.0.0.0:15003
  advertise: {{ printf "${POD_NAME}.%s" (include "waggle.peerSuffix" .) | toJson }}
  {{- if .Values.localTenants }}
  enabled: true
  trust: local
  {{- end }}
{{- if .Values.hivehub.enabled }}
hub:
  enabled: true
  api_url: {{ toJson .Values.hivehub.url }}
  {{- if ne (.Values.hivehub.protocol | default "auto") "auto" }}
  protocol: {{ .Values.hivehub.protocol }}
  {{- end }}
{{- end }}
{{- if .Values.embedder.enabled }}
embedding:
  providers_file: /etc/waggle/providers.json
{{- end }}
{{- if or .Values.qdrant.rest .Values.qdrant.grpc }}
qdrant:
  {{- if .Values.qdrant.rest }}
  listen: 0.0.0.0:6333
  {{- end }}
  {{- if .Values.qdrant.grpc }}
  grpc_listen: 0.0.0.0:6334
  {{- end }}
{{- end }}
{{- if .Values.bolt.enabled }}
bolt:
  listen: 0.0.0.0:7687
{{- end }}
{{- if or .Values.backup.existingClaim .Values.backup.s3.endpoint }}
backup:
  {{- if .Values.backup.existingClaim }}
  cluster_dir: /var/backups/waggle/cluster
  {{- /* With encryption, each node's tenant backups are under its own keys and cannot be shared. */}}
  {{- if not (dig "tenancy" "encryption" "enabled" false .Values.config) }}
  backup_dir: /var/backups/waggle/tenants
  shared: true
  {{- end }}
  {{- end }}
  {{- if .Values.backup.s3.endpoint }}
  s3: {{ pick .Values.backup.s3 "endpoint" "bucket" "region" | toJson }}
  {{- end }}
{{- end }}
{{- end }}

{{/* The text of providers.json, after tools/embedder/providers.json. It is empty without the embedder. */}}
{{- define "waggle.providers" -}}
{{- if .Values.embedder.enabled -}}
  {{- $embedder := .Values.embedder -}}
  {{- $url := printf "http://%s-embedder.%s.svc.%s:15020" (include "waggle.name" .) .Release.Namespace .Values.clusterDomain -}}
  {{- $common := dict "api_key_file" "/run/waggle/secrets/embedder-key" "concurrency" (mul 8 (max 1 $embedder.replicas)) "timeout_ms" 30000 -}}
  {{- $embedding := dict "name" $embedder.provider "url" (print $url "/v1/embeddings") "model" (splitList "@" $embedder.model | first)
    "dimension" (int $embedder.dimension) "chunk_size" (int $embedder.chunkSize) "batch_max" 256 "batch_bytes_max" 32768
    "max_tokens" (int (default 256 $embedder.maxTokens)) "no_truncation_body" (dict "truncate" false)
    "query_body" (dict "input_type" "query") "document_body" (dict "input_type" "document") -}}
  {{- $providers := list (merge $embedding $common) -}}
  {{- with $embedder.reranker -}}
    {{- $rerank := dict "name" "reranker" "type" "rerank" "url" (print $url "/v1/rerank") "model" (splitList "@" . | first) -}}
    {{- $providers = append $providers (merge $rerank $common) -}}
  {{- end -}}
  {{- concat $providers $embedder.otherProviders | toJson -}}
{{- end -}}
{{- end }}

{{- define "waggle.memoryLimitMiB" -}}
{{- $limit := .Values.resources.limits.memory -}}
{{- mul (regexFind "[0-9]+" $limit | atoi) (ternary 1024 1 (hasSuffix "Gi" $limit)) -}}
{{- end }}

{{/* The keys that `config` may change. */}}
{{- define "waggle.defaultConfig" -}}
auth:
  enabled: true
cluster:
  zone: ${POD_TOPOLOGY_ZONE:-}
logging:
  format: json
tenancy:
  memory_budget_mb: {{ div (mul (include "waggle.memoryLimitMiB" . | atoi) 2) 3 }}
{{- end }}

{{/* Fails if two maps set the same key, from (list PATH MANAGED GIVEN). */}}
{{- define "waggle.refuseOverlap" -}}
{{- $managed := index . 1 -}}
{{- range $key, $value := last . -}}
  {{- $path := printf "%s.%s" (first $) $key -}}
  {{- if contains "." $key -}}
    {{- fail (printf "%s: write the key as nested maps, without dots" $path) -}}
  {{- else if and (kindIs "map" $value) (or (not (hasKey $managed $key)) (kindIs "map" (get $managed $key))) -}}
    {{- include "waggle.refuseOverlap" (list $path (get $managed $key | default dict) $value) -}}
  {{- else if hasKey $managed $key -}}
    {{- fail (printf "%s is set by the chart; remove it, and see values.yaml for the value that controls it" $path) -}}
  {{- end -}}
{{- end -}}
{{- end }}

{{/* The text of waggled.yml. */}}
{{- define "waggle.config" -}}
{{- $managed := include "waggle.managedConfig" . | fromYaml -}}
{{- $reserved := merge (dict "cluster" (dict "peers" true "join_secret" true)) (deepCopy $managed) -}}
{{- include "waggle.refuseOverlap" (list "config" $reserved .Values.config) -}}
{{- mergeOverwrite (include "waggle.defaultConfig" . | fromYaml) (deepCopy .Values.config) $managed | toYaml }}
{{ end }}
