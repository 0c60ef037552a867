# One node, one team, with keys and users of its own; reachable from other machines.
#   waggled --config local-auth.yml
# The first administrator is in {data_dir}/_node/.root_credentials after the first start. Put TLS in front of it, or turn it on.

data_dir: ${WAGGLE_DATA:-./data}

server:
  host: 0.0.0.0
  port: 15002

auth:
  enabled: true
  jwt_expiration: 1h
  rotation_grace_seconds: 5m
  brute_force:
    failures: 5
    window_seconds: 60s
    block_seconds: 5m
