# The configuration of waggled.service. After an edit: systemctl restart waggled
#
# To validate this file and print every key with its value:
#   sudo -u waggle waggled --config /etc/waggle/waggled.yml --check-config
#
# Everyone can read this file, so the node refuses secrets in it. Put them in waggled.env beside it (NAME=value, mode 600).

# The service can write nowhere else, unless `systemctl edit waggled` adds a ReadWritePaths= line.
data_dir: /var/lib/waggle

server:
  # Any address but loopback requires authentication.
  host: 127.0.0.1
  port: 15002

# Without authentication, every local user can read and change all data. With it, the first start writes the
# administrator's password to /var/lib/waggle/_node/.root_credentials.
#auth:
#  enabled: true

logging:
  level: info
  format: text
