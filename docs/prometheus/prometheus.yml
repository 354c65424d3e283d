# For /etc/prometheus, beside rules.yml. Replace the targets with the --metrics-listen address of each gateway.
# With these intervals, a node that fails is reported within half a minute.
global:
  scrape_interval: 3s
  evaluation_interval: 3s

scrape_configs:
  - job_name: vcube-web
    static_configs:
      - targets: ["10.0.0.10:9464", "10.0.0.11:9464", "10.0.0.12:9464"]

rule_files: [rules.yml]

alerting:
  alertmanagers:
    - static_configs:
        - targets: ["127.0.0.1:9093"]
