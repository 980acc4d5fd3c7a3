# For a Prometheus on the machine of any one node. That node lists all members, and passes on the metrics of those that
# Prometheus cannot reach. On a slow or metered network, set scrape_interval to 30s.
global:
  scrape_interval: 5s
  evaluation_interval: 5s

rule_files:
  - rumormq.rules.yml

scrape_configs:
  - job_name: rumormq
    http_sd_configs:
      - url: http://127.0.0.1:18083/api/v1/prometheus/targets
        refresh_interval: 15s
