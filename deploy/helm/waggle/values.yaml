# docs/operations/kubernetes.md has the procedures. values.schema.json refuses values that are not listed here.

image:
  # No image is published. Build one, and push it to a registry that your cluster can reach.
  repository: localhost/waggle
  tag: latest
  # sha256:..., which takes precedence over the tag.
  digest: ""
  pullPolicy: IfNotPresent
  # Names of Secrets.
  pullSecrets: []

# Three nodes survive the loss of one.
replicas: 3
# An upgrade that lowers `replicas` is refused unless this has the same number. Remove the nodes from the cluster first.
scaleDownTo: 0

# A Secret with the keys root-password, join-secret, jwt-secret and scrape-token, and with the embedder embedder-key.
# If empty, the chart generates one.
existingSecret: ""

# Tenants with local keys. HiveHub implies tenants, and must not be combined with this.
localTenants: false

hivehub:
  enabled: false
  url: https://api.hivehub.cloud
  # auto, paths or sdk. With auto, each node asks HiveHub.
  protocol: auto
  # A Secret with the key service-api-key, and optionally inbound-secret and signing-secret.
  existingSecret: ""

tls:
  # A Secret of type kubernetes.io/tls. It turns on TLS for all client ports. Nodes always use TLS between themselves.
  existingSecret: ""

qdrant:
  # Qdrant's REST API on port 6333.
  rest: false
  # Qdrant's gRPC API on port 6334.
  grpc: false

bolt:
  # Bolt, for Neo4j's drivers, on port 7687.
  enabled: false

backup:
  # A ReadWriteMany claim for tenant backups and cluster backups. If empty, they are on the data volumes.
  existingClaim: ""
  # Copies tenant backups to a bucket, if an endpoint is set.
  s3:
    endpoint: ""
    bucket: ""
    region: us-east-1
    # A Secret with the keys access-key-id and secret-access-key.
    existingSecret: ""

# An embedding model and a reranker, in a Deployment of their own: see docs/operations/embedder.md.
embedder:
  enabled: false
  # Built from deploy/container/Dockerfile.embedder. It is pulled with the policy and the Secrets of `image`.
  image:
    repository: localhost/waggle-embedder
    tag: latest
    digest: ""
  replicas: 1
  # The name that collections give as `embedding_provider`.
  provider: minilm
  # The image must contain these models. An empty reranker means none.
  model: Xenova/all-MiniLM-L6-v2
  dimension: 384
  # Bytes and tokens of text that the model reads whole.
  chunkSize: 900
  maxTokens: 256
  reranker: cross-encoder/ms-marco-MiniLM-L6-v2
  # Batches that run at once in a pod. Each needs a core.
  threads: 2
  resources:
    requests:
      cpu: "2"
      memory: 1Gi
    limits:
      memory: 2Gi
  nodeSelector: {}
  tolerations: []
  # Further entries for the nodes' providers file.
  otherProviders: []

# Any other keys of docs/reference/configuration.md, as nested maps. This goes into a ConfigMap, so it takes no secrets.
config: {}

# Variables from Secrets, as NAME: {secret: SECRET, key: KEY}.
secretEnv: {}
# Files from Secrets, as NAME: {secret: SECRET, key: KEY}. Each becomes /run/waggle/secrets/NAME, with mode 600.
secretFiles: {}

resources:
  requests:
    cpu: "1"
    memory: 2Gi
  limits:
    # In Mi or Gi. The node's memory budget is two thirds of it, unless config.tenancy.memory_budget_mb is set.
    memory: 2Gi

# Kubernetes does not allow an upgrade to change these.
persistence:
  size: 50Gi
  # If empty, the default class.
  storageClass: ""

shutdown:
  # A terminating pod serves for so long before it gets SIGTERM, while it is being removed from the Service.
  delaySeconds: 5
  # Then running requests have so long to finish.
  drainSeconds: 30

# A rolling update waits for so long after a pod is ready, so that its replicas catch up before the next one stops.
minReadySeconds: 15
# An upgrade is refused if it would stop a pod while another is not ready, unless that one is listed here, as in [waggle-0].
upgradeDespite: []

service:
  type: ClusterIP
  # Cluster or Local, for a NodePort or LoadBalancer. Local keeps the clients' addresses.
  externalTrafficPolicy: ""
  annotations: {}

# Part of the nodes' addresses.
clusterDomain: cluster.local

# `required` never puts two pods on one machine. `preferred` does so when there are too few machines.
antiAffinity: required
nodeSelector: {}
tolerations: []
topologySpreadConstraints: []
priorityClassName: ""
podAnnotations: {}
podLabels: {}

podDisruptionBudget:
  enabled: true

networkPolicy:
  enabled: true
  # Who may reach the client ports, Prometheus included, as NetworkPolicy peers. By default, the pods of this namespace.
  clients:
    - podSelector: {}

# Both need the Prometheus Operator. `labels` are for its selectors.
serviceMonitor:
  enabled: false
  labels: {}
  interval: 15s
  # With TLS. serverName defaults to NAME.NAMESPACE.svc; add `ca` for a private CA.
  tlsConfig: {}
prometheusRule:
  # The rules cover every cluster that Prometheus scrapes, so enable them in one release only.
  enabled: false
  labels: {}
