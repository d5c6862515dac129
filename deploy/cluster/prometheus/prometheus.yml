global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: [alerts.yml]

scrape_configs:
  # The alerts and the dashboard depend on this job name.
  - job_name: yunling
    static_configs:
      - targets: ["10.0.0.11:8080", "10.0.0.12:8080", "10.0.0.13:8080"]
