# Example: Prometheus for a cluster of three nodes. Relative paths start at this file.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

alerting:
  alertmanagers:
    - static_configs:
        - targets: [alertmanager.example.com:9093]

scrape_configs:
  # The rules and dashboards depend on this job name and on the label `cluster`.
  - job_name: waggle
    # Nodes without TLS need `http`, which sends the token in the clear. For a private CA, add `tls_config.ca_file`.
    scheme: https
    authorization:
      # Holds the value of the nodes' `metrics.scrape_token`.
      credentials_file: waggle-scrape-token
    static_configs:
      # List every node, not a load balancer: metrics are per node.
      - targets: [n1.example.com:15002, n2.example.com:15002, n3.example.com:15002]
        labels:
          cluster: production
