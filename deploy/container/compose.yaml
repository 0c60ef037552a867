# One node on 127.0.0.1:15002. It takes ROOT_PASSWORD from the file .env: see docs/operations/containers.md.
name: waggle

services:
  waggle:
    image: ${IMAGE:-localhost/waggle:latest}
    environment:
      WAGGLE_AUTH__ROOT_PASSWORD: ${ROOT_PASSWORD:?set it in .env}
    ports: ["127.0.0.1:15002:15002"]
    volumes: ["data:/var/lib/waggle"]
    # The node's memory budget is two thirds of this.
    mem_limit: ${MEMORY_LIMIT:-2g}
    ulimits: {nofile: 524288}
    read_only: true
    tmpfs: [/tmp]
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    restart: unless-stopped
    # This must exceed server.drain_seconds (30 by default) by more than 10 seconds.
    stop_grace_period: 60s

volumes:
  data:
