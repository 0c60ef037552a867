# Prometheus for compose.cluster.yaml. It evaluates the alerts, and has no Alertmanager to send them to.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  # The rules and dashboards depend on this job name and on the label `cluster`.
  - job_name: waggle
    authorization:
      credentials_file: /run/secrets/scrape-token
    static_configs:
      - targets: ["n1:15002", "n2:15002", "n3:15002"]
        labels:
          cluster: compose
