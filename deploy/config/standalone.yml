# One node, one team, no accounts: everyone who can reach the loopback address is trusted, so nothing else is listened on.
#   waggled --config standalone.yml
# Every key is described in the configuration reference; what is not set here has its default.

data_dir: ${WAGGLE_DATA:-./data}

server:
  host: 127.0.0.1
  port: 15002
  # Names under which a local proxy or container reaches this node, beside localhost.
  allowed_hosts: []
  request_timeout_ms: 30s
  drain_seconds: 30
  cors:
    # Web pages that may call this node from a browser, e.g. https://app.example.com.
    allowed_origins: []

api:
  rest:
    max_request_size_mb: 100MiB

logging:
  level: info
  format: text

collections:
  defaults:
    dimension: 512
    metric: cosine
    quantization: none
    hnsw:
      m: 16
      ef_construction: 200
      ef_search: 100

durability:
  # An answered write is on disk. false trades that for speed.
  fsync: true
  group_commit_us: 500

metrics:
  enabled: true
