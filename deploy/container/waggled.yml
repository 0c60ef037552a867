# The image's configuration. Override a key with its WAGGLE_* variable, or mount another file at /etc/waggle/waggled.yml.
data_dir: /var/lib/waggle

server:
  host: 0.0.0.0
  port: 15002
  liveness:
    # waggle-healthcheck asks this port.
    listen: 127.0.0.1:15004

# Unless WAGGLE_AUTH__ROOT_PASSWORD is set, the first start writes a password to /var/lib/waggle/_node/.root_credentials.
auth:
  enabled: true
