# Three nodes on 127.0.0.1:15002, :15012 and :15022, and Prometheus on 127.0.0.1:9090.
# It takes ROOT_PASSWORD, JOIN_SECRET and SCRAPE_TOKEN from the file .env: see docs/operations/containers.md.
name: waggle-cluster

x-node: &node
  image: ${IMAGE:-localhost/waggle:latest}
  # A node's memory budget is two thirds of this.
  mem_limit: ${MEMORY_LIMIT:-2g}
  ulimits: {nofile: 524288}
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  restart: unless-stopped
  # This must exceed server.drain_seconds (30 by default) by more than 10 seconds.
  stop_grace_period: 60s

x-environment: &environment
  WAGGLE_AUTH__ROOT_PASSWORD: ${ROOT_PASSWORD:?set it in .env}
  WAGGLE_METRICS__SCRAPE_TOKEN: ${SCRAPE_TOKEN:?set it in .env}
  WAGGLE_CLUSTER__JOIN_SECRET: ${JOIN_SECRET:?set it in .env}
  WAGGLE_CLUSTER__LISTEN: 0.0.0.0:15003
  # n1 creates the cluster once the others are waiting too, so no node may depend on another.
  WAGGLE_CLUSTER__PEERS: n1:15003,n2:15003,n3:15003

services:
  n1:
    <<: *node
    environment:
      <<: *environment
      WAGGLE_CLUSTER__NODE_ID: n1
      WAGGLE_CLUSTER__ADVERTISE: n1:15003
    ports: ["127.0.0.1:15002:15002"]
    volumes: ["n1:/var/lib/waggle"]

  n2:
    <<: *node
    environment:
      <<: *environment
      WAGGLE_CLUSTER__NODE_ID: n2
      WAGGLE_CLUSTER__ADVERTISE: n2:15003
    ports: ["127.0.0.1:15012:15002"]
    volumes: ["n2:/var/lib/waggle"]

  n3:
    <<: *node
    environment:
      <<: *environment
      WAGGLE_CLUSTER__NODE_ID: n3
      WAGGLE_CLUSTER__ADVERTISE: n3:15003
    ports: ["127.0.0.1:15022:15002"]
    volumes: ["n3:/var/lib/waggle"]

  prometheus:
    image: docker.io/prom/prometheus:v2.42.0
    command: [--config.file=/etc/prometheus/prometheus.yml, --storage.tsdb.path=/prometheus]
    ports: ["127.0.0.1:9090:9090"]
    volumes:
      - ./prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ../monitoring/alerts.yml:/etc/prometheus/alerts.yml:ro
      - prometheus:/prometheus
    # Compose writes this secret into the container, which therefore cannot be read-only.
    secrets: [scrape-token]
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    restart: unless-stopped

secrets:
  scrape-token:
    environment: SCRAPE_TOKEN

volumes:
  n1:
  n2:
  n3:
  prometheus:
