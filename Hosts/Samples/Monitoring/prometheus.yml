# Collects the metrics of nodes that run as in docs/guide/monitoring.md#prometheus-and-grafana.
#   prometheus --config.file=prometheus.yml
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: actorudp
    static_configs:
      # The HTTP ports for metrics, not those of ActorUdp.
      - targets: [10.0.0.7:9464, 10.0.0.8:9464, 10.0.0.9:9464]
