{{- /* Not a sidecar: a container that crashes would make its pod unready, and take a node out of the Service. */}}
{{- if .Values.embedder.enabled }}
{{- $embedder := .Values.embedder }}
{{- $name := printf "%s-embedder" (include "waggle.name" .) }}
{{- $selector := dict "app.kubernetes.io/name" "waggle-embedder" "app.kubernetes.io/instance" .Release.Name }}
{{- $labels := merge (dict) $selector (include "waggle.labels" (list . dict) | fromJson) }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ toJson $name }}
  labels: {{ toJson $labels }}
spec:
  replicas: {{ int $embedder.replicas }}
  selector:
    matchLabels: {{ toJson $selector }}
  template:
    metadata:
      labels: {{ toJson $selector }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ add .Values.shutdown.delaySeconds 30 }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 10002
        runAsGroup: 10002
        fsGroup: 10002
        seccompProfile:
          type: RuntimeDefault
      {{- range $field := list "nodeSelector" "tolerations" }}
      {{- with get $embedder $field }}
      {{ $field }}: {{ toJson . }}
      {{- end }}
      {{- end }}
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ toJson . }}
        {{- end }}
      {{- end }}
      containers:
        - name: embedder
          image: {{ include "waggle.image" $embedder.image }}
          imagePullPolicy: {{ toJson .Values.image.pullPolicy }}
          resources: {{ toJson $embedder.resources }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          args:
            - --host=0.0.0.0
            - --api-key-file=/run/waggle/secrets/embedder-key
            - --threads={{ int $embedder.threads }}
            - {{ print "--model=" $embedder.model | toJson }}
            - {{ ternary (print "--reranker=" $embedder.reranker) "--no-reranker" (ne $embedder.reranker "") | toJson }}
          ports:
            - {name: http, containerPort: 15020}
          {{- /* The port opens once the models are loaded. */}}
          startupProbe:
            httpGet: {path: /health, port: http}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 150
          livenessProbe:
            httpGet: {path: /health, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          lifecycle:
            preStop:
              exec:
                command: [sleep, {{ int .Values.shutdown.delaySeconds | quote }}]
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - {name: key, mountPath: /run/waggle/secrets, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: key
          secret:
            secretName: {{ include "waggle.secretName" . | toJson }}
            defaultMode: 288  # 0440
            items: [{key: embedder-key, path: embedder-key}]
        - name: tmp
          emptyDir: {}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ toJson $name }}
  labels: {{ toJson $labels }}
spec:
  selector: {{ toJson $selector }}
  ports:
    - {name: http, port: 15020, targetPort: http}
{{- if .Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ toJson $name }}
  labels: {{ toJson $labels }}
spec:
  podSelector:
    matchLabels: {{ toJson $selector }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {{ include "waggle.selector" . }}
      ports:
        - {port: 15020, protocol: TCP}
{{- end }}
{{- end }}
