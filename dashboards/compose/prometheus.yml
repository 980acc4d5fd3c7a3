# Prometheus reaches each container. With two URLs, one of the nodes may be down.
global:
  scrape_interval: 5s
  evaluation_interval: 5s

rule_files:
  - rumormq.rules.yml

scrape_configs:
  - job_name: rumormq
    http_sd_configs:
      - url: http://node1:18083/api/v1/prometheus/targets
        refresh_interval: 15s
      - url: http://node2:18083/api/v1/prometheus/targets
        refresh_interval: 15s
