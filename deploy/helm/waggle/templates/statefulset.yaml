{{- define "waggle.containerDefaults" -}}
image: {{ include "waggle.image" .Values.image }}
imagePullPolicy: {{ toJson .Values.image.pullPolicy }}
resources: {{ toJson .Values.resources }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
{{- end }}

{{- define "waggle.podTemplate" }}
{{- $name := include "waggle.name" . }}
{{- $selector := include "waggle.selector" . }}
{{- $files := include "waggle.secretFiles" . | fromJson }}
    metadata:
      labels: {{ merge (fromJson $selector) .Values.podLabels | toJson }}
      annotations: {{ merge (dict "checksum/config" (print (include "waggle.config" .) (include "waggle.providers" .) | sha256sum)) .Values.podAnnotations | toJson }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ add .Values.shutdown.delaySeconds .Values.shutdown.drainSeconds 30 }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          {{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (fromJson $selector)) }}
          {{- if eq .Values.antiAffinity "required" }}
          requiredDuringSchedulingIgnoredDuringExecution: [{{ toJson $term }}]
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution: [{weight: 100, podAffinityTerm: {{ toJson $term }}}]
          {{- end }}
      {{- range $field := list "nodeSelector" "tolerations" "topologySpreadConstraints" "priorityClassName" }}
      {{- with get $.Values $field }}
      {{ $field }}: {{ toJson . }}
      {{- end }}
      {{- end }}
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ toJson . }}
        {{- end }}
      {{- end }}
      initContainers:
        {{- /* The node refuses a secret file that its group can read, and fsGroup makes every mounted one so. */}}
        - name: copy-secrets
          {{- include "waggle.containerDefaults" . | nindent 10 }}
          command: [install, --mode=600, --target-directory=/run/waggle/secrets]
          args:
            {{- range $file, $_ := $files }}
            - {{ printf "/mnt/secrets/%s" $file | toJson }}
            {{- end }}
          volumeMounts:
            - {name: mounted-secrets, mountPath: /mnt/secrets, readOnly: true}
            - {name: secrets, mountPath: /run/waggle/secrets}
      containers:
        - name: waggle
          {{- include "waggle.containerDefaults" . | nindent 10 }}
          command: [waggled, --config, /etc/waggle/waggled.yml]
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            - {name: POD_TOPOLOGY_ZONE, valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}}
            {{- range $variable, $source := include "waggle.secretEnv" . | fromJson }}
            - name: {{ toJson $variable }}
              valueFrom:
                secretKeyRef: {{ merge (dict "name" $source.secret) (omit $source "secret") | toJson }}
            {{- end }}
          ports:
            {{- range $port, $number := include "waggle.clientPorts" . | fromJson }}
            - {name: {{ $port }}, containerPort: {{ $number }}}
            {{- end }}
            - {name: peer, containerPort: 15003}
            - {name: probes, containerPort: 15004}
          {{- /* The listener opens after the node has joined and opened its store, and before it replays the log. */}}
          startupProbe:
            httpGet: {path: /livez, port: probes}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: /livez, port: probes}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          {{- /* An election must not take every pod out of the Service. */}}
          readinessProbe:
            httpGet: {path: /readyz, port: probes}
            periodSeconds: 3
            timeoutSeconds: 3
            failureThreshold: 4
          lifecycle:
            preStop:
              exec:
                command: [sleep, {{ int .Values.shutdown.delaySeconds | quote }}]
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - {name: data, mountPath: /var/lib/waggle}
            - {name: config, mountPath: /etc/waggle, readOnly: true}
            - {name: secrets, mountPath: /run/waggle/secrets, readOnly: true}
            - {name: tmp, mountPath: /tmp}
            {{- if .Values.backup.existingClaim }}
            - {name: backups, mountPath: /var/backups/waggle}
            {{- end }}
      volumes:
        - name: config
          configMap:
            name: {{ toJson $name }}
        - name: mounted-secrets
          projected:
            defaultMode: 288  # 0440
            sources:
              {{- range $file, $source := $files }}
              - secret:
                  name: {{ toJson $source.secret }}
                  items: [{{ dict "key" $source.key "path" $file | toJson }}]
              {{- end }}
        - name: secrets
          emptyDir: {medium: Memory}
        - name: tmp
          emptyDir: {}
        {{- with .Values.backup.existingClaim }}
        - name: backups
          persistentVolumeClaim:
            claimName: {{ toJson . }}
        {{- end }}
{{- end }}

{{- $name := include "waggle.name" . }}
{{- $selector := include "waggle.selector" . }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ toJson $name }}
  labels: {{ include "waggle.labels" (list . dict) }}
  annotations:
    checksum/pods: {{ include "waggle.podTemplate" . | sha256sum | toJson }}
spec:
  replicas: {{ int .Values.replicas }}
  serviceName: {{ printf "%s-peers" $name | toJson }}
  {{- /* Pod 0 creates the cluster only when all the others are waiting, and no pod is ready without a quorum. */}}
  podManagementPolicy: Parallel
  minReadySeconds: {{ int .Values.minReadySeconds }}
  selector:
    matchLabels: {{ $selector }}
  template:
    {{- include "waggle.podTemplate" . }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ toJson . }}
        {{- end }}
        resources:
          requests:
            storage: {{ toJson .Values.persistence.size }}
